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
        self.init(nodes: try await swarm.nodes(), services: try await swarm.services(), tasks: try await swarm.tasks())
    }
}
