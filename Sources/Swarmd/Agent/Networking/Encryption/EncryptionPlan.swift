import IPAddresses
import Netlink
import SwarmModel
import SwarmSecurity

/// The desired WireGuard configuration of a node: one device that carries the tunnels of all encrypted networks.
///
/// Each node has an inner address derived from its ID, and may send from no other. VXLAN uses these addresses, so its packets
/// pass WireGuard or are dropped.
struct EncryptionPlan: Sendable, Equatable {
    /// The same on each node.
    static let device = "sww-nodes"

    /// This node's inner address. Its prefix length routes all inner addresses to the device.
    var address: IPPrefix
    /// UDP, the same on each node.
    var port: UInt16
    var mtu: Int
    var privateKey: WireGuardKey
    var publicKey: WireGuardKey
    /// Sorted by node ID.
    var peers: [WireGuardPeer]

    /// Returns nil if no network is encrypted.
    ///
    /// - Parameter unreachable: the IDs of nodes to leave out.
    init?(_ networks: NodeNetworks, node: String, key: TunnelKey, without unreachable: Set<String> = []) {
        let encrypted = networks.networks.values.filter(\.isEncrypted)
        guard let dataPathPort = encrypted.first?.dataPathPort, let port = UInt16(exactly: dataPathPort + 1),
            let privateKey = WireGuardKey(bytes: key.bytes), let publicKey = WireGuardKey(bytes: key.publicBytes)
        else { return nil }
        let nodes = Dictionary(
            networks.peers.values.filter { networks.networks[$0.networkID]?.isEncrypted == true }.map { ($0.nodeID, $0) }
        ) { first, _ in first }
        address = IPPrefix(IPAddress(withinTunnelsOf: node), length: Self.prefixLength)
        self.port = port
        self.privateKey = privateKey
        self.publicKey = publicKey
        let underlay = nodes[node].flatMap { IPAddress($0.underlay) }
        mtu = LinkPlan.underlayMTU - Network.wireGuardOverhead(overIPv6: underlay?.isIPv4 == false)
        // A key identifies one peer.
        var keys = [publicKey]
        peers = []
        for peer in nodes.values.sorted(by: { $0.nodeID < $1.nodeID })
        where peer.nodeID != node && !unreachable.contains(peer.nodeID) {
            guard let key = peer.tunnelKey.flatMap(TunnelKey.publicBytes(of:)).flatMap({ WireGuardKey(bytes: $0) }),
                let underlay = IPAddress(peer.underlay), !keys.contains(key)
            else { continue }
            keys.append(key)
            peers.append(
                WireGuardPeer(
                    publicKey: key, endpoint: WireGuardPeer.Endpoint(underlay, port: port),
                    allowed: [IPPrefix(IPAddress(withinTunnelsOf: peer.nodeID))]))
        }
    }

    /// Returns the settings that differ from the device's, or nil. Unchanged peers are left alone, because replacing one would
    /// drop its session.
    func changes(to device: WireGuardDevice) -> WireGuardSettings? {
        var settings = WireGuardSettings()
        if device.publicKey != publicKey { settings.privateKey = privateKey }
        if device.listenPort != port { settings.listenPort = port }
        let found = Dictionary(device.peers.map { ($0.publicKey, $0) }) { first, _ in first }
        let wanted = Set(peers.map(\.publicKey))
        // Remove old peers first: an address belongs to one peer, and a node with a new key keeps its address.
        settings.peers = found.keys.filter { !wanted.contains($0) }.map { WireGuardPeer(publicKey: $0, isRemoved: true) }
        settings.peers += peers.filter { found[$0.publicKey] != $0 }
        return settings == WireGuardSettings() ? nil : settings
    }

    /// The first 48 bits of all inner addresses: unique local addresses (RFC 4193), which never appear outside.
    static let prefix: [UInt8] = [0xFD, 0x73, 0x77, 0x61, 0x72, 0x6D]
    static let prefixLength = 48
    /// The subnet of all inner addresses.
    static let block = "fd73:7761:726d::/48"
}

extension IPAddress {
    /// The inner address of a node, used inside the tunnels of encrypted networks.
    init(withinTunnelsOf nodeID: String) {
        self.init(ipv6: EncryptionPlan.prefix + TunnelKey.addressBytes(of: nodeID))
    }
}
