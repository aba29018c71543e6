import DockerAPI
import Foundation

/// Tells whether services run, and otherwise why not. It is the one judge for `lab try`, lab files and pytest.
public struct StackStatus: Sendable, Equatable {
    public struct Service: Sendable, Equatable {
        public var name: String
        /// The tasks that run, or have ended as they should.
        public var running: Int
        public var wanted: Int
        /// Why the service does not run.
        public var reason: String?
        /// True if waiting longer will probably not help.
        public var hasFailed = false
        /// True if only another command can help.
        var isStuck = false
        /// True if no node can take a task, whatever other services do.
        var isUnplaceable = false
        /// True if nothing is known to be wrong, but the tasks do not run yet.
        var isStillStarting = false
        /// True if all tasks are there, but have not run for long enough.
        var isOnProbation = false
        /// True if all tasks have ended as they should.
        public var hasFinished = false
        /// The IDs of the tasks that count because they have ended as they should.
        var finishedTasks: [String] = []
        /// The ID of the last task that has failed.
        public var failedTask: String?
        /// The last lines that this task has printed.
        public var output: [String] = []
        /// Describes the failed tasks of a service that runs now.
        public var earlierFailures: String?
        public var ports: [Int] = []
        /// The ports that are not published for TCP.
        public var datagramPorts: Set<Int> = []

        public var isComplete: Bool { reason == nil }
    }

    public var services: [Service]
    /// See `Stack.productionAdvice`.
    public var productionAdvice: String?

    public var isComplete: Bool { !services.isEmpty && services.allSatisfy(\.isComplete) }
    /// True if waiting longer shows nothing new: a task has no node, or no service can still become complete.
    public var hasFailed: Bool {
        services.contains(where: \.isUnplaceable)
            || services.contains(where: \.hasFailed) && services.allSatisfy { $0.isComplete || $0.hasFailed }
    }

    /// - Parameters:
    ///   - replicas: by the ID of a service, the number of running tasks if it is not that of the spec.
    ///   - watched: returns for how long the caller has seen a task run; nil if a running task needs no probation.
    init(
        services: [SwarmService], tasks: [SwarmTask], replicas: [String: Int] = [:], now: Date = Date(),
        watched: (SwarmTask) -> Duration?
    ) {
        let byService = Dictionary(grouping: tasks, by: \.serviceID)
        let all = services.map { ServiceTasks($0, among: byService[$0.id] ?? [], expected: replicas[$0.id]) }
        // Many services fail until their database is there.
        let lastStart = all.filter(\.failures.isEmpty).flatMap { $0.running + $0.finished }.map(\.time).max() ?? 0
        self.services = all.map { $0.status(failuresSince: lastStart, now: now, watched: watched) }.sorted { $0.name < $1.name }
        guard let unplaceable = self.services.first(where: \.isUnplaceable) else { return }
        for index in self.services.indices where self.services[index].isStillStarting {
            self.services[index].reason = "it was still starting, and may need \(unplaceable.name)"
        }
    }
}

/// A service with its tasks.
private struct ServiceTasks {
    private let service: SwarmService
    /// The present and past tasks of its present spec.
    private let tasks: [SwarmTask]
    private let outdated: [SwarmTask]
    private let expected: Int?

    /// The number of failures of one replica after which it will probably not start.
    private static let maxFailures = 3
    /// The time for which a task has to run, as with `docker service create`.
    private static let probation = Duration.seconds(5)
    /// Tasks that fail later than this are no crash loop that a test could wait for.
    private static let longestLoop = Duration.seconds(60)

    init(_ service: SwarmService, among all: [SwarmTask], expected: Int?) {
        let (spec, run) = (service.spec.taskTemplate.essence, service.jobStatus?.iteration)
        let groups = Dictionary(grouping: all) { $0.spec.essence == spec && (run == nil || $0.jobIteration == run) }
        (self.service, self.expected, tasks, outdated) = (service, expected, groups[true] ?? [], groups[false] ?? [])
    }

    var running: [SwarmTask] { isJob && expected == nil ? [] : current.filter { $0.status.state == "running" } }
    var finished: [SwarmTask] { mayEnd && expected == nil ? tasks.filter { $0.status.state == "complete" } : [] }
    var failures: [SwarmTask] { tasks.filter { $0.hasEnded && !(mayEnd && $0.status.state == "complete") } }

    private var current: [SwarmTask] { tasks.filter(\.isWanted) }
    private var isJob: Bool { service.spec.mode?.replicatedJob != nil || service.spec.mode?.globalJob != nil }
    private var mayEnd: Bool { isJob || ["none", "on-failure"].contains(service.spec.taskTemplate.restartPolicy?.condition) }

    /// Nil for a service with a task on each node.
    private var replicas: Int? {
        let mode = service.spec.mode
        let count =
            mode?.replicated.map { $0.replicas ?? 1 } ?? mode?.replicatedJob.map { $0.totalCompletions ?? $0.maxConcurrent ?? 1 }
        return count.map { Int(clamping: $0) }
    }

    /// The number of nodes on which a global service should run. A failure counts, unless the constraints may exclude its node by now.
    private var nodes: Int {
        let constraints = service.spec.taskTemplate.placement?.constraints ?? []
        return Dictionary(grouping: tasks, by: \.nodeID).values.count { own in
            guard !own.contains(where: \.isWanted), let last = own.max(by: { $0.time < $1.time }) else { return true }
            return last.hasEnded && !last.hasLostItsNode && last.spec.placement?.constraints ?? [] == constraints
        }
    }

    private func replica(of task: SwarmTask) -> String? { replicas == nil ? task.nodeID : task.slot?.description }

    /// Returns true if a task has run for longer than those that have failed in its place.
    private func hasOutlivedOthers(_ task: SwarmTask, watched: Duration, now: Date) -> Bool {
        let lives = failures.filter { replica(of: $0) == replica(of: task) }.compactMap(\.lifetime).filter {
            $0 < Self.longestLoop
        }
        let age = task.status.timestamp.map { Duration.seconds(now.timeIntervalSince1970) - .nanoseconds($0.nanoseconds) }
        return max(watched, age ?? .zero) >= (lives.max() ?? .zero) * 1.25
    }

    func status(failuresSince start: Int64, now: Date, watched: (SwarmTask) -> Duration?) -> StackStatus.Service {
        let (running, finished) = (running, finished)
        var status = StackStatus.Service(
            name: service.spec.name ?? "", running: running.count + finished.count, wanted: expected ?? replicas ?? max(nodes, 1))
        status.finishedTasks = finished.map(\.id)
        for port in service.endpoint?.ports ?? [] {
            guard let number = port.published.map(Int.init) else { continue }
            if !status.ports.contains(number) {
                status.ports.append(number)
                status.datagramPorts.insert(number)
            }
            if port.transport ?? "tcp" == "tcp" { status.datagramPorts.remove(number) }
        }
        let young = running.filter { task in watched(task).map { !hasOutlivedOthers(task, watched: $0, now: now) } ?? false }
        let new = running.filter { (watched($0) ?? Self.probation) < Self.probation || young.contains($0) }
        let newest = failures.max { $0.time < $1.time }
        let isCounted = expected == nil ? status.running >= status.wanted : status.running == status.wanted
        let isUpdating =
            ["updating", "rollback_started"].contains(service.updateStatus?.state) || outdated.contains(where: \.isWanted)
        status.isOnProbation = isCounted && !new.isEmpty && !isUpdating
        if let reason = stoppedUpdate {
            let cause = (failures + outdated.filter { $0.status.error?.isEmpty == false }).max { $0.time < $1.time }
            status.reason = reason + (cause.map { ": \(explain($0))" } ?? "")
            (status.failedTask, status.hasFailed, status.isStuck) = (cause?.id, true, true)
        } else if isCounted, new.isEmpty, !isUpdating {
            status.hasFinished = status.wanted > 0 && running.isEmpty
            status.earlierFailures = newest.map { "\(failures.count) of its tasks failed before, the last with: \(explain($0))" }
        } else if let waiting = current.first(where: \.isBlocked), !isCounted {
            (status.reason, status.hasFailed) = (explain(blocked: waiting), true)
            // Memory and ports may become free, and a node may return.
            status.isUnplaceable = waiting.status.error?.contains(#/insufficient|in use|not available/#) == false
        } else if tasks.isEmpty, outdated.isEmpty, replicas == nil {
            (status.reason, status.hasFailed) = ("no suitable node (none satisfies its constraints)", true)
        } else if let newest {
            (status.reason, status.failedTask) = (explain(newest), newest.id)
            let byReplica = Dictionary(grouping: failures.filter { $0.time >= start }, by: replica)
            let isRetried = isUpdating || !new.isEmpty || current.contains { isJob || $0.status.state != "running" }
            let hasRecovered = isCounted && young.isEmpty
            status.hasFailed = !isRetried || !hasRecovered && byReplica.values.contains { $0.count >= Self.maxFailures }
            if status.hasFailed { status.running -= new.count }
        } else if !isUpdating, new.isEmpty, !isJob, current.count == running.count, expected != nil {
            status.reason = "it has \(running.count) running tasks, not \(status.wanted)"
        } else {
            let state = current.map(\.status.state).first { isJob || $0 != "running" } ?? (isUpdating ? "updating" : "starting")
            // Docker shows no error for a task that waits for an address.
            let advice = state == "new" ? "one of its networks may need a larger subnet" : "a longer timeout gives it more time"
            status.reason = "still \(state): \(advice)"
            status.isStillStarting = true
        }
        return status
    }

    /// Says why the last update has not reached its goal; nil if it has, or still may.
    private var stoppedUpdate: String? {
        switch service.updateStatus?.state {
        case "paused": "its update is paused"
        case "rollback_paused": "its rollback is paused"
        // After `docker service rollback`, which is no failure, the other spec is the previous one.
        case "rollback_completed" where service.previousSpec == nil: "its update was rolled back"
        default: nil
        }
    }

    private func explain(blocked task: SwarmTask) -> String? {
        guard let error = task.status.error, error.contains("constraints not satisfied") else { return task.status.error }
        return "\(error): it needs \((task.spec.placement?.constraints ?? []).joined(separator: " and "))"
    }

    private func explain(_ task: SwarmTask) -> String {
        if task.status.state == "complete" {
            return "its command ends, and the swarm starts it again: if it is meant to end, "
                + "set deploy.restart_policy.condition to on-failure"
        }
        let error = task.status.error ?? task.status.message ?? task.status.state
        let name = (task.spec.container?.image ?? "").prefix { $0 != "@" }
        if error.contains("No such image") || error.contains("pull access denied") || error.contains("manifest unknown") {
            return "the machines cannot pull the image \(name): build it on this computer, or load it with lab load"
        }
        if error.contains("unhealthy container") { return "its health check fails: see the service's \"healthcheck\"" }
        // The kernel ends a process that uses more memory than its limit with SIGKILL.
        if task.status.container?.exitCode == 137, !error.contains("out of memory") {
            return "\(error): it was killed, probably because it used too much memory"
        }
        return error
    }
}

extension SwarmTask {
    /// The time of the last change, in nanoseconds.
    fileprivate var time: Int64 { status.timestamp?.nanoseconds ?? 0 }
    package var hasEnded: Bool { ["complete", "failed", "rejected"].contains(status.state) }
    package var isWanted: Bool { !hasEnded && ["ready", "running", "complete"].contains(desiredState) }
    /// True if the swarm has found no node for the task.
    package var isBlocked: Bool { status.state == "pending" && status.error?.isEmpty == false && isWanted }

    /// True if the swarm has ended the task because its node has lost a label or a role.
    fileprivate var hasLostItsNode: Bool { status.error == "assigned node no longer meets constraints" }

    /// For how long a task that has ended has existed; nil if it never had a container.
    fileprivate var lifetime: Duration? {
        guard status.state != "rejected", let createdAt, let end = status.timestamp else { return nil }
        return .nanoseconds(end.nanoseconds) - .nanoseconds(createdAt.nanoseconds)
    }
}

extension TaskSpec {
    /// The container spec and `ForceUpdate`, in a comparable form. Empty values count as missing, as they do for Docker.
    fileprivate var essence: [String] {
        func leaves(_ value: Any, _ path: String) -> [String] {
            if let object = value as? [String: Any] { return object.flatMap { leaves($1, "\(path).\($0)") } }
            if let list = value as? [Any] { return list.enumerated().flatMap { leaves($1, "\(path).\($0)") } }
            return ["", "0", "false", "default"].contains("\(value)") ? [] : ["\(path)=\(value)"]
        }
        let spec = container.flatMap { try? JSONSerialization.jsonObject(with: JSONEncoder().encode($0)) }
        return (leaves(spec ?? "", "") + leaves(forceUpdate ?? 0, "ForceUpdate")).sorted()
    }
}
