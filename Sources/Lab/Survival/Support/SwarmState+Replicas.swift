import DockerAPI
import LabCore

/// The container of a running task.
struct TaskContainer: Sendable, Hashable {
    let id: String
    let task: String
    let node: String
    /// By the IDs of overlay networks.
    let addresses: [String: String]
    let isBroken: Bool
}

extension SwarmState {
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

    /// Returns the containers of ``running(_:)``.
    func containers(of fullName: String) -> [TaskContainer] {
        running(fullName).compactMap { task in
            guard let node = node(of: task), let id = task.status.container?.id else { return nil }
            let addresses = (task.networks ?? []).compactMap { attachment -> (String, String)? in
                guard let network = attachment.network, network.spec.isIngress != true,
                    let address = attachment.addresses?.first?.wholeMatch(of: #/([\d.]{7,15})\/\d+/#)
                else { return nil }
                return (network.id, String(address.1))
            }
            return TaskContainer(
                id: id, task: task.id, node: node, addresses: Dictionary(addresses) { $1 }, isBroken: task.isBroken)
        }
    }

    /// Returns the name that a task shares with its successors: its slot, or for a global service its node.
    func replica(of task: SwarmTask) -> String { task.slot.flatMap { $0 > 0 ? "\($0)" : nil } ?? node(of: task) ?? "" }
}

extension SwarmTask {
    /// True for a task of the release that `break-release.sh` makes.
    var isBroken: Bool { spec.container?.command?.first?.hasPrefix("/.lab/") ?? false }
}
