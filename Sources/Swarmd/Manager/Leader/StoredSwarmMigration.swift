import DockerAPI
import Orchestration
import SwarmModel
import SwarmStore

/// Converts a swarm that an earlier version of swarmd has stored, before the leader's first decision.
///
/// The version changes last, and each step can be repeated, so the next leader finishes an interrupted conversion.
struct StoredSwarmMigration {
    private static let tasksInTransaction = 16

    let objects: ClusterStore
    let view: ClusterView
    let fence: Fence

    func run() async throws {
        let version = try await objects.version().number
        guard version < SwarmVersion.current.number else { return }
        if version <= 5 { try await keepTasks() }
        var transaction = Transaction()
        let stored = try await objects.cluster()
        var cluster = stored.value
        // Up to version 5, these could take effect. Docker drops them.
        cluster.spec.taskDefaults = SwarmSpec.TaskDefaults()
        transaction.require(StoreKey.cluster, modRevision: stored.version)
        if cluster != stored.value { try transaction.put(cluster) }
        try transaction.put(SwarmVersion.current)
        guard let conflict = try await objects.attempt(transaction.fenced(by: fence)) else { return }
        if conflict.isFencedOff { throw conflict }
        // A user has changed the swarm's spec meanwhile.
        try await run()
    }

    /// Marks the tasks as current that an update has kept, although Docker's comparison would replace them.
    private func keepTasks() async throws {
        let (state, tasks) = try await view.latest()
        let kept = tasks.values.compactMap { stored -> TaskRecord? in
            var task = stored.value
            guard let service = state.services[task.serviceID]?.value,
                task.wasKeptUpToVersion5(by: service, on: task.nodeID.flatMap { state.nodes[$0]?.value })
            else { return nil }
            task.specVersion = service.specVersion
            return task
        }
        for start in stride(from: 0, to: kept.count, by: Self.tasksInTransaction) {
            var transaction = Transaction()
            for task in kept[start...].prefix(Self.tasksInTransaction) { try transaction.put(task) }
            try await objects.commit(transaction.fenced(by: fence))
        }
    }
}
