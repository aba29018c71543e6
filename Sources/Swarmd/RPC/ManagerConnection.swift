import GRPCCore
import GRPCNIOTransportHTTP2Posix
import Glibc
import IPAddresses
import NIOCore
import NIOPosix
import NIOSSL
import SwarmSecurity

/// Connects to a manager's management port.
public enum ManagerConnection {
    public typealias Transport = HTTP2ClientTransport.WrappedChannel
    public typealias Client = GRPCClient<Transport>

    /// Opens a connection, passes it to `body`, and closes it afterwards.
    ///
    /// - Parameters:
    ///   - address: `host:port`.
    ///   - timeout: The time limit for establishing the connection.
    /// - Throws: `ManagerUnreachable` if the connection fails, and errors of `body`.
    public static func with<Result: Sendable>(
        _ address: String, tls: NIOSSLContext, verifiesName: Bool = true, timeout: Duration = .seconds(5),
        group: any EventLoopGroup, _ body: (Client) async throws -> Result
    ) async throws -> Result {
        guard let endpoint = HostPort(address) else { throw ManagerUnreachable(address: address, reason: "invalid address") }
        let transport: HTTP2ClientTransport.WrappedChannel
        do {
            transport = try await HTTP2ClientTransport.WrappedChannel.wrapping { configure in
                try await ClientBootstrap(group: group)
                    .connectTimeout(TimeAmount(timeout))
                    .connect(host: endpoint.host, port: endpoint.port) { channel in
                        channel.eventLoop.makeCompletedFuture {
                            try channel.pipeline.syncOperations.addHandler(
                                NIOSSLClientHandler(
                                    context: tls, serverHostname: verifiesName ? SwarmTLS.managerServerName : nil))
                        }.flatMap { configure(channel) }
                    }
            }
        } catch {
            throw ManagerUnreachable(address: address, reason: reason(of: error))
        }
        return try await withGRPCClient(transport: transport, handleClient: body)
    }
}

extension ManagerConnection {
    /// Returns the address from which this host reaches a manager.
    ///
    /// - Throws: `ManagerUnreachable`.
    public static func localAddress(
        towards address: String, timeout: Duration = .seconds(5), group: any EventLoopGroup
    ) async throws -> IPAddress {
        guard let endpoint = HostPort(address) else { throw ManagerUnreachable(address: address, reason: "invalid address") }
        do {
            let channel = try await ClientBootstrap(group: group).connectTimeout(TimeAmount(timeout))
                .connect(host: endpoint.host, port: endpoint.port).get()
            let local = channel.localAddress?.ipAddress.flatMap { IPAddress($0) }
            try? await channel.close()
            if let local { return local }
        } catch {
            throw ManagerUnreachable(address: address, reason: reason(of: error))
        }
        throw ManagerUnreachable(address: address, reason: "no IP address of this host leads there")
    }

    /// Returns the system's error message without NIO's list of attempts.
    private static func reason(of error: any Error) -> String {
        switch error {
        case let error as NIOConnectionError where !error.connectionErrors.isEmpty: reason(of: error.connectionErrors[0].error)
        case let error as IOError: String(cString: strerror(error.errnoCode)).lowercased()
        case ChannelError.connectTimeout: ManagerUnreachable.timeout
        default: String(describing: error)
        }
    }
}

public struct ManagerUnreachable: Error, CustomStringConvertible, Sendable {
    public var address: String
    public var reason: String
    /// True if nothing has answered at the address.
    public var isTimeout: Bool { reason == Self.timeout }
    static let timeout = "i/o timeout"

    public init(address: String, reason: String) {
        self.address = address
        self.reason = reason
    }

    public var description: String { "cannot reach the manager at \(address): \(reason)" }
}
