import DockerAPI
import IPAddresses
import SwarmModel

/// Allocates a subnet and a VXLAN network identifier (VNI) for a new network.
public struct NetworkAllocator {
    /// The first VNI that is allocated; usually that of the ingress network.
    public static let firstVNI: UInt32 = 4096
    /// VNIs have 24 bits.
    private static let lastVNI: UInt32 = 0xff_ffff

    private let cluster: Cluster
    private let networks: [Network]
    /// Addresses of nodes. A subnet that contained one would cut the node off.
    private let nodes: [IPAddress]
    /// The networks and single addresses that the manager's host has routes to or depends on. A subnet hides them from the node.
    private let host: [IPv4Block]
    /// The VNI allocated last. VNIs are reused as late as possible, because nodes may not have removed the former network yet.
    private let last: UInt32?
    /// The subnet allocated last. For the same reason, the search continues behind it, as Docker's does.
    private let lastSubnet: IPv4Block?

    public init(
        cluster: Cluster, networks: [Network], nodes: [IPAddress], host: [IPv4Block] = [], last: UInt32?,
        lastSubnet: IPv4Block? = nil
    ) {
        self.cluster = cluster
        self.networks = networks
        self.nodes = nodes
        self.host = host
        self.last = last
        self.lastSubnet = lastSubnet
    }

    /// - Throws: if the request is invalid, or no subnet or VNI is left.
    public func network(_ spec: NetworkSpec, id: String, now: Timestamp) throws(APIError) -> Network {
        if spec.isIngress == true, let existing = networks.first(where: \.isIngress) {
            throw .remote(.alreadyExists, "ingress network (\(existing.id)) is already present")
        }
        if spec.isLocal { return Network(id: id, now: now, spec: spec, vni: 0, subnets: []) }
        var network = Network(id: id, now: now, spec: spec, vni: try vni(spec), subnets: [try subnet(spec)])
        let overhead = Network.overhead(isEncrypted: network.isEncrypted, overIPv6: nodes.contains { !$0.isIPv4 })
        network.containerMTU = network.mtu.map { max($0 - overhead, 68) }
        return network
    }

    private var nodeAddresses: [IPv4Address] { nodes.compactMap { IPv4Address("\($0)") } }

    /// Returns a free subnet outside the host's networks. If they cover the pools, as a route to 10.0.0.0/8 does, the largest ones give way.
    private func freeSubnet(length subnetLength: Int) -> IPv4Block? {
        let pools = cluster.defaultAddressPool.compactMap { IPv4Block($0) }
        let taken =
            networks.flatMap(\.subnets).compactMap { IPv4Block($0.block) }
            + nodeAddresses.map { IPv4Block(containing: $0, length: 32) }
        return Set(host.map(\.length) + [32]).sorted().lazy.compactMap { length in
            SubnetAllocator.next(
                from: pools, length: subnetLength, after: lastSubnet, avoiding: taken + host.filter { $0.length >= length })
        }.first
    }

    private func vni(_ spec: NetworkSpec) throws(APIError) -> UInt32 {
        let taken = Dictionary(networks.map { ($0.vni, $0.name) }) { first, _ in first }
        if let text = spec.driver?.options?[NetworkOption.vni], !text.isEmpty {
            guard let vni = UInt32(text), (1...Self.lastVNI).contains(vni) else {
                throw .remote(
                    .invalidArgument,
                    "invalid vxlan id value \"\(text)\" passed: use 1 to \(Self.lastVNI)")
            }
            if let owner = taken[vni] {
                throw .remote(.failedPrecondition, "vxlan id \(vni) is already in use by network \(owner)")
            }
            return vni
        }
        var candidate = last.map { $0 &+ 1 } ?? Self.firstVNI
        for _ in 0...taken.count {
            if !(Self.firstVNI...Self.lastVNI).contains(candidate) { candidate = Self.firstVNI }
            if taken[candidate] == nil { return candidate }
            candidate += 1
        }
        throw .remote(.failedPrecondition, "no free vxlan id")
    }

    private func subnet(_ spec: NetworkSpec) throws(APIError) -> Network.Subnet {
        let config = spec.ipam?.configs?.first
        let block: IPv4Block
        // A subnet such as 0.0.0.0/26 stands for any of that size.
        let size = config?.subnet.flatMap { IPv4Block($0) }.flatMap { $0.base == 0 ? $0.length : nil }
        if let text = config?.subnet, size == nil {
            guard let wanted = IPv4Block(text) else { throw .remote(.invalidArgument, "invalid subnet: \(text)") }
            for network in networks {
                for taken in network.subnets where IPv4Block(taken.block)?.overlaps(wanted) ?? false {
                    throw APIError(
                        403,
                        "Pool overlaps with other one on this address space: \(wanted) and \(taken.block) of network \(network.name)"
                    )
                }
            }
            if let node = nodeAddresses.first(where: wanted.contains) {
                throw APIError(
                    403, "Pool overlaps with other one on this address space: \(wanted) contains the node address \(node)")
            }
            if let needed = host.first(where: { $0.length == 32 && wanted.contains($0) }) {
                throw APIError(
                    403,
                    "Pool overlaps with other one on this address space: \(wanted) contains \(IPv4Address(needed.base)), "
                        + "which the nodes need as a gateway, DNS server or route. Choose another subnet")
            }
            block = wanted
        } else {
            guard let free = freeSubnet(length: size ?? Int(cluster.subnetSize)) else {
                throw .remote(
                    .failedPrecondition,
                    "could not find an available, non-overlapping IPv4 address pool among the defaults to assign to the network")
            }
            block = free
        }
        return Network.Subnet(
            block: block.description, range: config?.range, gateway: config?.gateway ?? "\(IPv4Address(block.hosts.lowerBound))")
    }
}
