import DockerAPI
import SwarmModel

/// Plan computes the changes that bring one service closer to its desired state.
///
/// It starts with a copy of the service's tasks. `reconcile` edits this copy, and `changes` returns the differences. All
/// decisions depend only on objects in the store, so a new leader continues where the old one stopped.
struct Plan {
    var service: Service
    let nodes: [String: Node]
    let now: Timestamp
    private let makeID: () -> String
    private(set) var tasks: [String: TaskRecord]
    /// The tasks before `reconcile`.
    let original: [String: TaskRecord]
    private let originalService: Service
    /// Creation time of the newest task in each slot.
    private lazy var newest = Dictionary(tasks.values.map { (Self.slot(of: $0), $0.createdAt) }, uniquingKeysWith: max)
    /// The time of the next reconciliation if no event occurs before.
    private(set) var wakeTime: Timestamp?
    /// True if the service itself can be deleted.
    var isDeleted = false

    init(_ service: Service, tasks: [TaskRecord], nodes: [String: Node], now: Timestamp, makeID: @escaping () -> String) {
        self.service = service
        originalService = service
        self.nodes = nodes
        self.now = now
        self.makeID = makeID
        self.tasks = Dictionary(tasks.map { ($0.id, $0) }) { first, _ in first }
        original = self.tasks
    }

    // MARK: - Slots

    /// The position of a task within its service. Replacement tasks use the slot of their predecessor.
    enum Slot: Hashable, Comparable {
        case number(Int)
        case node(String)

        static func < (left: Slot, right: Slot) -> Bool {
            switch (left, right) {
            case (.number(let left), .number(let right)): left < right
            case (.node(let left), .node(let right)): left < right
            case (.number, .node): true
            case (.node, .number): false
            }
        }
    }

    static func slot(of task: TaskRecord) -> Slot { task.slot.map(Slot.number) ?? .node(task.nodeID ?? "") }

    /// The tasks of each slot, oldest first.
    var slots: [Slot: [TaskRecord]] {
        Dictionary(grouping: tasks.values, by: Self.slot)
            .mapValues { $0.sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) } }
    }

    // MARK: - Changes

    @discardableResult
    mutating func create(_ slot: Slot, desired: TaskState = .running, startsAfter: Timestamp? = nil) -> TaskRecord {
        let (number, node): (Int?, String?) =
            switch slot {
            case .number(let number): (number, nil)
            case .node(let node): (nil, node)
            }
        var task = TaskRecord(
            id: makeID(), now: now, service: service, slot: number, nodeID: node, desiredState: desired,
            startsAfter: startsAfter)
        // Creation times order the tasks of a slot and assign them to updates, so they must increase even if the clock is set
        // back.
        if let former = newest[slot] { task.createdAt = max(task.createdAt, former + .nanoseconds(1)) }
        if let start = service.updateStatus?.startedAt { task.createdAt = max(task.createdAt, start) }
        task.touch(task.createdAt)
        newest[slot] = task.createdAt
        tasks[task.id] = task
        return task
    }

    /// Raises a task's desired state; never lowers it.
    mutating func advance(_ id: String, _ state: TaskState) {
        guard var task = tasks[id], task.desiredState < state else { return }
        task.desiredState = state
        task.touch(now)
        tasks[id] = task
    }

    mutating func reject(_ task: TaskRecord, message: String, error: String) {
        end(task, .rejected, message: message, error: error)
    }

    mutating func orphan(_ task: TaskRecord, _ message: String) { end(task, .orphaned, message: message) }

    private mutating func end(_ task: TaskRecord, _ state: TaskState, message: String, error: String = "") {
        guard var task = tasks[task.id] else { return }
        task.enter(state, now: now, message: message, error: error)
        tasks[task.id] = task
    }

    mutating func delete(_ id: String) { tasks[id] = nil }

    mutating func reconcileAgain(at time: Timestamp) { wakeTime = wakeTime.map { min($0, time) } ?? time }

    /// The differences to the original tasks, in a stable order.
    var changes: [Change] {
        var changes: [Change] = []
        for task in tasks.values.sorted(by: { ($0.slot ?? 0, $0.id) < ($1.slot ?? 0, $1.id) }) where task != original[task.id] {
            changes.append(original[task.id] == nil ? .create(task) : .update(task))
        }
        for id in original.keys.sorted() where tasks[id] == nil { changes.append(.deleteTask(id)) }
        if isDeleted {
            changes.append(.deleteService(service.id))
        } else if service != originalService {
            var changed = service
            changed.touch(now)
            changes.append(.service(changed))
        }
        return changes
    }
}

extension Node {
    /// Returns true if tasks may stay on the node. Paused nodes, and nodes that have not reported yet, keep their tasks.
    var keepsTasks: Bool { state != .down && state != .disconnected && spec.availability != Availability.drain.rawValue }

    /// True if the node is unreachable, so that waiting for its tasks is pointless.
    var isUnreachable: Bool { state == .down || state == .disconnected }
}

extension Plan {
    /// Brings the service closer to its desired state.
    ///
    /// - Parameter history: Tasks to keep in each slot; negative keeps all.
    mutating func reconcile(history: Int) {
        orphanLostTasks()
        if service.isRemoved {
            for task in tasks.values { advance(task.id, .remove) }
            pruneHistory(limit: history)
            isDeleted = tasks.isEmpty
            return
        }
        enforceConstraints()
        switch service.mode {
        case .replicated(let count):
            reconcileReplicas(count)
            rebalance(count)
        case .global: reconcileGlobal()
        case .replicatedJob(let concurrent, let total): reconcileJob(concurrent: concurrent, total: total)
        case .globalJob: reconcileGlobalJob()
        }
        if !isJob { continueUpdate() }
        stopReplacedTasks()
        startReadyTasks()
        // Docker's limit does not apply to jobs.
        pruneHistory(limit: isJob ? -1 : history)
    }
}

/// Replicated services run a fixed number of tasks.
extension Plan {
    /// Returns true if the slot's last task has ended or has to, and its restart policy allows no other. Only an update starts a
    /// new one.
    func isFinished(_ members: [TaskRecord]) -> Bool {
        guard let last = members.last, last.status.state.isTerminal || last.desiredState == .shutdown else { return false }
        return last.desiredState < .remove && !mayRestart(last)
    }

    private mutating func reconcileReplicas(_ count: Int) {
        replaceFailed(mayMove: true)
        let present = slots.filter { $0.value.contains(where: isWanted) || isFinished($0.value) }
        if present.count < count {
            var number = 0
            for _ in present.count..<count {
                repeat { number += 1 } while present[.number(number)] != nil
                create(.number(number))
            }
        } else if present.count > count {
            for slot in removalOrder(present).prefix(present.count - count) {
                for task in slots[slot] ?? [] { advance(task.id, .remove) }
            }
        }
    }

    /// Returns the slots in the order in which scaling down removes them: first those that do not run, then those on the fullest
    /// nodes, highest numbers first.
    private func removalOrder(_ present: [Slot: [TaskRecord]]) -> [Slot] {
        struct Candidate {
            var slot: Slot
            var node: String?
            var runs: Bool
        }
        var byNode: [String: Int] = [:]
        var candidates = present.map { slot, members in
            // An update with `start-first` adds a task that does not run yet.
            let task = members.last { isWanted($0) && $0.status.state == .running } ?? members.last(where: isWanted)
            return Candidate(slot: slot, node: task?.nodeID, runs: task?.status.state == .running)
        }
        for candidate in candidates where candidate.runs { byNode[candidate.node ?? "", default: 0] += 1 }
        var order = candidates.filter { !$0.runs }.map(\.slot).sorted(by: >)
        candidates = candidates.filter(\.runs).sorted { $0.slot > $1.slot }
        // Take one from the fullest node each time, so that the rest stays balanced.
        var queues = Dictionary(grouping: candidates) { $0.node ?? "" }.mapValues { Array($0.map(\.slot).reversed()) }
        while let fullest = queues.max(by: {
            (byNode[$0.key] ?? 0, $0.value.last ?? .number(0)) < (byNode[$1.key] ?? 0, $1.value.last ?? .number(0))
        }) {
            var queue = fullest.value
            order.append(queue.removeLast())
            byNode[fullest.key, default: 0] -= 1
            queues[fullest.key] = queue.isEmpty ? nil : queue
        }
        return order
    }
}

/// Global services run one task on every suitable node.
extension Plan {
    /// Returns true if the node should run a task. A paused node keeps its task.
    ///
    /// A node that lacks a plugin or has another platform gets a task, too. It stays pending, and tells the user why.
    private func isSuitable(_ node: Node, for requirements: TaskRequirements) -> Bool {
        node.keepsTasks && requirements.constraintsAllow(node)
    }

    private mutating func reconcileGlobal() {
        let requirements = TaskRequirements(service)
        for task in tasks.values.sorted(by: { $0.id < $1.id }) where isWanted(task) {
            guard let id = task.nodeID, let node = nodes[id], isSuitable(node, for: requirements) else {
                advance(task.id, .shutdown)
                continue
            }
        }
        replaceFailed(mayMove: false)
        let present = slots
        for node in nodes.values.sorted(by: { $0.id < $1.id }) {
            let members = present[.node(node.id)] ?? []
            guard node.acceptsTasks, isSuitable(node, for: requirements),
                !members.contains(where: isWanted), !isFinished(members)
            else { continue }
            create(.node(node.id), desired: targetState)
        }
    }
}

/// Jobs run their tasks to completion.
extension Plan {
    /// Removes unfinished tasks of earlier runs of the job. The others become its history.
    private mutating func removeEarlierIterations() {
        for task in tasks.values where isEarlierIteration(task) && task.status.state != .complete {
            advance(task.id, task.status.state.isTerminal ? .shutdown : .remove)
        }
    }

    private func isEarlierIteration(_ task: TaskRecord) -> Bool { task.jobIteration != service.jobIteration }

    private mutating func reconcileJob(concurrent: Int, total: Int) {
        removeEarlierIterations()
        replaceFailed(mayMove: true)
        let present = slots.filter { $0.value.contains { $0.jobIteration == service.jobIteration } }
        var running = present.values.count { $0.contains { isWanted($0) && !$0.status.state.isTerminal } }
        for number in 0..<total where running < concurrent && present[.number(number)] == nil {
            create(.number(number), desired: targetState)
            running += 1
        }
    }

    private mutating func reconcileGlobalJob() {
        removeEarlierIterations()
        // Docker keeps no history of a global job's earlier runs.
        for task in tasks.values where isEarlierIteration(task) { advance(task.id, .remove) }
        let requirements = TaskRequirements(service)
        replaceFailed(mayMove: false)
        let present = slots
        for node in nodes.values.sorted(by: { $0.id < $1.id })
        where node.state == .ready && node.spec.availability == Availability.active.rawValue
            && requirements.constraintsAllow(node)
        {
            let members = present[.node(node.id)] ?? []
            // Docker forgets the tasks that it has given up, so it repeats a failed one whatever the restart policy says.
            guard !members.contains(where: { !isEarlierIteration($0) && isWanted($0) }) else { continue }
            create(.node(node.id), desired: targetState)
        }
    }
}

extension Plan {
    /// Rejects tasks whose node no longer meets the placement constraints. Reservations are checked only when a task is
    /// scheduled.
    ///
    /// A task can outlast a change of the constraints. It stays if the service's allow its node, and is left to the rolling update if
    /// only its own do.
    private mutating func enforceConstraints() {
        guard service.spec.taskTemplate.placement?.constraints?.isEmpty == false else { return }
        let present = TaskRequirements(service)
        for task in tasks.values.sorted(by: { $0.id < $1.id }) where isWanted(task) && !task.status.state.isTerminal {
            guard let node = task.nodeID.flatMap({ nodes[$0] }), !node.isPaused, !present.constraintsAllow(node),
                !TaskRequirements(task).constraintsAllow(node)
            else { continue }
            reject(
                task, message: "task rejected by constraint enforcer", error: "assigned node no longer meets constraints")
        }
    }
}

/// Optional rebalancing after a node has come back. Swarm mode never moves running tasks.
extension Plan {
    /// The service label that enables rebalancing, with the value `true`.
    private static let rebalanceLabel = "swarmlab.rebalance"
    /// Minimum time between two moves. Tasks move one at a time so that clients do not notice.
    private static let rebalancePause: Duration = .seconds(10)

    /// Moves one task from the fullest node to the emptiest one, if they differ by at least two tasks.
    mutating func rebalance(_ count: Int) {
        guard service.spec.labels?[Self.rebalanceLabel] == "true", service.updateStatus?.state != "updating" else { return }
        let wanted = tasks.values.filter(isWanted)
        guard wanted.count == count, wanted.allSatisfy({ $0.status.state == .running && $0.specVersion == service.specVersion }),
            let newest = wanted.max(by: { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) })
        else { return }
        let requirements = TaskRequirements(service)
        let open = nodes.values.filter { $0.acceptsTasks && requirements.mismatch(with: $0) == nil }.sorted { $0.id < $1.id }
        let held = Dictionary(grouping: wanted) { $0.nodeID ?? "" }
        func load(_ node: Node) -> Int { held[node.id]?.count ?? 0 }
        guard let fullest = open.max(by: { load($0) < load($1) }), let emptiest = open.min(by: { load($0) < load($1) }),
            load(fullest) - load(emptiest) >= 2
        else { return }
        // If the emptiest node was passed over for the newest task, it had no room: moving a task there would fail, too.
        let others = (held[newest.nodeID ?? ""]?.count ?? 1) - 1
        guard others <= load(emptiest) || emptiest.updatedAt > newest.createdAt else { return }
        let rest = max(newest.startedAt ?? newest.createdAt, emptiest.updatedAt) + Self.rebalancePause
        guard rest <= now else { return reconcileAgain(at: rest) }
        guard let task = held[fullest.id]?.max(by: { ($0.slot ?? 0) < ($1.slot ?? 0) }) else { return }
        if startsFirst {
            create(Self.slot(of: task), desired: targetState)
        } else {
            advance(task.id, .shutdown)
            create(Self.slot(of: task), desired: .ready)
        }
    }
}

extension Plan {
    /// Deletes ended tasks that exceed the history limit.
    ///
    /// - Parameter limit: Tasks to keep in each slot, including the present one; negative keeps all.
    private mutating func pruneHistory(limit: Int) {
        for members in slots.values {
            var kept = 0
            let attempts = Int(clamping: service.spec.taskTemplate.restartPolicy?.maxAttempts ?? 0)
            // Restart attempts are counted in the history, so it must hold all of them.
            let limit = attempts > 0 && limit >= 0 ? attempts + 1 : limit
            let isFinished = isFinished(members)
            for task in members.reversed() {
                let hasEnded = task.status.state.isTerminal
                let isPast = task.desiredState > targetState || isEarlierIteration(task)
                if isPast, task.status.state < .assigned || task.desiredState == .remove && hasEnded {
                    delete(task.id)
                    continue
                }
                kept += 1
                guard limit >= 0, kept > limit, isPast, hasEnded else { continue }
                // Without the last task of a finished slot, a new one would start. An update counts its own tasks that have failed.
                if !(isFinished && task.id == members.last?.id), !isPartOfUpdate(task) { delete(task.id) }
            }
        }
    }

    /// Marks tasks as orphaned if their node was removed, or has been down for a day.
    private mutating func orphanLostTasks() {
        for task in tasks.values where task.nodeID != nil && !task.status.state.isTerminal && task.status.state >= .assigned {
            guard let node = nodes[task.nodeID ?? ""] else {
                orphan(task, "Task belonged to a node that has been deleted")
                continue
            }
            guard node.isUnreachable else { continue }
            let end = node.updatedAt + .seconds(86_400)
            if end <= now { orphan(task, "Task belonged to a node that is down for a day") } else { reconcileAgain(at: end) }
        }
    }
}
