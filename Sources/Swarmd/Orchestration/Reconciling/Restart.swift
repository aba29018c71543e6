import DockerAPI
import SwarmModel

/// Replacement of tasks that have ended or have lost their node.
extension Plan {
    /// Swarm mode's default.
    static let defaultRestartDelay: Duration = .seconds(5)
    /// Maximum time that a replacement waits for its predecessor to stop.
    static let stopTimeout: Duration = .seconds(60)

    var isJob: Bool {
        switch service.mode {
        case .replicatedJob, .globalJob: true
        case .replicated, .global: false
        }
    }

    /// The desired state of the service's tasks.
    var targetState: TaskState { isJob ? .complete : .running }

    var startsFirst: Bool { service.spec.updateConfig?.order == "start-first" }

    /// Returns true if the service still needs the task.
    func isWanted(_ task: TaskRecord) -> Bool { task.desiredState <= targetState }

    /// Returns true if the service needs the task, but it has failed or its node is gone or drained.
    func needsReplacement(_ task: TaskRecord) -> Bool {
        guard isWanted(task) else { return false }
        if task.status.state.isTerminal { return !(isJob && task.status.state == .complete) }
        guard let id = task.nodeID else { return false }
        return !(nodes[id]?.keepsTasks ?? false)
    }

    /// Returns true if the task has stopped or its node is unreachable.
    func hasStopped(_ task: TaskRecord) -> Bool {
        guard !task.status.state.isTerminal, task.status.state >= .assigned, let id = task.nodeID else { return true }
        return nodes[id]?.isUnreachable ?? true
    }

    /// Stops tasks that cannot continue and creates replacements as the restart policy allows.
    ///
    /// - Parameter mayMove: True if a replacement may run on another node.
    mutating func replaceFailed(mayMove: Bool) {
        for (slot, members) in slots.sorted(by: { $0.key < $1.key }) {
            for task in members where needsReplacement(task) {
                let hasEnded = task.status.state.isTerminal
                if hasEnded, task.desiredState == .ready, let start = task.startsAfter, start > now {
                    // The task failed before its restart delay was over, for example because its image is missing. Wait for the
                    // rest of the delay, or replacements would fail in a tight loop.
                    reconcileAgain(at: start)
                    continue
                }
                let hasSuccessor = members.contains { isWanted($0) && $0.id != task.id && $0.createdAt >= task.createdAt }
                advance(task.id, .shutdown)
                guard !hasSuccessor, hasEnded || mayMove, mayRestart(task) else { continue }
                // A global service gets its task again when the node accepts one.
                if !isJob, case .node(let id) = slot, nodes[id]?.isPaused == true { continue }
                // Docker also delays the replacement of a task whose node is lost.
                let isDrained = task.nodeID.flatMap { nodes[$0] }?.spec.availability == Availability.drain.rawValue
                let start = now + (hasEnded || !isDrained ? restartDelay(of: task) : .zero)
                create(slot, desired: .ready, startsAfter: start)
            }
        }
    }

    /// Stops the tasks of a slot that another one has replaced: all that it supersedes, and those of the same spec that are older.
    mutating func stopReplacedTasks() {
        for members in slots.values {
            let wanted = members.filter { isWanted($0) && !(isJob && $0.status.state == .complete) }
            guard wanted.count > 1 else { continue }
            let current = wanted.filter(isUpToDate)
            if current.contains(where: supersedesOutdatedTasks) {
                for task in wanted where !isUpToDate(task) { advance(task.id, .shutdown) }
            }
            guard let kept = current.last(where: { $0.status.state == .running }) else { continue }
            for task in current where task.createdAt < kept.createdAt { advance(task.id, .shutdown) }
        }
    }

    /// Starts tasks that are ready, once their delay is over and their predecessor has stopped.
    mutating func startReadyTasks() {
        for members in slots.values {
            for task in members where task.desiredState == .ready {
                if let earliest = task.startsAfter, earliest > now {
                    reconcileAgain(at: earliest)
                    continue
                }
                let limit = task.createdAt + Self.stopTimeout
                if now < limit, members.contains(where: { $0.id != task.id && $0.desiredState > targetState && !hasStopped($0) })
                {
                    reconcileAgain(at: limit)
                } else {
                    advance(task.id, targetState)
                }
            }
        }
    }

    private func restartDelay(of task: TaskRecord) -> Duration {
        task.spec.restartPolicy?.delay.map { .nanoseconds($0) } ?? Self.defaultRestartDelay
    }

    /// Returns true if the task's restart policy allows a replacement.
    func mayRestart(_ task: TaskRecord) -> Bool {
        let policy = task.spec.restartPolicy
        // `none` also holds for a task that has lost its node: it may have done its work.
        if policy?.condition == "none" { return false }
        if task.status.state == .complete, isJob || policy?.condition == "on-failure" { return false }
        let most = policy?.maxAttempts ?? 0
        guard most > 0 else { return true }
        let window = Duration.nanoseconds(policy?.window ?? 0)
        let slot = Self.slot(of: task)
        // Not the present time: a slot whose attempts are used up must stay so.
        let end = task.status.state.isTerminal ? task.status.timestamp : now
        let attempts = tasks.values.count { other in
            // The first task of a version is not a restart.
            other.startsAfter != nil && other.specVersion == task.specVersion && Self.slot(of: other) == slot
                && (window == .zero || other.createdAt + window > end)
        }
        return attempts < Int(clamping: most)
    }
}
