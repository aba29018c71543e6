import DockerAPI
import LabCore
import LabFile

/// Judges from samples whether a swarm has replaced the tasks that it lost, is still at work, or has given up.
struct Recovery {
    struct Goal {
        /// The numbers of running tasks, by the names of services in the swarm.
        var tasks: [String: Int]
        /// The IDs of tasks that have to be replaced. Managers list them as running until they learn otherwise.
        var outgoing: Set<String> = []
        /// A node whose loss the managers have to notice.
        var lostNode: String?
        /// True if all nodes have to be ready again.
        var needsAllNodes = false
        /// The services whose updates have to reach their ends, good or bad.
        var released: Set<String> = []
    }

    let goal: Goal
    /// The reasons why services lack tasks, by their names.
    private(set) var lacking: [String: String] = [:]
    /// The time from which the goal has held; nil while it does not.
    private(set) var completeSince: Double?
    /// The last time at which the swarm did something, or had something to do.
    private(set) var lastProgress: Double
    /// True if the update of a released service has ended, and left the broken release in place.
    private(set) var keepsRelease = false
    /// The services with a task that only the lost node could take.
    private(set) var bound: Set<String> = []
    /// The time from which there have been such services.
    private(set) var boundSince: Double?
    /// The states of tasks, by their IDs.
    private var states: [String: String] = [:]
    /// The numbers of failures since the first sample, by service and replica.
    private var failures: [[String]: Int] = [:]
    private let secrets: Secrets

    /// A replica that has failed this often is in a loop, and its restarts are no progress.
    private static let maxFailures = 3

    init(_ goal: Goal, at time: Double, secrets: Secrets = Secrets()) {
        self.goal = goal
        self.secrets = secrets
        lastProgress = time
    }

    var isLooping: Bool { failures.values.contains { $0 >= Self.maxFailures } }

    mutating func observe(_ sample: SwarmState, at time: Double) {
        let releases = goal.released.compactMap(sample.service)
        let kept = releases.filter { ["paused", "completed"].contains($0.updateStatus?.state) }
        keepsRelease = !kept.isEmpty
        let isReleasing = releases.contains {
            !kept.contains($0) && !["rollback_completed", "rollback_paused"].contains($0.updateStatus?.state)
        }
        let isUnnoticed = sample.nodes.contains {
            $0.hostname == goal.lostNode && $0.status.state != "down" || goal.needsAllNodes && !$0.isReady
        }
        lacking = goal.tasks.reduce(into: [:]) { lacking, entry in
            let running = sample.running(entry.key).filter { !$0.isBroken }
            let count = running.count { !goal.outgoing.contains($0.id) }
            guard count < entry.value else { return }
            lacking[entry.key] =
                "\(count) of \(entry.value) \(count < running.count ? "new " : "")tasks: \(reason(for: entry.key, in: sample))"
        }
        completeSince = lacking.isEmpty && !isReleasing && !isUnnoticed ? completeSince ?? time : nil

        let blocked = Set(sample.tasks.filter(\.isBlocked).map(\.serviceID))
        bound =
            goal.lostNode == nil || isUnnoticed ? [] : Set(lacking.keys.filter { blocked.contains(sample.service($0)?.id ?? "") })
        boundSince = bound.isEmpty ? nil : boundSince ?? time

        // Other services may fail for as long as a broken release stays.
        let stopped = sample.services.filter {
            $0.updateStatus?.state?.hasSuffix("paused") == true || kept.contains($0) || keepsRelease && !releases.contains($0)
        }
        let isFirst = states.isEmpty
        var isBusy = isUnnoticed
        for service in sample.services where goal.tasks[service.spec.name ?? ""] != nil && !stopped.contains(service) {
            let tasks = sample.tasks.filter { $0.serviceID == service.id }
            // An update that starts first waits for ever if its next task has no place.
            let isBlocked = tasks.contains(where: \.isBlocked)
            if !isBlocked, ["updating", "rollback_started"].contains(service.updateStatus?.state) { isBusy = true }
            for task in tasks {
                let (replica, state) = ([service.id, sample.replica(of: task)], task.status.state)
                let hasChanged = states.updateValue(state, forKey: task.id) != state
                if hasChanged, task.hasEnded, !isFirst { failures[replica, default: 0] += 1 }
                guard failures[replica, default: 0] < Self.maxFailures, !sample.isOnLostNode(task) else { continue }
                let isStarting = task.isWanted && state != "running" && !task.isBlocked
                let isEnding = state == "running" && (!task.isWanted || goal.outgoing.contains(task.id) && !isBlocked)
                if hasChanged || isStarting || isEnding { isBusy = true }
            }
        }
        if isBusy { lastProgress = time }
    }

    private func reason(for name: String, in sample: SwarmState) -> String {
        guard let service = sample.service(name) else { return "the service is gone" }
        let tasks = sample.tasks.filter { $0.serviceID == service.id }
        if let error = tasks.first(where: \.isBlocked)?.status.error { return String(secrets.masking(error).prefix(200)) }
        switch service.updateStatus?.state {
        case "paused": return "its update is paused"
        case "rollback_paused": return "its rollback is paused"
        case "updating", "rollback_started": return "its update does not end"
        default: break
        }
        if tasks.contains(where: { $0.isWanted && $0.isBroken }) { return "the swarm keeps the broken release" }
        guard tasks.contains(where: { $0.isWanted && $0.status.state != "running" }) else { return "the swarm starts no new one" }
        let last = tasks.filter(\.hasEnded).max { $0.version.index < $1.version.index }
        return last?.status.error.map { "they keep failing (\(secrets.masking($0).prefix(200)))" } ?? "they do not start"
    }
}
