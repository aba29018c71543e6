import IPAddresses
import Logging
import SwarmModel

/// Manages bridges and tunnels.
struct LinkLayer: NetworkLayer {
    let table: LinkTable
    let nodeID: String
    private let logger: Logger

    /// The MTU that Docker assumes between nodes, whatever their interfaces have.
    private static let ethernetMTU = 1500

    init(nodeID: String, logger: Logger) throws {
        table = try LinkTable()
        self.nodeID = nodeID
        self.logger = logger
    }

    func apply(_ networks: NodeNetworks) async throws {
        var plan = LinkPlan(networks, node: nodeID, underlayMTU: await underlayMTU(networks))
        if let address = underlay(networks), try await table.underlayMTU(of: address) == nil {
            // The address is a router's, which forwards packets to this host. The kernel then has to choose the source.
            plan.releaseSource(address)
        }
        let problems = await table.apply(plan).problems
        if let first = problems.first { throw first }
    }

    func removeAll() async { _ = await table.removeAll() }

    func mtu(of network: NetworkAssignment, in networks: NodeNetworks) async -> Int {
        let available = await underlayMTU(networks)
        if network.mtu == nil, available < Self.ethernetMTU { logger.notice("\(Kindness.adaptedMTU)") }
        return LinkPlan.mtu(of: network, underlay: underlay(networks), underlayMTU: available)
    }

    /// This node's underlay address.
    private func underlay(_ networks: NodeNetworks) -> IPAddress? {
        networks.peers.values.first { $0.nodeID == nodeID }.flatMap { IPAddress($0.underlay) }
    }

    func underlayMTU(_ networks: NodeNetworks) async -> Int {
        guard networks.isFaithful != true, let address = underlay(networks) else { return Self.ethernetMTU }
        return (try? await table.underlayMTU(of: address)) ?? Self.ethernetMTU
    }
}
