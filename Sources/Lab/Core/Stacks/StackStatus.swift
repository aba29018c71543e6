import DockerAPI

/// Tells whether the services of a stack run, and otherwise why not.
public struct StackStatus: Sendable, Equatable {
    public struct Service: Sendable, Equatable {
        public var name: String
        /// The tasks that run, or have ended as they should.
        public var running: Int
        public var wanted: Int
        /// Why tasks are missing.
        public var reason: String?
        /// True if waiting longer will not help.
        public var hasFailed = false
        /// True if all tasks have ended as they should.
        public var hasFinished = false
        /// The ID of the last task that has failed.
        public var failedTask: String?
        public var ports: [Int]

        public var isComplete: Bool { reason == nil }
    }

    public var services: [Service]

    public var isComplete: Bool { !services.isEmpty && services.allSatisfy(\.isComplete) }
    /// True if no service can still become complete.
    public var hasFailed: Bool {
        services.contains(where: \.hasFailed) && services.allSatisfy { $0.isComplete || $0.hasFailed }
    }

    /// - Parameter new: the IDs of tasks that have only just started. A container that ends at once runs for a moment, too.
    public init(services: [SwarmService], tasks: [SwarmTask], new: Set<String> = []) {
        let all = services.map { service in ServiceTasks(service: service, tasks: tasks.filter { $0.serviceID == service.id }) }
        // Many services fail until their database is there.
        let lastStart = all.filter(\.failures.isEmpty).flatMap { $0.running + $0.finished }.map(\.time).max() ?? 0
        self.services = all.map { $0.status(new: new, failuresSince: lastStart) }.sorted { $0.name < $1.name }
    }
}

/// A service with its present and past tasks.
private struct ServiceTasks {
    let service: SwarmService
    let tasks: [SwarmTask]

    /// The number of failures of one replica after which it will probably not start.
    private static let maxFailures = 3

    var running: [SwarmTask] { isJob ? [] : current.filter { $0.status.state == "running" } }
    var finished: [SwarmTask] { mayEnd ? tasks.filter { $0.status.state == "complete" } : [] }
    var failures: [SwarmTask] { tasks.filter { $0.hasEnded && !(mayEnd && $0.status.state == "complete") } }

    private var current: [SwarmTask] {
        tasks.filter { !$0.hasEnded && ["ready", "running", "complete"].contains($0.desiredState) }
    }
    private var isJob: Bool { service.spec.mode?.replicatedJob != nil || service.spec.mode?.globalJob != nil }
    private var mayEnd: Bool { isJob || ["none", "on-failure"].contains(service.spec.taskTemplate.restartPolicy?.condition) }

    /// Nil for a service with a task on each node.
    private var replicas: Int? {
        let mode = service.spec.mode
        let count =
            mode?.replicated.map { $0.replicas ?? 1 } ?? mode?.replicatedJob.map { $0.totalCompletions ?? $0.maxConcurrent ?? 1 }
        return count.map { Int(clamping: $0) }
    }

    func status(new: Set<String>, failuresSince start: Int64) -> StackStatus.Service {
        let wanted = replicas ?? max(Set(tasks.map(\.nodeID)).count, 1)
        var status = StackStatus.Service(
            name: service.spec.name ?? "", running: running.count + finished.count, wanted: wanted,
            ports: (service.endpoint?.ports ?? []).compactMap { $0.published.map(Int.init) })
        let steady = running.count { !new.contains($0.id) } + finished.count
        if steady >= wanted {
            status.hasFinished = wanted > 0 && running.isEmpty
        } else if let waiting = current.first(where: { $0.status.state == "pending" && $0.status.error?.isEmpty == false }) {
            (status.reason, status.hasFailed) = (waiting.status.error, true)
        } else if tasks.isEmpty, replicas == nil {
            (status.reason, status.hasFailed) = ("no suitable node (none satisfies its constraints)", true)
        } else if let newest = failures.max(by: { $0.time < $1.time }) {
            status.reason = Self.explain(newest, image: service.spec.taskTemplate.container?.image ?? "")
            status.failedTask = newest.id
            let byReplica = Dictionary(grouping: failures.filter { $0.time >= start }) {
                replicas == nil ? $0.nodeID : $0.slot?.description
            }
            let isRetried = current.contains { isJob || $0.status.state != "running" || new.contains($0.id) }
            status.hasFailed = !isRetried || byReplica.values.contains { $0.count >= Self.maxFailures }
            if status.hasFailed { status.running = steady }
        } else {
            let state = current.map(\.status.state).first { isJob || $0 != "running" } ?? "starting"
            status.reason = "still \(state): --timeout gives it more time"
        }
        return status
    }

    private static func explain(_ task: SwarmTask, image: String) -> String {
        if task.status.state == "complete" {
            return "its command ends, and the swarm starts it again: if it is meant to end, "
                + "set deploy.restart_policy.condition to on-failure"
        }
        let error = task.status.error ?? task.status.message ?? task.status.state
        let name = image.prefix { $0 != "@" }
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
    fileprivate var hasEnded: Bool { ["complete", "failed", "rejected"].contains(status.state) }
}
