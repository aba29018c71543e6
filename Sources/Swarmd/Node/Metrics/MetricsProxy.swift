import Glibc
import HTTPFraming
import IPAddresses
import Logging
import NFTables
import NIOCore
import NIOPosix
import Netlink
import SwarmAgent

/// Answers at the engine's `metrics-addr`, with the engine's metrics and those of the swarm, of which the engine knows nothing.
public struct MetricsProxy: Sendable {
    private typealias Connection = NIOAsyncChannel<ByteBuffer, ByteBuffer>
    private typealias Listener = NIOAsyncChannel<Connection, Never>

    private let node: ClusterNode
    private let group: any EventLoopGroup
    private let logger: Logger

    /// Anybody may connect, so requests are bounded in number, size and time.
    private static let maxClients = 16
    private static let maxRequest = 16 << 10
    private static let maxResponse = 16 << 20
    private static let timeout = TimeAmount.seconds(10)

    public init(for node: ClusterNode, group: any EventLoopGroup, logger: Logger) {
        self.node = node
        self.group = group
        self.logger = logger
    }

    /// Serves until the task is cancelled. Follows each restart of the engine, which may have changed the address.
    public func run() async {
        while !Task.isCancelled {
            let engine = EngineOptions.process
            await withDiscardingTaskGroup { tasks in
                if engine != nil, let address = EngineOptions.ofThisHost().metricsAddress {
                    tasks.addTask { await serve(address) }
                }
                while engine == EngineOptions.process, (try? await Task.sleep(for: .seconds(2))) != nil {}
                tasks.cancelAll()
            }
        }
    }

    private func serve(_ text: String) async {
        guard let address = MetricsAddress(text) else {
            return logger.warning(
                "the engine's metrics do not describe the swarm: give metrics-addr an IPv4 address",
                metadata: ["address": "\(text)"])
        }
        do {
            let ipv4 = try await listen(on: "127.0.0.1", transparent: (IPPROTO_IP, IP_TRANSPARENT))
            // A kernel may have no IPv6.
            let ipv6 = try? await listen(on: "::1", transparent: (IPPROTO_IPV6, IPV6_TRANSPARENT))
            let ports = (ipv4: ipv4.channel.localAddress?.port ?? 0, ipv6: ipv6?.channel.localAddress?.port)
            try await withThrowingDiscardingTaskGroup { tasks in
                for listener in [ipv4, ipv6].compactMap(\.self) { tasks.addTask { try await accept(listener, for: address) } }
                try await redirect(address, to: ports)
            }
        } catch is CancellationError {
            try? await Task { try await NFTCommand().apply(MetricsAddress.removal) }.value
        } catch {
            logger.warning("the engine's metrics do not describe the swarm", metadata: ["error": "\(error)"])
        }
    }

    /// Keeps the rules in force until the task is cancelled. The node gets new addresses, and a firewall that restarts removes all rules.
    private func redirect(_ address: MetricsAddress, to ports: (ipv4: Int, ipv6: Int?)) async throws {
        let routes = try RouteConnection()
        var applied: String?
        for second in 0... {
            let local = try (routes.addresses() + routes.addresses(ipv6: true)).map(\.prefix.address)
            let rules = address.rules(toPort: ports.ipv4, ipv6: ports.ipv6, local: local)
            if rules != applied || second.isMultiple(of: 30) { try await NFTCommand().apply(rules) }
            applied = rules
            try await Task.sleep(for: .seconds(1))
        }
    }

    private func listen(on host: String, transparent option: (level: Int, name: Int32)) async throws -> Listener {
        try await ServerBootstrap(group: group)
            // Accepted connections have the engine's port. Without this option, they keep an engine that restarts from binding it.
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(
                ChannelOptions.Types.SocketOption(
                    level: .init(rawValue: Int32(option.level)), name: .init(rawValue: option.name)), value: 1
            )
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .bind(to: SocketAddress(ipAddress: host, port: 0), childChannelInitializer: Self.connection)
    }

    private static func connection(_ channel: any Channel) -> EventLoopFuture<Connection> {
        channel.eventLoop.makeCompletedFuture { try Connection(wrappingChannelSynchronously: channel) }
    }

    private func accept(_ listener: Listener, for address: MetricsAddress) async throws {
        try await listener.executeThenClose { clients in
            try await withThrowingTaskGroup(of: Void.self) { tasks in
                var count = 0
                for try await client in clients {
                    count += 1
                    // A client that leaves, or an engine that has stopped, concerns no other client.
                    tasks.addTask { try? await answer(client, for: address) }
                    if count >= Self.maxClients { try await tasks.next() }
                }
            }
        }
    }

    private func answer(_ client: Connection, for address: MetricsAddress) async throws {
        let timeout = client.channel.eventLoop.scheduleTask(in: Self.timeout) { client.channel.close(promise: nil) }
        defer { timeout.cancel() }
        try await client.executeThenClose { inbound, outbound in
            var parts = inbound.makeAsyncIterator()
            var request: [UInt8] = []
            while HeadScanner.endOfHead(in: request) == nil {
                guard request.count < Self.maxRequest, let part = try await parts.next() else { return }
                request += part.readableBytesView
            }
            let head = try RequestHead(request.prefix(HeadScanner.endOfHead(in: request) ?? 0))
            // Without headers and in HTTP/1.0, the engine answers with plain text and closes the connection.
            let response = try await ask(address, "\(head.method) \(head.target) HTTP/1.0\r\n\r\n")
            try await outbound.write(ByteBuffer(bytes: head.method == "GET" ? await completed(response) : response))
            // Closing would discard what is not sent yet.
            while try await parts.next() != nil {}
        }
    }

    private func ask(_ engine: MetricsAddress, _ request: String) async throws -> [UInt8] {
        let connection = try await ClientBootstrap(group: group)
            .bind(to: SocketAddress(ipAddress: MetricsAddress.exemptClient, port: 0))
            .connect(host: engine.host?.description ?? "127.0.0.1", port: Int(engine.port), channelInitializer: Self.connection)
        let timeout = connection.channel.eventLoop.scheduleTask(in: Self.timeout) { connection.channel.close(promise: nil) }
        defer { timeout.cancel() }
        return try await connection.executeThenClose { inbound, outbound in
            try await outbound.write(ByteBuffer(string: request))
            var response: [UInt8] = []
            for try await part in inbound where response.count < Self.maxResponse { response += part.readableBytesView }
            return response
        }
    }

    /// Returns a response of the engine with the swarm's metrics in it.
    private func completed(_ response: [UInt8]) async -> [UInt8] {
        guard let start = HeadScanner.endOfHead(in: response),
            (try? ResponseHead(response[..<start], answering: "GET"))?.status == 200
        else { return response }
        let own = String(decoding: response[start...], as: UTF8.self)
        let body = await node.metrics()?.replacing(in: own) ?? own
        let fields = "Content-Type: text/plain; version=0.0.4; charset=utf-8\r\nContent-Length: \(body.utf8.count)"
        return Array("HTTP/1.0 200 OK\r\n\(fields)\r\n\r\n\(body)".utf8)
    }
}
