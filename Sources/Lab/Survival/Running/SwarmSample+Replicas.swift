import DockerAPI
import LabCore

extension SwarmSample {
    func service(_ fullName: String) -> SwarmService? { services.first { $0.spec.name == fullName } }

    /// Returns the name of a task's node.
    func node(of task: SwarmTask) -> String? { nodes.first { $0.id == task.nodeID }?.hostname }

    func isOnLostNode(_ task: SwarmTask) -> Bool { nodes.contains { $0.id == task.nodeID && $0.status.state == "down" } }

    /// Returns the tasks of a service that run and are meant to, in the order of their replicas.
    func running(_ fullName: String) -> [SwarmTask] {
        let id = service(fullName)?.id
        return tasks.filter {
            $0.serviceID == id && $0.status.state == "running" && $0.desiredState == "running" && !isOnLostNode($0)
        }
        .sorted { replica(of: $0) < replica(of: $1) }
    }

    /// Returns the name that a task shares with its successors: its slot, or for a global service its node.
    func replica(of task: SwarmTask) -> String { task.slot.flatMap { $0 > 0 ? "\($0)" : nil } ?? node(of: task) ?? "" }
}

extension SwarmTask {
    /// True for a task of the release that `break-release.sh` makes.
    var isBroken: Bool { spec.container?.command?.first?.hasPrefix("/.lab/") ?? false }
}
