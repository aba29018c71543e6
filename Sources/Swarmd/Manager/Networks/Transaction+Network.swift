import DockerAPI
import FoundationEssentials
import IPAddresses
import Orchestration
import SwarmModel
import SwarmStore

extension Transaction {
    /// Creates a network, provided that nothing it depends on has changed since it was read.
    ///
    /// - Parameters:
    ///   - allocations: the entry of `StoreKey.networkAllocations`, read before or together with everything else.
    ///   - host: the networks of this manager's host.
    static func creating(
        _ spec: NetworkSpec, id: String, now: Timestamp, allocations: StoreEntry?, cluster: Cluster, networks: [Network],
        nodes: [Node], host: [IPv4Block] = []
    ) throws -> Transaction {
        let last = allocations.flatMap { try? ClusterStore.decode($0) as NetworkAllocations }
        let allocator = NetworkAllocator(
            cluster: cluster, networks: networks,
            nodes: Set(nodes.flatMap { [$0.address, $0.underlay] }).sorted().compactMap { IPAddress($0) },
            host: host, last: last?.lastVNI, lastSubnet: last?.lastSubnet.flatMap { IPv4Block($0) })
        let network = try allocator.network(spec, id: id, now: now)
        var transaction = Transaction()
        let name = StoreKey.name(network.name, in: "networks")
        transaction.require(absent: name)
        transaction.require(StoreKey.networkAllocations, as: allocations)
        let isChosen = !network.isLocal && spec.driver?.options?[NetworkOption.vni] == nil
        var next = last ?? NetworkAllocations(lastVNI: NetworkAllocator.firstVNI - 1)
        if isChosen { next.lastVNI = network.vni }
        if spec.ipam?.configs?.first?.subnet == nil, let subnet = network.subnets.first { next.lastSubnet = subnet.block }
        transaction.put(StoreKey.networkAllocations, try JSONEncoder().encode(next))
        transaction.put(name, Data(network.id.utf8))
        try transaction.put(network)
        return transaction
    }
}

/// The network number and the subnet that were allocated last. Every new network rewrites this entry, so two networks created at the
/// same time cannot get the same ones.
struct NetworkAllocations: Codable {
    var lastVNI: UInt32
    var lastSubnet: String?
}

extension NetworkSpec {
    /// The routing mesh's network, which every new swarm has.
    static let ingress = NetworkSpec(
        name: "ingress", driver: LogDriver(name: "overlay"), isIngress: true,
        ipam: IPAMOptions(driver: LogDriver(name: "default")),
        scope: "swarm")
}
