import CNetlink
import Glibc
import IPAddresses
import SwarmModel

/// A network interface.
public struct Link: Sendable, Equatable {
    public var index: Int32
    public var name: String
    /// Further names of the interface, such as `enp1s0`.
    public var alternativeNames: [String] = []
    /// `bridge`, `vxlan`, `veth`, `wireguard`…; nil for hardware and loopback.
    public var kind: String?
    public var mac: MACAddress?
    public var mtu: Int
    /// Index of the bridge to which the link belongs.
    public var master: Int32?
    /// The administrative state; see `hasCarrier`.
    public var isUp: Bool
    /// True if the other end is connected.
    public var hasCarrier: Bool
    public var vxlan: VXLAN?
    /// The other end of a `veth` pair.
    public var peer: Peer?
    /// Nil if the link is not a bridge port.
    public var bridgePort: BridgePort?
    /// Nil if the kernel does not report it.
    public var ipv4: IPv4Settings?
    public var ipv6AddressGeneration: IPv6AddressGeneration?

    public init(
        index: Int32, name: String, kind: String? = nil, mac: MACAddress? = nil, mtu: Int = 1500, master: Int32? = nil,
        isUp: Bool = false, hasCarrier: Bool = false, vxlan: VXLAN? = nil, bridgePort: BridgePort? = nil,
        ipv4: IPv4Settings? = nil,
        ipv6AddressGeneration: IPv6AddressGeneration? = nil
    ) {
        self.index = index
        self.name = name
        self.kind = kind
        self.mac = mac
        self.mtu = mtu
        self.master = master
        self.isUp = isUp
        self.hasCarrier = hasCarrier
        self.vxlan = vxlan
        self.bridgePort = bridgePort
        self.ipv4 = ipv4
        self.ipv6AddressGeneration = ipv6AddressGeneration
    }
}

extension Link {
    public struct Peer: Sendable, Equatable {
        /// Valid in the peer's own namespace.
        public var index: Int32
        /// The kernel's ID for the peer's namespace; nil if it is the link's own.
        public var namespace: Int32?
    }
}

/// A VXLAN tunnel (RFC 7348). Its remote endpoints are entries of its forwarding table.
public struct VXLAN: Sendable, Equatable {
    /// VXLAN network identifier (VNI), 24 bits.
    public var id: UInt32
    /// UDP port of both endpoints.
    public var port: UInt16
    /// Source address of the tunnel's packets.
    public var local: IPAddress?
    /// True if the tunnel learns forwarding entries from traffic.
    public var learns: Bool

    public init(id: UInt32, port: UInt16, local: IPAddress?, learns: Bool = false) {
        self.id = id
        self.port = port
        self.local = local
        self.learns = learns
    }
}

/// Settings of a bridge port.
public struct BridgePort: Sendable, Equatable {
    /// The bridge answers ARP requests from its neighbour table instead of forwarding them to this port.
    public var suppressesNeighbours: Bool
    /// The bridge learns forwarding entries from this port's traffic.
    public var learns: Bool
    /// The bridge sends frames for unknown addresses to this port.
    public var floodsUnknown: Bool
    public var floodsMulticast: Bool
    public var floodsBroadcast: Bool
    /// The hairpin mode: a frame may leave by the port that it came from.
    public var reflects = false

    /// The kernel's defaults.
    public static let usual = BridgePort(
        suppressesNeighbours: false, learns: true, floodsUnknown: true, floodsMulticast: true, floodsBroadcast: true)

    /// Never floods the port: it only gets frames for known addresses.
    public static let onlyKnown = BridgePort(
        suppressesNeighbours: true, learns: false, floodsUnknown: false, floodsMulticast: false, floodsBroadcast: false)
}

/// Settings in `net.ipv4.conf.<interface>`. The kernel uses the larger value of the interface and `all`.
public struct IPv4Settings: Sendable, Equatable {
    /// `rp_filter`.
    public var reversePathFilter: ReversePathFilter
    /// `route_localnet`: allows packets with addresses in 127.0.0.0/8.
    public var routesLoopback: Bool
    /// `accept_local`: allows packets whose source is an address of this host.
    public var acceptsOwnAddresses: Bool

    public init(reversePathFilter: ReversePathFilter, routesLoopback: Bool, acceptsOwnAddresses: Bool = false) {
        self.reversePathFilter = reversePathFilter
        self.routesLoopback = routesLoopback
        self.acceptsOwnAddresses = acceptsOwnAddresses
    }

    /// Drops packets by the route to their source (RFC 3704).
    public enum ReversePathFilter: UInt32, Sendable {
        case off = 0
        /// The route must use the same interface.
        case strict = 1
        /// Any route is sufficient.
        case loose = 2
    }
}

/// The way in which an interface generates its link-local IPv6 address.
public enum IPv6AddressGeneration: UInt8, Sendable {
    case fromMAC = 0
    case none = 1
    case stablePrivacy = 2
    case random = 3
}

extension Link {
    /// Returns nil for other messages.
    init?(_ message: NetlinkMessage) {
        guard message.type == Int(RTM_NEWLINK) || message.type == Int(RTM_DELLINK),
            let (header, rest) = message.payload.structure(ifinfomsg.self), header.ifi_family == UInt8(AF_UNSPEC)
        else { return nil }
        let attributes = Attributes(rest)
        guard let name = attributes.text(IFLA_IFNAME) else { return nil }
        self.init(
            index: header.ifi_index, name: name, mac: attributes.mac(IFLA_ADDRESS),
            mtu: attributes.number(IFLA_MTU, as: UInt32.self).map { Int($0) } ?? 0,
            master: attributes.number(IFLA_MASTER, as: Int32.self), isUp: header.ifi_flags & UInt32(IFF_UP) != 0,
            hasCarrier: header.ifi_flags & UInt32(IFF_RUNNING) != 0)
        if let properties = attributes.nested(IFLA_PROP_LIST) { alternativeNames = properties.texts(IFLA_ALT_IFNAME) }
        if let families = attributes.nested(IFLA_AF_SPEC) {
            ipv4 = families.nested(Int(AF_INET))?[IFLA_INET_CONF].flatMap { IPv4Settings(values: $0) }
            ipv6AddressGeneration = families.nested(Int(AF_INET6))?.number(IFLA_INET6_ADDR_GEN_MODE, as: UInt8.self)
                .flatMap { IPv6AddressGeneration(rawValue: $0) }
        }
        guard let information = attributes.nested(IFLA_LINKINFO) else { return }
        kind = information.text(IFLA_INFO_KIND)
        if kind == "veth", let index = attributes.number(IFLA_LINK, as: Int32.self) {
            peer = Peer(index: index, namespace: attributes.number(IFLA_LINK_NETNSID, as: Int32.self))
        }
        if kind == VXLAN.kind { vxlan = information.nested(IFLA_INFO_DATA).flatMap { VXLAN($0) } }
        if information.text(IFLA_INFO_SLAVE_KIND) == "bridge" {
            bridgePort = information.nested(IFLA_INFO_SLAVE_DATA).map { BridgePort($0) }
        }
    }
}

extension VXLAN {
    static let kind = "vxlan"

    init?(_ attributes: Attributes) {
        guard let id: UInt32 = attributes.number(IFLA_VXLAN_ID), let port: UInt16 = attributes.networkNumber(IFLA_VXLAN_PORT)
        else {
            return nil
        }
        self.init(
            id: id, port: port, local: attributes.address(IFLA_VXLAN_LOCAL) ?? attributes.address(IFLA_VXLAN_LOCAL6),
            learns: attributes.flag(IFLA_VXLAN_LEARNING) ?? true)
    }

    func write(_ list: inout AttributeList) {
        list.add(IFLA_VXLAN_ID, native: id)
        list.add(IFLA_VXLAN_PORT, network: port)
        if let local { list.add(local.isIPv4 ? IFLA_VXLAN_LOCAL : IFLA_VXLAN_LOCAL6, local.bytes) }
        list.add(IFLA_VXLAN_LEARNING, flag: learns)
    }
}

extension BridgePort {
    /// Settings that the kernel omits have their default.
    init(_ attributes: Attributes) {
        self.init(
            suppressesNeighbours: attributes.flag(IFLA_BRPORT_NEIGH_SUPPRESS) ?? BridgePort.usual.suppressesNeighbours,
            learns: attributes.flag(IFLA_BRPORT_LEARNING) ?? BridgePort.usual.learns,
            floodsUnknown: attributes.flag(IFLA_BRPORT_UNICAST_FLOOD) ?? BridgePort.usual.floodsUnknown,
            floodsMulticast: attributes.flag(IFLA_BRPORT_MCAST_FLOOD) ?? BridgePort.usual.floodsMulticast,
            floodsBroadcast: attributes.flag(IFLA_BRPORT_BCAST_FLOOD) ?? BridgePort.usual.floodsBroadcast,
            reflects: attributes.flag(IFLA_BRPORT_MODE) ?? BridgePort.usual.reflects)
    }

    func write(_ list: inout AttributeList) {
        list.add(IFLA_BRPORT_NEIGH_SUPPRESS, flag: suppressesNeighbours)
        list.add(IFLA_BRPORT_LEARNING, flag: learns)
        list.add(IFLA_BRPORT_UNICAST_FLOOD, flag: floodsUnknown)
        list.add(IFLA_BRPORT_MCAST_FLOOD, flag: floodsMulticast)
        list.add(IFLA_BRPORT_BCAST_FLOOD, flag: floodsBroadcast)
        list.add(IFLA_BRPORT_MODE, flag: reflects)
    }
}
