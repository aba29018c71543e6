import Glibc
import IPAddresses
import NIOCore
import SwarmModel

/// Finds the nodes that a firewall would keep Docker's encrypted networks from, because it blocks ESP.
///
/// A probe is an ESP packet with an index of its own. A rule of the other node answers it, so a busy or stopped swarmd makes no
/// difference. Only one node of each pair asks: a stateful firewall would take the probes of the other for replies.
struct ESPProbe {
    /// The security parameter index of probes.
    static let index: UInt32 = 0x7377_6172
    /// A node needs a moment for its rules, and a packet may be lost.
    private static let failuresOfBlock = 3

    /// The number of probes in a row that each node has not answered.
    private var failures: [String: Int] = [:]

    /// The IDs of the nodes.
    var blocked: Set<String> { Set(failures.filter { $0.value >= Self.failuresOfBlock }.keys) }

    /// The time until the next probes.
    var pause: Duration { failures.isEmpty ? .seconds(5) : .seconds(1) }

    /// - Parameter unanswered: the IDs of the nodes that have not answered the last probes.
    mutating func record(_ unanswered: Set<String>) {
        failures = Dictionary(uniqueKeysWithValues: unanswered.map { ($0, failures[$0, default: 0] + 1) })
    }

    /// Returns the IPv4 addresses of the nodes that this one asks, by their IDs.
    static func targets(in networks: NodeNetworks, of node: String) -> [String: IPv4Address] {
        var targets: [String: IPv4Address] = [:]
        for peer in networks.peers.values where peer.nodeID > node && networks.networks[peer.networkID]?.isEncrypted == true {
            targets[peer.nodeID] = IPv4Address(peer.underlay)
        }
        return targets
    }

    /// Returns the IDs of the nodes that do not answer within a second.
    static func ask(_ targets: [String: IPv4Address]) async -> Set<String> {
        guard !targets.isEmpty else { return [] }
        let sockets = targets.compactMapValues(send)
        try? await Task.sleep(for: .seconds(1))
        return Set(sockets.filter { !hasAnswer($0.value) }.keys)
    }

    /// Sends a probe, and returns its socket; nil if this host has no raw sockets, and so cannot tell.
    static func send(to target: IPv4Address) -> Int32? {
        guard let address = try? SocketAddress(ipAddress: "\(target)", port: 0) else { return nil }
        let descriptor = socket(AF_INET, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), Int32(IPPROTO_ESP))
        guard descriptor >= 0 else { return nil }
        // The index, a sequence number and two words of payload. If this node's own firewall refuses them, no answer comes.
        let packet: [UInt32] = [index.bigEndian, 0, 0, 0]
        if address.withSockAddr({ connect(descriptor, $0, socklen_t($1)) }) == 0 {
            _ = packet.withUnsafeBytes { Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT)) }
        }
        return descriptor
    }

    /// Closes the socket of a probe, and returns true if the other node has answered.
    static func hasAnswer(_ descriptor: Int32) -> Bool {
        defer { close(descriptor) }
        var error: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        return getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error, &length) == 0 && error == ENOPROTOOPT
    }
}
