import NIOCore
import NIOPosix

/// Passes connections from a port of localhost to a port of a machine.
public struct PortRelay: Sendable {
    private typealias Connection = NIOAsyncChannel<ByteBuffer, ByteBuffer>

    /// The port of localhost.
    public let port: Int
    private let listener: NIOAsyncChannel<Connection, Never>
    private let target: Int

    /// The port of localhost for a published one. Only root can listen on the first ports.
    public static func preferredPort(for published: Int) -> Int { published < 1024 ? published + 8000 : published }

    /// Listens on the preferred port, or on any other if that is taken.
    public init(to target: Int) async throws {
        func listen(on port: Int) async throws -> NIOAsyncChannel<Connection, Never> {
            try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).serverChannelOption(
                .socketOption(.so_reuseaddr), value: 1
            )
            .bind(host: "127.0.0.1", port: port, childChannelInitializer: Self.wrap)
        }
        do { listener = try await listen(on: Self.preferredPort(for: target)) } catch { listener = try await listen(on: 0) }
        (port, self.target) = (listener.channel.localAddress?.port ?? 0, target)
    }

    /// Relays until the task is cancelled.
    ///
    /// - Parameter address: returns the machine for a new connection.
    public func run(to address: @escaping @Sendable () -> String) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            try await listener.executeThenClose { clients in
                for try await client in clients { group.addTask { try? await relay(client, to: address()) } }
            }
        }
    }

    private func relay(_ client: Connection, to address: String) async throws {
        try await client.executeThenClose { requests, toClient in
            let server = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
                .connect(host: address, port: target, channelInitializer: Self.wrap)
            try await server.executeThenClose { responses, toServer in
                try await withThrowingDiscardingTaskGroup { group in
                    for (source, sink) in [(requests, toServer), (responses, toClient)] {
                        group.addTask {
                            for try await bytes in source { try await sink.write(bytes) }
                            sink.finish()
                        }
                    }
                }
            }
        }
    }

    /// Each direction ends by itself, because some clients finish their request before they read the response.
    @Sendable private static func wrap(_ channel: any Channel) -> EventLoopFuture<Connection> {
        channel.setOption(.allowRemoteHalfClosure, value: true).flatMapThrowing {
            try Connection(wrappingChannelSynchronously: channel, configuration: .init(isOutboundHalfClosureEnabled: true))
        }
    }
}
