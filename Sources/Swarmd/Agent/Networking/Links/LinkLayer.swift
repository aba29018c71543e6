import IPAddresses
import SwarmModel

/// Manages bridges and tunnels.
struct LinkLayer: NetworkLayer {
    let table: LinkTable
    let nodeID: String

    init(nodeID: String) throws {
        table = try LinkTable()
        self.nodeID = nodeID
    }

    func apply(_ networks: NodeNetworks) async throws {
        var plan = LinkPlan(networks, node: nodeID)
        if let address = underlay(networks), try await !table.hasAddress(address) {
            // The address is a router's, which forwards packets to this host. The kernel then has to choose the source.
            plan.releaseSource(address)
        }
        let problems = await table.apply(plan).problems
        if let first = problems.first { throw first }
    }

    func removeAll() async { _ = await table.removeAll() }

    func mtu(of network: NetworkAssignment, in networks: NodeNetworks) -> Int {
        LinkPlan.mtu(of: network, underlay: underlay(networks))
    }

    /// This node's underlay address.
    private func underlay(_ networks: NodeNetworks) -> IPAddress? {
        networks.peers.values.first { $0.nodeID == nodeID }.flatMap { IPAddress($0.underlay) }
    }
}
