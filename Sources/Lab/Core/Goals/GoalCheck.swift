import DockerAPI
import Foundation
import LabFile

/// Compares a service or a node with its goal, and tells a learner the first difference.
struct GoalCheck {
    /// The reason why a goal is not reached.
    struct Difference: Error {
        var message: LocalizedText
        /// True if the manager could not be asked, so that nothing is known about the goal.
        var isObstacle = false
        /// True if the check only waits for tasks that start, or for an answer of the manager.
        var isPending = false
    }

    let lab: Workspace
    let goal: SwarmGoal

    /// Returns nil if the goal is reached.
    func difference() async throws -> Difference? {
        let machines = try await lab.machines()
        if let message = LessonMessage.obstacle(at: goal.manager, among: machines) {
            return .init(message: message, isObstacle: true)
        }
        do {
            switch goal.subject {
            case .service(let service):
                let pending = [LessonMessage.starting(service.name), LessonMessage.updating(service.name, isPaused: false)]
                return try await difference(from: service, machines).map { .init(message: $0, isPending: pending.contains($0)) }
            case .node(let node): return try await difference(from: node, machines).map { .init(message: $0) }
            }
        } catch {
            try Task.checkCancellation()
            let message = await explain(error, machines)
            return .init(message: message, isObstacle: true, isPending: message == LessonMessage.silent(goal.manager))
        }
    }

    private func ask<Answer: Sendable>(
        _ machine: String, _ request: @escaping @Sendable (any SwarmClient) async throws -> Answer
    ) async throws -> Answer {
        let limit = lab.capabilities.timeout(native: .seconds(5), emulated: .seconds(20))
        return try await withTimeout(limit) { [lab] in try await request(lab.fleet.engines.swarm(of: machine)) }
    }

    /// Finds out why the manager has not answered.
    private func explain(_ error: any Error, _ machines: [FleetMachine]) async -> LocalizedText {
        if DockerFailure(error) == .noLeader { return LessonMessage.noQuorum }
        guard error is APIError, let info = try? await ask(goal.manager, { try await $0.info() }) else {
            return LessonMessage.silent(goal.manager)
        }
        switch info.localNodeState {
        case "locked": return LessonMessage.locked(goal.manager)
        case "active" where !info.controlAvailable: return LessonMessage.role(of: goal.manager, isManager: false)
        case "inactive":
            let others = machines.filter { $0.state == .running && $0.name != goal.manager }.map(\.name)
            let states = await lab.fleet.engines.ask(others) { try await $0.availability() ?? "" }
            guard case .node(let node) = goal.subject, node.name == goal.manager,
                let founder = others.first(where: { states[$0] == "active/manager" }),
                states.values.count(where: { $0 != "inactive" }) == 1
            else { return LessonMessage.outside(goal.manager) }
            return LessonMessage.wrongFounder(founder, instead: goal.manager)
        default: return LessonMessage.silent(goal.manager)
        }
    }

    // MARK: Nodes

    private func difference(from wanted: SwarmGoal.Node, _ machines: [FleetMachine]) async throws -> LocalizedText? {
        let name = wanted.name
        let nodes = try await ask(goal.manager) { try await $0.nodes() }
        // A machine that has left and joined again is there twice.
        let named = nodes.filter { $0.hostname == name }
        guard wanted.exists else { return named.isEmpty ? nil : LessonMessage.stillListed(name) }
        guard wanted.state == .ready else {
            return named.isEmpty
                ? LessonMessage.notJoined(name) : named.contains(where: \.isReady) ? LessonMessage.stillReady(name) : nil
        }
        if let obstacle = LessonMessage.obstacle(at: name, among: machines) { return obstacle }
        guard let info = try? await ask(name, { try await $0.info() }) else { return LessonMessage.silent(name) }
        if info.localNodeState == "locked" { return LessonMessage.locked(name) }
        guard let node = nodes.first(where: { $0.id == info.nodeID }) else {
            return info.controlAvailable ? LessonMessage.otherSwarm(name) : LessonMessage.notJoined(name)
        }
        return Self.difference(of: node, from: wanted)
    }

    static func difference(of node: SwarmNode, from wanted: SwarmGoal.Node) -> LocalizedText? {
        let name = wanted.name
        guard node.isReady else { return LessonMessage.down(name) }
        // A demoted node keeps its part in the quorum for a moment.
        let isManager = node.role == .manager || wanted.role == .worker && node.managerStatus != nil
        if let role = wanted.role, isManager != (role == .manager) { return LessonMessage.role(of: name, isManager: isManager) }
        if wanted.role == .manager, !node.isReachableManager { return LessonMessage.unreachable(name) }
        if let availability = wanted.availability?.rawValue, availability != node.spec.availability {
            return LessonMessage.availability(of: name, node.spec.availability, not: availability)
        }
        return wanted.labels.sorted { $0.key < $1.key }.first { node.spec.labels?[$0.key] != $0.value }.map {
            LessonMessage.label($0.value.isEmpty ? $0.key : "\($0.key)=\($0.value)", of: name, has: node.labelTexts)
        }
    }

    // MARK: Services

    private func difference(from wanted: SwarmGoal.Service, _ machines: [FleetMachine]) async throws -> LocalizedText? {
        let services = try await ask(goal.manager) { try await $0.services() }
        guard let service = services.first(where: { $0.spec.name == wanted.name }) else {
            // Other exercises ask for services with similar names.
            let known = lab.topology.steps.flatMap { $0.exercise?.checks ?? [] }.compactMap { check in
                if case .service(let other) = check.goal?.subject { other.name } else { nil }
            }
            let similar = Spelling.closest(
                to: wanted.name, among: services.compactMap(\.spec.name).filter { !known.contains($0) })
            return wanted.exists ? LessonMessage.noService(wanted.name, but: similar) : nil
        }
        guard wanted.exists else { return LessonMessage.stillThere(wanted.name) }
        let networks = wanted.networks.isEmpty ? [] : try await ask(goal.manager) { try await $0.networks() }
        if let message = Self.difference(of: service, from: wanted, networks: networks) { return message }
        guard !wanted.isSpecOnly else { return nil }
        let tasks = try await ask(goal.manager) { try await $0.tasks() }
        if let message = Self.difference(of: tasks, of: service, from: wanted) { return message }
        if let message = try await healthStop(among: tasks, of: service, wanted, machines) { return message }
        guard let names = wanted.nodes else { return nil }
        let used = Self.machines(of: service, tasks, try await ask(goal.manager) { try await $0.nodes() })
        return used == Set(names) ? nil : LessonMessage.nodes(of: wanted.name, used.sorted(), not: names.sorted())
    }

    /// Compares the tasks again after their nodes have told which of the finished ones a health check had stopped.
    private func healthStop(
        among tasks: [SwarmTask], of service: SwarmService, _ wanted: SwarmGoal.Service, _ machines: [FleetMachine]
    ) async throws -> LocalizedText? {
        let judged = StackStatus(services: [service], tasks: tasks) { _ in nil }
        guard let status = judged.services.first, !status.finishedTasks.isEmpty else { return nil }
        let nodes = try await ask(goal.manager) { try await $0.nodes() }
        let reported = SwarmState(nodes: nodes, services: [service], tasks: tasks.filter { $0.serviceID == service.id })
        var stops = HealthStops()
        let sample = await stops.marking(reported, asking: ContainerInquiry(lab: lab, nodes: nodes, machines: machines))
        if let machine = stops.silentMachine(of: status) { return LessonMessage.silent(machine) }
        return Self.difference(of: sample.tasks, of: service, from: wanted)
    }

    /// Returns the machines on which a service runs, or on which a job has completed.
    private static func machines(of service: SwarmService, _ tasks: [SwarmTask], _ nodes: [SwarmNode]) -> Set<String> {
        let isJob = service.spec.mode?.globalJob != nil || service.spec.mode?.replicatedJob != nil
        let counted = tasks.filter { task in
            task.serviceID == service.id
                && (isJob ? task.status.state == "complete" : task.status.state == "running" && task.desiredState == "running")
        }
        return Set(nodes.filter { node in counted.contains { $0.nodeID == node.id } }.map(\.hostname))
    }

    /// Returns the one spelling that all names of an image have in common.
    private static func canonical(image: String) -> String {
        let name = image.trimmingPrefix("docker.io/").trimmingPrefix("library/").replacing(#/:latest$/#, with: "")
        return String(name.replacing(#/^localhost:(?=[0-9]+\/)/#, with: "127.0.0.1:"))
    }

    /// Compares the spec.
    static func difference(of service: SwarmService, from wanted: SwarmGoal.Service, networks: [DockerNetwork]) -> LocalizedText?
    {
        let (name, mode) = (wanted.name, service.spec.mode)
        let actualMode: SwarmGoal.Service.Mode =
            mode?.global != nil
            ? .global : mode?.globalJob != nil ? .globalJob : mode?.replicatedJob != nil ? .replicatedJob : .replicated
        if let mode = wanted.mode, mode != actualMode {
            return LessonMessage.mode(of: name, actualMode.rawValue, not: mode.rawValue)
        }
        let image = String((service.spec.taskTemplate.container?.image ?? "").prefix { $0 != "@" })
        if let other = wanted.image, canonical(image: other) != canonical(image: image) {
            return LessonMessage.image(of: name, image, not: other)
        }
        let container = service.spec.taskTemplate.container
        let command = ((container?.command ?? []) + (container?.arguments ?? [])).joined(separator: " ")
        if let other = wanted.command, ![" ", "/"].contains(where: { " \(command) ".contains("\($0)\(other) ") }) {
            return LessonMessage.command(of: name, command, not: other)
        }
        let ports = (service.endpoint?.ports ?? []).map { port in
            let transport = port.transport ?? "tcp"
            return "\(port.published ?? 0):\(port.target ?? 0)" + (transport == "tcp" ? "" : "/\(transport)")
        }
        if let port = wanted.ports.first(where: { port in !ports.contains { $0 == port || $0.hasSuffix(":\(port)") } }) {
            // In the mode `host`, each node may choose the published port, and the service then has none.
            return LessonMessage.port(port, of: name, has: ports.filter { !$0.hasPrefix("0:") })
        }
        let targets = ((service.spec.taskTemplate.networks ?? []) + (service.spec.networks ?? [])).compactMap(\.target)
        let joined = targets + networks.filter { targets.contains($0.id) }.map(\.name)
        if let network = wanted.networks.first(where: { !joined.contains($0) }) {
            return LessonMessage.network(network, of: name)
        }
        let replicas = mode?.replicated.map { $0.replicas ?? 1 } ?? mode?.replicatedJob.map { $0.totalCompletions ?? 1 }
        guard let count = wanted.replicas, let replicas = replicas.map(Int.init(clamping:)), replicas != count else { return nil }
        return LessonMessage.replicas(of: name, replicas, not: count)
    }

    /// Leaves out a task that has ended with its machine or its engine, or was killed. Its successor would have to outlive it, as in a
    /// crash loop.
    private static func withoutRestarts(_ tasks: [SwarmTask]) -> [SwarmTask] {
        let ended = tasks.filter {
            $0.status.state == "complete" || $0.hasEnded && [137, 255].contains($0.status.container?.exitCode)
        }
        return tasks.filter { task in
            let isSameReplica = { (other: SwarmTask) in
                other.slot == task.slot && (task.slot ?? 0 > 0 || other.nodeID == task.nodeID)
            }
            let isReplaced = tasks.contains { isSameReplica($0) && $0.status.state == "running" }
            return !isReplaced || ended.filter(isSameReplica).map(\.id) != [task.id]
        }
    }

    /// Compares the tasks, with the judge of stacks.
    static func difference(
        of tasks: [SwarmTask], of service: SwarmService, from wanted: SwarmGoal.Service, now: Date = Date()
    ) -> LocalizedText? {
        let (name, update) = (wanted.name, service.updateStatus?.state ?? "")
        let own = withoutRestarts(tasks.filter { $0.serviceID == service.id })
        // An update whose task finds no node never ends.
        let blocked = own.first(where: \.isBlocked)
        if blocked == nil, ["updating", "rollback_started"].contains(update) {
            return LessonMessage.updating(name, isPaused: false)
        }
        var service = service
        // A rollback may be the point of an exercise, and an update stays paused after its cause is repaired.
        service.updateStatus = nil
        let judged = StackStatus(services: [service], tasks: own, now: now) { task in
            .seconds(now.timeIntervalSince1970) - .nanoseconds(task.status.timestamp?.nanoseconds ?? 0)
        }
        guard let status = judged.services.first else { return nil }
        if status.isComplete, blocked == nil {
            guard let count = wanted.replicas, count != status.wanted else { return nil }
            return LessonMessage.replicas(of: name, status.wanted, not: count)
        }
        // The successor of a failed task waits for that task's own port.
        let predecessor = blocked.flatMap { blocked in
            guard blocked.status.error?.contains("host-mode port") == true else { return SwarmTask?.none }
            return own.first { $0.status.state == "failed" && $0.slot == blocked.slot && $0.spec == blocked.spec }
        }
        guard let task = predecessor ?? blocked ?? own.first(where: { $0.id == status.failedTask && !status.isOnProbation })
        else {
            return update.hasSuffix("paused") ? LessonMessage.updating(name, isPaused: true) : LessonMessage.starting(name)
        }
        if task.status.state == "complete" { return LessonMessage.ended(name, running: status.running, of: status.wanted) }
        return LessonMessage.failing(
            name, running: status.running, of: status.wanted, error: task.status.error ?? task.status.state)
    }
}
