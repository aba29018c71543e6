import IPAddresses
import Netlink
import SwarmModel

/// The desired state of a node's links for overlay networks: bridges, tunnels, addresses and forwarding entries.
public struct LinkPlan: Sendable, Equatable {
    /// Sorted by bridge name.
    public var overlays: [Overlay]

    /// An overlay network on this node.
    public struct Overlay: Sendable, Equatable {
        public var bridge: String
        public var mac: MACAddress
        /// Applies to the bridge and the tunnel.
        public var mtu: Int
        /// The bridge's addresses: this node's own, then the virtual addresses of services.
        public var addresses: [IPPrefix]
        /// True for the ingress network, where published ports are reachable through 127.0.0.1.
        public var routesLoopback: Bool
        /// True if other nodes may forward packets with this node's addresses as source, which happens where client addresses are
        /// preserved.
        public var acceptsOwnAddresses: Bool
        /// Nil until managers send this node's underlay address.
        public var tunnel: Tunnel?
        /// Containers and nodes elsewhere, sorted by address.
        public var remotes: [RemoteEndpoint]
        /// MAC addresses of this node's containers.
        public var containers: Set<MACAddress>
        /// MAC addresses of the containers, here and elsewhere, that other containers must not reach.
        public var isolated: Set<MACAddress> = []
    }

    /// The VXLAN device that connects this node to the others.
    public struct Tunnel: Sendable, Equatable {
        public var name: String
        public var mac: MACAddress
        public var vxlan: VXLAN
    }

    /// A container or node on another host.
    public struct RemoteEndpoint: Sendable, Equatable {
        public var address: IPAddress
        public var mac: MACAddress
        /// The next hop; nil for direct delivery. Replies to preserved client addresses must pass the task's node, which tracks
        /// both directions.
        public var router: MACAddress?
        /// The underlay address of its node, or the node's inner WireGuard address in encrypted networks.
        public var underlay: IPAddress
    }

    /// Removes all links.
    public static let empty = LinkPlan(overlays: [])

    public init(overlays: [Overlay]) { self.overlays = overlays }

    /// The MTU that Docker assumes between nodes, whatever their interfaces have.
    static let underlayMTU = 1500

    public init(_ all: NodeNetworks, node: String) {
        var members: [String: (peers: [PeerAssignment], endpoints: [EndpointAssignment], services: [ServiceAssignment])] = [:]
        for peer in all.peers.values { members[peer.networkID, default: ([], [], [])].peers.append(peer) }
        for endpoint in all.endpoints.values { members[endpoint.networkID, default: ([], [], [])].endpoints.append(endpoint) }
        for service in all.services.values { members[service.networkID, default: ([], [], [])].services.append(service) }
        overlays = all.networks.values.compactMap { network in
            let (peers, endpoints, services) = members[network.id] ?? ([], [], [])
            return Overlay(network, node, peers, endpoints, services)
        }.sorted { $0.bridge < $1.bridge }
    }
}

extension LinkPlan {
    /// Lets the kernel choose the source address of tunnels that would use an address of another host.
    mutating func releaseSource(_ address: IPAddress) {
        for index in overlays.indices where overlays[index].tunnel?.vxlan.local == address {
            overlays[index].tunnel?.vxlan.local = nil
        }
    }

    public static let bridgePrefix = Network.bridgePrefix
    /// The name prefix of all tunnels.
    public static let tunnelPrefix = "swv-"

    public static func tunnel(of network: String) -> String { tunnelPrefix + network.prefix(10) }

    /// Returns true if swarmd manages a link of this name.
    public static func isManaged(_ name: String) -> Bool { name.hasPrefix(bridgePrefix) || name.hasPrefix(tunnelPrefix) }

    /// Returns the MTU of a network: the assigned one, or what the tunnel leaves of the underlay's.
    public static func mtu(of network: NetworkAssignment, underlay: IPAddress?) -> Int {
        if let mtu = network.mtu { return mtu }
        return max(underlayMTU - Network.overhead(isEncrypted: network.isEncrypted, overIPv6: underlay?.isIPv4 == false), 68)
    }
}

extension LinkPlan.Overlay {
    /// Returns nil if the node's own address is invalid.
    fileprivate init?(
        _ network: NetworkAssignment, _ node: String, _ peers: [PeerAssignment],
        _ endpoints: [EndpointAssignment],
        _ services: [ServiceAssignment]
    ) {
        guard let (own, length) = IPv4Block.parse(network.address) else { return nil }
        var underlays: [String: IPAddress] = [:]
        for peer in peers { underlays[peer.nodeID] = IPAddress(peer.underlay) }
        let underlay = underlays[node]
        // Encrypted networks use the nodes' inner WireGuard addresses.
        if network.isEncrypted { for id in underlays.keys { underlays[id] = IPAddress(withinTunnelsOf: id) } }
        let local = underlays[node]
        bridge = network.bridge
        mac = MACAddress(overlay: own)
        mtu = LinkPlan.mtu(of: network, underlay: underlay)
        routesLoopback = network.isIngress
        let keeping = network.keepingClientAddresses(services)
        acceptsOwnAddresses = !keeping.isEmpty
        var routers: [String: MACAddress] = [:]
        for peer in keeping.isEmpty ? [] : peers {
            routers[peer.nodeID] = IPv4Address(cidr: peer.address).map { MACAddress(overlay: $0) }
        }

        let virtual = Set(services.compactMap { $0.virtualIP.flatMap(IPv4Address.init(cidr:)) }).subtracting([own])
        addresses = [IPPrefix(IPAddress(own), length: length)] + virtual.sorted().map { IPPrefix(IPAddress($0)) }

        if let local, let port = UInt16(exactly: network.dataPathPort) {
            tunnel = LinkPlan.Tunnel(
                name: network.tunnel, mac: MACAddress(tunnelOf: own),
                vxlan: VXLAN(id: network.vni, port: port, local: local))
        }

        // For a moment, two tasks may have the same address. This node's come first, then ready ones, then the later ID.
        // Standalone containers that do not run come last.
        var owners: [IPv4Address: (node: String, rank: Int, id: String, router: MACAddress?)] = [:]
        func assign(_ address: String, _ node: String, rank: Int, id: String, router: MACAddress? = nil) {
            guard let address = IPv4Address(cidr: address) else { return }
            if let other = owners[address], (other.rank, other.id) > (rank, id) { return }
            owners[address] = (node, rank, id, router)
        }
        for peer in peers { assign(peer.address, peer.nodeID, rank: peer.nodeID == node ? 3 : 2, id: peer.nodeID) }
        for endpoint in endpoints {
            let router = keeping.contains(endpoint.serviceID) ? routers[endpoint.nodeID] : nil
            for address in endpoint.addresses {
                let rank = endpoint.isIdle ? -1 : endpoint.nodeID == node ? 3 : endpoint.isReady ? 1 : 0
                assign(address, endpoint.nodeID, rank: rank, id: endpoint.taskID, router: router)
            }
        }
        owners[own] = nil
        for address in virtual { owners[address] = nil }
        containers = Set(owners.filter { $0.value.node == node }.map { MACAddress(overlay: $0.key) })
        if network.isIngress {
            isolated = Set(endpoints.flatMap(\.addresses).compactMap { IPv4Address(cidr: $0).map(MACAddress.init(overlay:)) })
        }
        remotes = owners.sorted { $0.key < $1.key }.compactMap { address, owner in
            guard owner.node != node, let underlay = underlays[owner.node], underlay != local else { return nil }
            return LinkPlan.RemoteEndpoint(
                address: IPAddress(address), mac: MACAddress(overlay: address), router: owner.router, underlay: underlay)
        }
    }
}
