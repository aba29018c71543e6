import DockerAPI
import SwarmModel
import SwarmRPC

/// Remembers what a session has sent to its node, so that only differences are sent.
struct AssignmentTracker {
    private var tasks: [String: TaskRecord]?
    private var data: Set<TaskData.Key> = []

    /// Returns the next message, or nil if nothing has changed.
    ///
    /// - Parameter network: changes for the node's data plane.
    mutating func next(
        _ now: [TaskRecord], network: NetworkChanges = NetworkChanges(), in state: ClusterState
    ) -> Assignments? {
        var next = Assignments(isComplete: tasks == nil)
        var wanted: [String: TaskRecord] = [:]
        var needed: Set<TaskData.Key> = []
        for var task in now {
            if !task.status.state.isTerminal {
                for kind in TaskData.Kind.allCases {
                    needed.formUnion(task.spec.references(to: kind).map { TaskData.Key(kind, $0.id) })
                }
            }
            task.spec.container?.keepFirstHostNames()
            // The node reported this status itself.
            task.status = tasks?[task.id]?.status ?? task.status
            task.updatedAt = tasks?[task.id]?.updatedAt ?? task.updatedAt
            wanted[task.id] = task
            if tasks?[task.id] != task { next.tasks.append(task) }
        }
        next.removedTasks = (tasks ?? [:]).keys.filter { wanted[$0] == nil }.sorted()
        next.tasks.sort { $0.id < $1.id }
        var known: Set<TaskData.Key> = []
        for reference in needed {
            let all = reference.kind == .secret ? state.secrets : state.configs
            guard let found = all[reference.id]?.value else { continue }
            known.insert(reference)
            if !data.contains(reference) { next.data.append(found) }
        }
        next.data.sort { $0.id < $1.id }
        for gone in data.subtracting(known) {
            if gone.kind == .secret { next.removedSecrets.append(gone.id) } else { next.removedConfigs.append(gone.id) }
        }
        next.network = network
        (tasks, data) = (wanted, known)
        return next.isEmpty ? nil : next
    }
}

extension ContainerSpec {
    /// Shortens each line of `hosts` to its address and its first name. Docker ignores the others.
    fileprivate mutating func keepFirstHostNames() {
        hosts = hosts?.map { $0.split(whereSeparator: \.isWhitespace).prefix(2).joined(separator: " ") }
    }
}

extension LogDriver {
    fileprivate init(_ driver: SwarmSpec.TaskDefaults.LogDriver) { self.init(name: driver.name, options: driver.options) }
}
