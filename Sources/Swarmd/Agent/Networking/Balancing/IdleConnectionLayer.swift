import FoundationEssentials
import Glibc
import IPAddresses
import Logging
import NIOPosix
import Netlink
import SwarmModel

/// Forgets idle TCP connections to virtual addresses and published ports, as Docker's load balancer does.
///
/// Connection tracking keeps them for days. A timeout in the rules would need a kernel option that some hosts of light machines lack.
actor IdleConnectionLayer: NetworkLayer {
    /// The longest timeout of TCP connections that are opening, closing or waiting for an acknowledgement.
    private static let transientTimeout: Duration = .seconds(300)
    private static let shortestPause: Duration = .seconds(10)

    private let flows: ConntrackConnection
    /// The time without a packet after which IPVS forgets a connection.
    private let limit: Duration = .seconds(900)
    private let establishedTimeout: @Sendable () throws -> Duration
    private let logger: Logger
    private var networks = NodeNetworks()

    /// - Parameter establishedTimeout: returns the timeout that a connection in `flows` has after each packet.
    init(
        flows: ConntrackConnection,
        establishedTimeout: @escaping @Sendable () throws -> Duration = IdleConnectionLayer.kernelTimeout, logger: Logger
    ) {
        self.flows = flows
        self.establishedTimeout = establishedTimeout
        self.logger = logger
    }

    func apply(_ networks: NodeNetworks) { self.networks = networks }

    func removeAll() { networks = NodeNetworks() }

    func run() async {
        // Connections outlast a restart of swarmd.
        var pause = Duration.seconds(60)
        while (try? await Task.sleep(for: max(pause, Self.shortestPause))) != nil {
            do {
                pause = try await sweep()
            } catch {
                logger.warning("cannot look for idle connections", metadata: ["error": "\(error)"])
                pause = limit
            }
        }
    }

    /// Handles the connections that have reached the limit, and returns the time until the next one can.
    func sweep() async throws -> Duration {
        guard !networks.services.isEmpty else { return limit }
        let (networks, timeout) = (networks, try establishedTimeout())
        return try await NIOThreadPool.singleton.runIfActive { [flows, limit] in
            let connections = try Self.established(in: flows, toServicesOf: networks)
            let expired = connections.filter { timeout - $0.timeout >= limit }
            for connection in expired { try flows.forget(connection) }
            return connections.map { limit - (timeout - $0.timeout) }.filter { $0 > .zero }.reduce(limit, min)
        }
    }

    private static func established(
        in flows: ConntrackConnection, toServicesOf networks: NodeNetworks
    ) throws -> [ConntrackEntry] {
        let virtualIPs = Set(
            networks.services.values.compactMap(\.virtualIP).compactMap(IPv4Address.init(cidr:)).map { IPAddress($0) })
        let ports = Set(PublishedPort.all(of: networks).filter { $0.transport == .tcp }.map(\.number))
        return try flows.connections(transport: UInt8(IPPROTO_TCP)).filter {
            $0.isTranslated && $0.timeout > transientTimeout
                && (virtualIPs.contains($0.original.destination) || ports.contains($0.original.destinationPort))
        }
    }

    /// Returns the timeout of established connections in the network namespace of the current thread.
    static func kernelTimeout() throws -> Duration {
        let text = try String(contentsOfFile: "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established", encoding: .utf8)
        return .seconds(Int(text.prefix(while: \.isNumber)) ?? 0)
    }
}
