import DockerAPI
import LabFile

extension Workspace {
    /// Returns the roles that machines have in the swarm now. Usually, only one manager is asked.
    package func roles() async throws -> [String: TopologyMachine.Role] {
        let present = try await machines()
        if let first = present.first(where: { $0.state == .running && topology.machine($0.name)?.role == .manager }),
            let nodes = await fleet.engines.ask([first.name], { try await $0.nodes() })[first.name],
            let roles = Self.roles(of: nodes, among: present.map(\.name))
        {
            return roles
        }
        return try await SwarmState.captureNodes(self).machines.reduce(into: [:]) { $0[$1.name] = $1.node?.role }
    }

    /// Returns nil if the host names do not tell the machines, for example after one has joined a second time.
    private static func roles(of nodes: [SwarmNode], among machines: [String]) -> [String: TopologyMachine.Role]? {
        let hostnames = Set(nodes.map(\.hostname))
        guard hostnames.count == nodes.count, hostnames.isSubset(of: machines), nodes.allSatisfy(\.isReady) else { return nil }
        return Dictionary(uniqueKeysWithValues: nodes.map { ($0.hostname, $0.role) })
    }
}
