import Checkout
import Foundation
import IPAddresses
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import ClassicDiscovery

@Suite struct ZooKeeperTests {
    /// ZooKeeper is not installed where tests run, so the server repeats a recorded conversation.
    @Test func `engines are registered, renewed and listed`() async throws {
        let server = try await RecordedServer("zookeeper.txt")
        let address = try #require(HostPort("127.0.0.1:\(server.port)"))
        let store = ZooKeeperStore([address], group: .singletonMultiThreadedEventLoopGroup)
        let folder = "test/docker/swarm/nodes"
        for _ in 1...2 {
            let renewal = try await store.publish("10.0.0.1:2375", at: "\(folder)/10.0.0.1:2375", ttl: .seconds(6))
            #expect(renewal == .seconds(2))
        }
        #expect(try await store.values(under: folder) == ["10.0.0.1:2375"])
        #expect(server.remaining == 0)
        try await server.channel.close()
    }
}

/// A server on loopback that expects recorded requests and sends the recorded responses.
private struct RecordedServer {
    private final class Conversation: Sendable {
        let exchanges: Mutex<[(request: [UInt8], response: [UInt8])]>

        init(_ file: String) throws {
            let folder = Checkout.file("Tests/Unit/Classic/Discovery/Recorded")
            let lines = try String(contentsOf: folder.appending(path: file), encoding: .utf8).split(separator: "\n")
            exchanges = Mutex(
                lines.filter { !$0.hasPrefix("#") }.map { line in
                    let parts = line.split(separator: " ").map { text in
                        stride(from: 0, to: text.count, by: 2).compactMap { UInt8(text.dropFirst($0).prefix(2), radix: 16) }
                    }
                    return (parts[0], parts[1])
                })
        }

        /// - Returns: the response, or nil if the rest of the request must follow.
        func respond(to request: ByteBuffer) -> ByteBuffer? {
            exchanges.withLock { exchanges in
                guard let next = exchanges.first, request.readableBytes >= next.request.count else { return nil }
                #expect(Array(request.readableBytesView) == next.request)
                return ByteBuffer(bytes: exchanges.removeFirst().response)
            }
        }
    }

    private final class Handler: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private let conversation: Conversation
        private var received = ByteBuffer()

        init(_ conversation: Conversation) { self.conversation = conversation }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            var bytes = unwrapInboundIn(data)
            received.writeBuffer(&bytes)
            guard let response = conversation.respond(to: received) else { return }
            received.clear()
            context.channel.writeAndFlush(response, promise: nil)
        }
    }

    private let conversation: Conversation
    let channel: any Channel

    init(_ file: String) async throws {
        let conversation = try Conversation(file)
        self.conversation = conversation
        channel = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(Handler(conversation)) }
            }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    var port: Int { channel.localAddress?.port ?? 0 }

    /// Number of requests that the client has not sent yet.
    var remaining: Int { conversation.exchanges.withLock(\.count) }
}
