import DockerAPI
import SwarmModel

/// Rolling updates: replaces the tasks of a few slots at a time and watches the new ones for failures.
extension Plan {
    enum UpdateState: String {
        case updating, paused, completed
        case rollbackStarted = "rollback_started"
        case rollbackPaused = "rollback_paused"
        case rollbackCompleted = "rollback_completed"
    }

    /// An update's configuration, with Swarm mode's defaults.
    struct UpdatePolicy {
        /// Slots to update at the same time; nil for all.
        var parallelism: Int?
        var delay: Duration
        var action: String
        var monitor: Duration
        var ratio: Double
        var startsFirst: Bool

        init(_ config: UpdateConfig?) {
            let slots = config == nil ? 1 : Int(clamping: config?.parallelism ?? 0)
            parallelism = slots == 0 ? nil : slots
            delay = .nanoseconds(config?.delay ?? 0)
            action = config?.failureAction ?? "pause"
            monitor = config?.monitor.flatMap { $0 == 0 ? nil : .nanoseconds($0) } ?? .seconds(5)
            ratio = config?.maxFailureRatio ?? 0
            startsFirst = config?.order == "start-first"
        }
    }

    private var updateState: UpdateState? { service.updateStatus?.state.flatMap(UpdateState.init(rawValue:)) }
    private var isRollback: Bool { updateState == .rollbackStarted || updateState == .rollbackPaused }

    /// Returns true if the task matches the current spec.
    func isUpToDate(_ task: TaskRecord) -> Bool {
        if task.specVersion == service.specVersion { return true }
        if staysAfterChangeOfPlacement(task) { return true }
        guard task.endpoint == service.spec.endpoint else { return false }
        // Other credentials only matter to a task that may still lack its image.
        let hasImage = task.desiredState <= .running && task.status.state >= .ready && task.status.state <= .running
        guard hasImage || task.registryAuth == service.registryAuth else { return false }
        // Docker compares specs literally, even the order of mounts.
        return task.spec == service.spec.taskTemplate
    }

    /// Returns true if a task that matches the spec ends the others in its slot.
    ///
    /// With `start-first`, these include the tasks of all overtaken updates. Only the task that the update has created ends them, once it
    /// runs. If it fails and pauses the update, they stay. Any other update that finds a matching task ends them at once.
    func supersedesOutdatedTasks(_ task: TaskRecord) -> Bool {
        let isOfThisSpec = task.specVersion == service.specVersion
        let hasArrived = isOfThisSpec && task.startsAfter == nil && task.status.state == .running
        return switch updateState {
        case .updating, .rollbackStarted: hasArrived || !isOfThisSpec
        case .paused, .rollbackPaused: hasArrived
        case .completed, .rollbackCompleted, nil: true
        }
    }

    /// Returns true if only the placement differs, and its constraints allow the task's node. Docker then overlooks other ports
    /// and platforms.
    private func staysAfterChangeOfPlacement(_ task: TaskRecord) -> Bool {
        var moved = task.spec
        moved.placement = service.spec.taskTemplate.placement
        return moved != task.spec && moved == service.spec.taskTemplate && task.registryAuth == service.registryAuth
            && task.nodeID.flatMap { nodes[$0] }.map(TaskRequirements(service).constraintsAllow) == true
    }

    /// Returns true if the update in progress has created the task. Restarts and moves during the update are not part of it.
    func isPartOfUpdate(_ task: TaskRecord) -> Bool {
        guard updateState == .updating || updateState == .rollbackStarted, let start = service.updateStatus?.startedAt else {
            return false
        }
        return task.specVersion == service.specVersion && task.createdAt >= start && task.startsAfter == nil
            && task.desiredState < .remove
    }

    /// Starts an update if tasks do not match the spec, or continues one.
    mutating func continueUpdate() {
        guard updateState != .paused, updateState != .rollbackPaused else { return }
        let policy = UpdatePolicy(isRollback ? service.spec.rollbackConfig : service.spec.updateConfig)
        let outdated = updatableSlots.filter { !$0.value.contains(where: isUpToDate) }
        if updateState != .updating, updateState != .rollbackStarted {
            guard !outdated.isEmpty else { return }
            service.updateStatus = SwarmService.UpdateStatus(
                state: UpdateState.updating.rawValue, startedAt: now, message: "update in progress")
        }
        excludeNewReplicas()
        let updated = tasks.values.filter(isPartOfUpdate)
        if applyFailureAction(updated, of: outdated.count + updated.count, policy) { return }
        let updating = updated.count { isUpdating($0, policy) }
        let free = policy.parallelism.map { max(0, $0 - updating) } ?? outdated.count
        for (slot, members) in outdated.sorted(by: { $0.key < $1.key }).prefix(free) {
            if policy.startsFirst {
                create(slot, desired: .running)
            } else {
                for task in members { advance(task.id, .shutdown) }
                create(slot, desired: .ready)
            }
        }
        if outdated.isEmpty { completeIfStable(updated, policy) }
    }

    /// Lets the update start after the replicas that the new spec has added. They replace nothing, and one that no node can take must
    /// not hold up the others.
    private mutating func excludeNewReplicas() {
        func isNew(_ task: TaskRecord) -> Bool { task.specVersion == service.specVersion }
        guard !original.values.contains(where: isNew), let newest = tasks.values.filter(isNew).map(\.createdAt).max() else {
            return
        }
        service.updateStatus?.startedAt = newest + .nanoseconds(1)
    }

    /// The slots that an update covers, with the tasks that it replaces: those that the service needs, or the last one of a finished
    /// slot.
    private var updatableSlots: [Slot: [TaskRecord]] {
        slots.compactMapValues { members in
            guard let last = members.last else { return nil }
            // Tasks of global services cannot move to another node.
            let node = last.slot == nil ? last.nodeID.flatMap { nodes[$0] } : nil
            let wanted = members.filter(isWanted)
            guard wanted.isEmpty else { return node?.isPaused ?? false ? nil : wanted }
            guard isFinished(members) else { return nil }
            if last.slot == nil {
                guard let node, node.acceptsTasks, TaskRequirements(service).constraintsAllow(node) else { return nil }
            }
            return [last]
        }
    }

    /// The time at which a task of the update ran for the first time, or ended without that; nil if neither has happened.
    private func arrival(of task: TaskRecord) -> Timestamp? {
        let hasEnded = [.complete, .failed, .rejected].contains(task.status.state)
        if !hasEnded, !isWanted(task),
            let next = slots[Self.slot(of: task)]?.first(where: { ($0.createdAt, $0.id) > (task.createdAt, task.id) })
        {
            // The task has lost its node.
            return arrival(of: next)
        }
        return task.startedAt ?? (hasEnded || !isWanted(task) ? task.status.timestamp : nil)
    }

    /// Returns true if a task of the update has not started yet, or did less than the update delay ago.
    private mutating func isUpdating(_ task: TaskRecord, _ policy: UpdatePolicy) -> Bool {
        guard let arrival = arrival(of: task) else { return true }
        guard arrival + policy.delay > now else { return false }
        reconcileAgain(at: arrival + policy.delay)
        return true
    }

    /// Applies the update's failure action if too many of its tasks have failed.
    ///
    /// - Parameters:
    ///   - updated: The tasks that the update has created.
    ///   - total: The number of slots to update.
    /// - Returns: True if the update must not continue.
    private mutating func applyFailureAction(_ updated: [TaskRecord], of total: Int, _ policy: UpdatePolicy) -> Bool {
        let failed = updated.filter { task in
            // A task that was stopped has not failed.
            guard task.status.state.isTerminal, task.status.state != .orphaned, task.status.state != .shutdown else {
                return false
            }
            return task.startedAt.map { $0 + policy.monitor >= task.status.timestamp } ?? true
        }
        guard let firstFailure = failed.min(by: { ($0.status.timestamp, $0.id) < ($1.status.timestamp, $1.id) }),
            Double(failed.count) / Double(max(total, 1)) > policy.ratio
        else { return false }
        let cause = "due to failure or early termination of task \(firstFailure.id)"
        switch policy.action {
        case "continue": return false
        case "rollback" where !isRollback:
            guard let previous = service.previousSpec else { fallthrough }
            service.spec = previous
            service.previousSpec = nil
            (service.endpoint, service.previousEndpoint) = (service.previousEndpoint ?? service.endpoint, nil)
            (service.registryAuth, service.previousRegistryAuth) = (service.previousRegistryAuth, nil)
            service.specVersion += 1
            service.updateStatus = SwarmService.UpdateStatus(
                state: UpdateState.rollbackStarted.rawValue, startedAt: now, message: "update rolled back \(cause)")
            reconcileAgain(at: now)
        default:
            setUpdateStatus(
                isRollback ? .rollbackPaused : .paused, isRollback ? "rollback paused \(cause)" : "update paused \(cause)")
        }
        return true
    }

    /// Completes the update once all of its tasks have arrived and the last one has been monitored.
    private mutating func completeIfStable(_ updated: [TaskRecord], _ policy: UpdatePolicy) {
        for task in updated {
            guard let arrival = arrival(of: task) else { return }
            let end = arrival + max(policy.monitor, policy.delay + .seconds(1))
            guard end <= now else { return reconcileAgain(at: end) }
        }
        setUpdateStatus(isRollback ? .rollbackCompleted : .completed, isRollback ? "rollback completed" : "update completed")
        service.updateStatus?.completedAt = now
    }

    private mutating func setUpdateStatus(_ state: UpdateState, _ message: String) {
        service.updateStatus?.state = state.rawValue
        service.updateStatus?.message = message
    }
}

extension Node {
    var isPaused: Bool { spec.availability == Availability.pause.rawValue }
}
