import DockerAPI

/// A swarm as a manager reports it at one instant.
package struct SwarmSample: Sendable {
    package let nodes: [SwarmNode]
    package let services: [SwarmService]
    package let tasks: [SwarmTask]

    package init(nodes: [SwarmNode], services: [SwarmService], tasks: [SwarmTask]) {
        (self.nodes, self.services, self.tasks) = (nodes, services, tasks)
    }

    package init(from swarm: any SwarmClient) async throws {
        (nodes, services, tasks) = try await swarm.nodesServicesAndTasks()
    }

    /// Asks the machines of a lab in turn. Returns nil if none answers as a manager.
    init?(of lab: Workspace) async {
        for machine in (try? await lab.machines()) ?? [] where machine.state == .running {
            let sample = try? await withTimeout(.seconds(15)) { try await Self(from: lab.fleet.swarm(of: machine.name)) }
            guard let sample else { continue }
            self = sample
            return
        }
        return nil
    }

    var isBusy: Bool { tasks.contains(where: \.isUnderway) }
}

extension SwarmTask {
    /// True while the task is on its way to a node, or starts there. One that waits for a suitable node does not count.
    var isUnderway: Bool {
        let early = ["new", "pending", "assigned", "accepted", "preparing", "ready", "starting"]
        return ["ready", "running", "complete"].contains(desiredState) && early.contains(status.state) && !isBlocked
    }
}
