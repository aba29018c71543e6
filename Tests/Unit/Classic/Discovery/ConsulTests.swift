import Foundation
import IPAddresses
import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization
import Testing

@testable import ClassicDiscovery

@Suite struct ConsulTests {
    /// Consul ends a session after twice its TTL.
    @Test(arguments: [(minimum: 1000, expected: 2000), (minimum: 10_000, expected: 10_000)])
    func `a lock of 4 s has the shortest session that Consul accepts`(minimum: Int, expected: Int) async throws {
        let sessions = Sessions(minimum: minimum)
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                    try channel.pipeline.syncOperations.addHandler(FakeConsul(sessions))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let address = try #require(HostPort("127.0.0.1:\(server.localAddress?.port ?? 0)"))
        let store = ConsulStore(try StoreClient([address], options: [:], group: .singletonMultiThreadedEventLoopGroup))
        #expect(try await store.acquire("leader", value: "10.0.0.1:4000", ttl: .seconds(4)))
        #expect(sessions.milliseconds.withLock { $0 } == [expected])
        try await server.close()
    }
}

/// The accepted sessions' TTLs.
private final class Sessions: Sendable {
    let minimum: Int
    let milliseconds = Mutex<[Int]>([])

    init(minimum: Int) { self.minimum = minimum }

    /// - Returns: false if the TTL is too short.
    func create(_ request: ByteBuffer) throws -> Bool {
        let fields = try JSONDecoder().decode([String: String].self, from: Data(request.readableBytesView))
        let ttl = fields["TTL"] ?? ""
        let number = Int(ttl.prefix(while: \.isNumber)) ?? 0
        let value = ttl.hasSuffix("ms") ? number : number * 1000
        guard value >= minimum else { return false }
        milliseconds.withLock { $0.append(value) }
        return true
    }
}

/// Accepts sessions from a certain TTL on, and grants every lock.
private final class FakeConsul: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let sessions: Sessions
    private var path = ""
    private var body = ByteBuffer()

    init(_ sessions: Sessions) { self.sessions = sessions }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head): path = head.uri
        case .body(var bytes): body.writeBuffer(&bytes)
        case .end:
            var (status, text) = (HTTPResponseStatus.ok, "true")
            if path == "/v1/session/create" {
                text = #"{"ID":"696665e6"}"#
                if (try? sessions.create(body)) != true {
                    (status, text) = (.internalServerError, "Invalid Session TTL '2000000000', must be between [10s=24h0m0s]")
                }
            }
            let fields: HTTPHeaders = ["Content-Length": "\(text.utf8.count)"]
            let head = HTTPResponseHead(version: .http1_1, status: status, headers: fields)
            context.write(wrapOutboundOut(.head(head)), promise: nil)
            context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: text)))), promise: nil)
            context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        }
    }
}
