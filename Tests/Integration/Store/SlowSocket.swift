import NIOCore
import NIOPosix

/// A relay to a Unix socket that delays every answer, as an overloaded host does.
enum SlowSocket {
    /// Runs `body` while connections to `path` lead to `target`.
    static func with(at path: String, to target: String, delay: Duration, _ body: () async throws -> Void) async throws {
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).childChannelInitializer { client in
            ClientBootstrap(group: client.eventLoop)
                .channelInitializer { $0.pipeline.addHandler(Relay(to: client, delay: delay)) }
                .connect(unixDomainSocketPath: target)
                .flatMap { client.pipeline.addHandler(Relay(to: $0, delay: .zero)) }
        }.bind(unixDomainSocketPath: path).get()
        defer { listener.close(promise: nil) }
        try await body()
    }

    private final class Relay: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer

        private let peer: any Channel
        private let delay: Duration

        init(to peer: any Channel, delay: Duration) {
            self.peer = peer
            self.delay = delay
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let bytes = unwrapInboundIn(data)
            context.eventLoop.scheduleTask(in: TimeAmount(delay)) { [peer] in peer.writeAndFlush(bytes, promise: nil) }
        }

        func channelInactive(context: ChannelHandlerContext) { peer.close(promise: nil) }
    }
}
