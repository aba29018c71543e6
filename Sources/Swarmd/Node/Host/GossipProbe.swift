import Glibc
import IPAddresses
import NIOCore
import PortProbing
import SwarmRPC

/// Finds out whether a firewall would keep a worker out of Docker's gossip, from which Docker's nodes learn each other's tasks.
///
/// A worker joins the gossip through TCP port 7946 of any manager. After that, either TCP or UDP keeps it there. The manager's kernel
/// answers the probes, so a busy or stopped swarmd makes no difference.
struct GossipProbe {
    static let interval: Duration = .seconds(5)

    /// Returns true if one of the addresses answers, even with a refusal.
    typealias Check = @Sendable ([HostPort]) async -> Bool

    private let answersTCP: Check
    private let answersUDP: Check
    private var hasJoined = false

    init(answersTCP: @escaping Check, answersUDP: @escaping Check) {
        self.answersTCP = answersTCP
        self.answersUDP = answersUDP
    }

    init(group: any EventLoopGroup) {
        self.init { addresses in
            await TCPProbe.bestState(of: addresses, group: group) != .blocked
        } answersUDP: { addresses in
            for address in addresses where await Self.refusesDatagram(address) { return true }
            return false
        }
    }

    /// Returns true if the port is blocked at all managers, and nil if none of them can be reached anyway.
    ///
    /// - Parameter managers: their management ports.
    mutating func isBlocked(at managers: [HostPort]) async -> Bool? {
        let gossip = managers.map { HostPort(host: $0.host, port: HostPort.swarmModePort) }
        if hasJoined, await answersUDP(gossip) { return false }
        // Before and after, so that a partition that begins or ends meanwhile is not taken for a firewall.
        guard await answersTCP(managers) else { return nil }
        let isOpen = await answersTCP(gossip)
        if !isOpen, await !answersTCP(managers) { return nil }
        hasJoined = isOpen
        return !isOpen
    }

    /// Returns true if the host reports within a second that no program has the UDP port.
    private static func refusesDatagram(_ target: HostPort) async -> Bool {
        guard let address = try? SocketAddress(ipAddress: target.host, port: target.port) else { return false }
        let descriptor = socket(address.protocol.rawValue, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        guard address.withSockAddr({ connect(descriptor, $0, socklen_t($1)) }) == 0, send(descriptor, "", 0, 0) == 0 else {
            return false
        }
        try? await Task.sleep(for: .seconds(1))
        var byte: UInt8 = 0
        return recv(descriptor, &byte, 1, Int32(MSG_DONTWAIT)) < 0 && errno == ECONNREFUSED
    }
}
