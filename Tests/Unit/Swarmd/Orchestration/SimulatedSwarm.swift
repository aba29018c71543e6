import DockerAPI
import SeededRandom
import SwarmModel

@testable import Orchestration

/// A swarm in one process with a virtual clock: a store, a leader that can fail at any time, and nodes whose agents run tasks for
/// random times. Broken invariants are collected in `violations`.
struct SimulatedSwarm {
    var random: SeededRandom
    var now = Fixture.start
    private(set) var services: [String: Service] = [:]
    private(set) var tasks: [String: TaskRecord] = [:]
    private(set) var nodes: [String: Node] = [:]
    private(set) var networks: [String: Network] = [:]
    /// By network and node ID.
    private(set) var peers: [[String]: NetworkPeer] = [:]
    private var leader: Orchestrator
    /// Nodes that cannot report to the leader.
    private var isolated: Set<String> = []
    /// True if tasks never fail.
    var isReliable = false
    private(set) var violations: [String] = []
    private(set) var decisions = 0
    private var serial = 0
    /// Services that have ever been updated with `start-first`, so that a task of each spec may run in a slot.
    private var startFirst: Set<String> = []

    init(seed: UInt64) {
        random = SeededRandom(seed: seed)
        leader = Orchestrator(makeID: Self.ids(seed))
    }

    private static func ids(_ seed: UInt64) -> () -> String {
        var generator = SeededRandom(seed: seed ^ 0xabcd)
        return { Identifier.make(using: &generator) }
    }

    private mutating func chance(_ part: Double) -> Bool { Double.random(in: 0..<1, using: &random) < part }

    // MARK: - Events

    mutating func addNode(labels: [String: String] = [:]) {
        serial += 1
        let node = Fixture.node("n\(serial)", labels: labels)
        nodes[node.id] = node
        leader.put(node)
    }

    mutating func add(_ network: Network) {
        networks[network.id] = network
        leader.put(network)
    }

    mutating func add(_ service: Service) {
        services[service.id] = service
        leader.put(service)
        noteOrder(of: service)
    }

    private mutating func noteOrder(of service: Service) {
        if service.spec.updateConfig?.order == "start-first" { startFirst.insert(service.id) }
    }

    mutating func rollBack(_ id: String) {
        guard var service = services[id], !service.isRemoved, let previous = service.previousSpec else { return }
        (service.spec, service.previousSpec) = (previous, service.spec)
        service.specVersion += 1
        service.updateStatus = SwarmService.UpdateStatus(state: "rollback_started", startedAt: now, message: "")
        if service.jobIteration != nil { service.jobIteration? += 1 }
        services[id] = service
        leader.put(service)
    }

    mutating func update(_ id: String, _ change: (inout ServiceSpec) -> Void) {
        guard var service = services[id], !service.isRemoved else { return }
        let old = service.spec
        change(&service.spec)
        service.previousSpec = old
        service.specVersion += 1
        service.updateStatus = nil
        if service.jobIteration != nil { service.jobIteration? += 1 }
        services[id] = service
        leader.put(service)
        noteOrder(of: service)
    }

    mutating func remove(_ id: String) {
        services[id]?.isRemoved = true
        if let service = services[id] { leader.put(service) }
    }

    mutating func change(_ id: String, _ change: (inout Node) -> Void) {
        guard var node = nodes[id] else { return }
        change(&node)
        node.updatedAt = now
        nodes[id] = node
        leader.put(node)
    }

    mutating func removeNode(_ id: String) {
        nodes[id] = nil
        isolated.remove(id)
        leader.removeNode(id)
    }

    mutating func isolate(_ id: String) {
        isolated.insert(id)
        change(id) { $0.state = .down }
    }

    mutating func heal(_ id: String) {
        isolated.remove(id)
        change(id) { $0.state = .ready }
    }

    /// Starts a new leader, which only knows the store.
    mutating func changeLeader() {
        serial += 1
        leader = Orchestrator(makeID: Self.ids(UInt64(serial) << 20 ^ random.next()))
        for network in networks.values.sorted(by: { $0.id < $1.id }) { leader.put(network) }
        for node in nodes.values.sorted(by: { $0.id < $1.id }) { leader.put(node) }
        for service in services.values.sorted(by: { $0.id < $1.id }) { leader.put(service) }
        for peer in peers.values { leader.put(peer) }
        for task in tasks.values.sorted(by: { $0.id < $1.id }) { leader.put(task, now: now) }
    }

    // MARK: - Time

    mutating func setClock(by time: Duration) { now = now + time }

    /// Advances the clock, lets the agents work, then the leader decide.
    mutating func step(_ time: Duration) {
        now = now + time
        for id in tasks.keys.sorted() {
            guard var task = tasks[id], let node = task.nodeID, nodes[node] != nil, !isolated.contains(node) else { continue }
            guard let state = work(task) else { continue }
            if state < task.status.state { violations.append("task \(id) went back from \(task.status.state) to \(state)") }
            task.enter(state, now: now, message: state.rawValue)
            if state == .running { task.startedAt = now }
            tasks[id] = task
            leader.put(task, now: now)
        }
        decide()
    }

    /// Returns the task's next state on its node; nil for no change.
    private mutating func work(_ task: TaskRecord) -> TaskState? {
        let state = task.status.state
        guard state >= .assigned, !state.isTerminal, chance(0.7) else { return nil }
        if task.desiredState >= .shutdown { return .shutdown }
        switch state {
        case .assigned: return .accepted
        case .accepted: return .preparing
        case .preparing: return !isReliable && chance(0.03) ? .rejected : .ready
        case .ready: return task.desiredState >= .running ? .starting : nil
        case .starting: return !isReliable && chance(0.05) ? .failed : .running
        case .running:
            if task.desiredState == .complete { return chance(0.3) ? (!isReliable && chance(0.2) ? .failed : .complete) : nil }
            return !isReliable && chance(0.02) ? .failed : nil
        default: return nil
        }
    }

    private mutating func decide() {
        decisions += 1
        let changes = leader.decide(now: now)
        if Set(changes.map(\.id)).count != changes.count { violations.append("a decision changes an object twice") }
        for change in changes { apply(change) }
        check()
    }

    private mutating func apply(_ change: Change) {
        switch change {
        case .create(let task):
            if tasks[task.id] != nil { violations.append("task \(task.id) is created twice") }
            validate(task, before: nil)
            tasks[task.id] = task
        case .update(let task):
            guard let old = tasks[task.id] else { return violations.append("task \(task.id) is updated but does not exist") }
            validate(task, before: old)
            tasks[task.id] = task
        case .deleteTask(let id):
            if tasks.removeValue(forKey: id) == nil { violations.append("task \(id) is deleted but does not exist") }
        case .service(let service):
            if let old = services[service.id], old.updatedAt > service.updatedAt {
                violations.append("the time of \(service.id) went back")
            }
            services[service.id] = service
        case .deleteService(let id): services[id] = nil
        case .peer(let peer): peers[[peer.networkID, peer.nodeID]] = peer
        case .removePeer(let network, let node): peers[[network, node]] = nil
        }
    }

    // MARK: - Invariants

    private mutating func validate(_ task: TaskRecord, before old: TaskRecord?) {
        if let old {
            if task.desiredState < old.desiredState {
                violations.append("\(task.name) had desired state \(old.desiredState), now \(task.desiredState)")
            }
            if task.status.state < old.status.state { violations.append("\(task.name) went back to \(task.status.state)") }
            if task.updatedAt < old.updatedAt || task.status.timestamp < old.status.timestamp {
                violations.append("the time of \(task.name) went back")
            }
            if let node = old.nodeID, task.nodeID != node { violations.append("\(task.name) has changed its node") }
        }
        guard task.status.state == .assigned, old?.status.state != .assigned else { return }
        guard let node = nodes[task.nodeID ?? ""] else { return violations.append("\(task.name) is on an unknown node") }
        guard node.state == .ready, node.spec.availability == "active" else {
            return violations.append("\(task.name) was assigned to a node that is \(node.state) and \(node.spec.availability)")
        }
        for text in task.spec.placement?.constraints ?? [] where (try? Constraint(text))?.holds(for: node) != true {
            violations.append("\(task.name) was assigned to \(node.id), which violates \(text)")
        }
    }

    private mutating func check() {
        violations += addressViolations
        var wanted: [String: Int] = [:]
        var ended: [String: Int] = [:]
        for task in tasks.values {
            let slot = "\(task.serviceID)/\(task.slot.map(String.init) ?? task.nodeID ?? "")"
            let spec = startFirst.contains(task.serviceID) ? "/\(task.specVersion)" : ""
            if task.desiredState == .running { wanted[slot + spec, default: 0] += 1 }
            let keepsAllTasks = services[task.serviceID]?.spec.mode?.replicatedJob != nil
            if task.desiredState > .complete, task.status.state.isTerminal, !keepsAllTasks { ended[slot, default: 0] += 1 }
        }
        for (slot, count) in wanted {
            let service = String(slot.prefix { $0 != "/" })
            guard services[service] != nil else { continue }
            if count > 1 { violations.append("\(count) tasks should run in slot \(slot)") }
        }
        for (slot, count) in ended where count > 6 { violations.append("\(count) ended tasks remain in slot \(slot)") }
    }

    /// The tasks that should still run on a node that is down or drained.
    var strandedTasks: [String] {
        tasks.values.filter { task in
            guard task.desiredState <= .complete, !task.status.state.isTerminal, let node = task.nodeID.flatMap({ nodes[$0] })
            else { return false }
            return node.state == .down || node.spec.availability == "drain"
        }.map(\.id).sorted()
    }

    /// True if a task found no node, and its service has changed since. Only Docker's next leader tries it again.
    var hasForgottenTask: Bool {
        tasks.values.contains { task in
            task.nodeID == nil && task.desiredState <= .complete && task.status.error.hasPrefix(Scheduler.noSuitableNode)
                && task.specVersion < services[task.serviceID]?.specVersion ?? 0
        }
    }

    /// Differences to the desired state. They must disappear once failures stop.
    var deviations: [String] {
        var texts: [String] = []
        for service in services.values {
            let own = tasks.values.filter { $0.serviceID == service.id && $0.desiredState <= .complete }
            if service.isRemoved {
                texts.append("\(service.id) still exists")
                continue
            }
            let running = own.filter { $0.status.state == .running }
            let isPaused = service.updateStatus?.state?.hasSuffix("paused") ?? false
            switch service.mode {
            case .replicated(let count):
                if own.count > count { texts.append("\(service.id) has \(own.count) instead of \(count) tasks") }
                if running.count != count { texts.append("\(service.id) has \(running.count) of \(count) tasks running") }
                if !isPaused,
                    running.contains(where: { $0.specVersion != service.specVersion && $0.spec != service.spec.taskTemplate })
                {
                    texts.append("\(service.id) runs tasks of an old spec")
                }
            case .global:
                let suited = nodes.values.filter { $0.state == .ready && $0.spec.availability == "active" }.map(\.id)
                let missing = Set(suited).subtracting(running.compactMap(\.nodeID))
                if !missing.isEmpty { texts.append("\(service.id) does not run on \(missing.sorted())") }
            case .replicatedJob(_, let total):
                let done = own.count { $0.status.state == .complete && $0.jobIteration == service.jobIteration }
                if done != total { texts.append("\(service.id) has completed \(done) of \(total) tasks") }
            case .globalJob: break
            }
        }
        return texts.sorted()
    }
}
