import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import NIOWebSocket

/// Serves the files of the page, and a WebSocket for everything else.
struct PageServer: Sendable {
    typealias Socket = NIOAsyncChannel<WebSocketFrame, WebSocketFrame>

    let files: PageFiles
    /// The names under which browsers may reach the server, as in the header `Host`. Any other is an attempt at DNS rebinding.
    let isOwnName: @Sendable (String) -> Bool
    let tls: NIOSSLContext?
    /// Accepts the origin of a page that another server has sent.
    var isAllowedOrigin: @Sendable (String) -> Bool = { _ in false }
    /// The most connections from one address. A whole class may share it.
    var connectionsPerAddress = Int.max
    /// Serves one browser until it leaves.
    let serve: @Sendable (Socket) async throws -> Void

    private typealias HTTP = NIOAsyncChannel<HTTPServerRequestPart, HTTPServerResponsePart>
    private enum Connection {
        /// `isOwn` is false if a page of another origin has opened it.
        case socket(Socket, isOwn: Bool)
        case request(HTTP)
    }

    /// A pasted text is one message.
    private static let maxMessageSize = 1 << 20
    /// The time for TLS, the request, and the first message.
    static let handshakeTimeout = TimeAmount.seconds(20)

    /// Listens until the task is cancelled.
    ///
    /// - Parameter port: 0 for any.
    func run(host: String, port: Int, ready: @Sendable (Int) async throws -> Void) async throws {
        let connectionLimit = ConnectionLimit(limit: connectionsPerAddress)
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1).childChannelOption(
                .socketOption(.so_keepalive), value: 1
            )
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .bind(host: host, port: port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    try connectionLimit.add(channel)
                    let connection = try configure(channel)
                    let timer = channel.eventLoop.scheduleTask(in: Self.handshakeTimeout) { channel.close(promise: nil) }
                    connection.whenComplete { _ in timer.cancel() }
                    return connection
                }
            }
        try await ready(server.channel.localAddress?.port ?? port)
        try await withThrowingDiscardingTaskGroup { group in
            try await server.executeThenClose { connections in
                for try await connection in connections {
                    group.addTask {
                        // One browser's failure is no other's.
                        try? await handle(connection)
                    }
                }
            }
        }
    }

    private func configure(_ channel: any Channel) throws -> EventLoopFuture<Connection> {
        if let tls { try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: tls)) }
        let upgrader = NIOTypedWebSocketServerUpgrader<Connection>(
            maxFrameSize: Self.maxMessageSize,
            shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture([:]) },
            upgradePipelineHandler: { channel, head in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(
                        NIOWebSocketFrameAggregator(
                            minNonFinalFragmentSize: 0, maxAccumulatedFrameCount: 1024,
                            maxAccumulatedFrameSize: Self.maxMessageSize))
                    return .socket(try Socket(wrappingChannelSynchronously: channel), isOwn: isAllowed(head) && isOwnPage(head))
                }
            })
        let configuration = NIOTypedHTTPServerUpgradeConfiguration<Connection>(
            upgraders: [upgrader],
            notUpgradingCompletionHandler: { channel in
                channel.eventLoop.makeCompletedFuture { .request(try HTTP(wrappingChannelSynchronously: channel)) }
            })
        return try channel.pipeline.syncOperations.configureUpgradableHTTPServerPipeline(
            configuration: .init(upgradeConfiguration: configuration))
    }

    private func handle(_ connection: EventLoopFuture<Connection>) async throws {
        switch try await connection.get() {
        case .socket(let socket, isOwn: true): try await serve(socket)
        case .socket(let socket, isOwn: false):
            try await socket.executeThenClose { _, outbound in try await Self.refuse(outbound) }
        case .request(let channel):
            try await channel.executeThenClose { inbound, outbound in
                for try await case .head(let head) in inbound {
                    let (response, body) =
                        isAllowed(head)
                        ? files.response(to: head)
                        : PageFiles.text("This page has another address: \"lab open\" prints it.\n", .misdirectedRequest)
                    try await outbound.write(contentsOf: [.head(response), .body(.byteBuffer(body)), .end(nil)])
                    return
                }
            }
        }
    }

    static func context(certificate: URL, key: URL) throws -> NIOSSLContext {
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: try NIOSSLCertificate.fromPEMFile(certificate.path).map { .certificate($0) },
            privateKey: .privateKey(try .init(file: key.path, format: .pem)))
        configuration.minimumTLSVersion = .tlsv12
        return try NIOSSLContext(configuration: configuration)
    }

    /// Codes of closed connections, by which pages know that their address is wrong, or that they need a key.
    static let refused = 4403
    static let unknownKey = 4401

    /// Ends a connection for good.
    static func refuse(_ outbound: NIOAsyncChannelOutboundWriter<WebSocketFrame>, code number: Int = refused) async throws {
        var code = ByteBuffer()
        code.write(webSocketErrorCode: WebSocketErrorCode(codeNumber: number))
        try await outbound.write(WebSocketFrame(fin: true, opcode: .connectionClose, data: code))
    }

    /// With DNS rebinding, a foreign page sends its own name.
    private func isAllowed(_ head: HTTPRequestHead) -> Bool {
        let names = head.headers["Host"]
        return names.count == 1 && isOwnName(names[0])
    }

    /// Browsers connect to sockets for every page, and say for which.
    private func isOwnPage(_ head: HTTPRequestHead) -> Bool {
        guard let origin = head.headers.first(name: "Origin"), let host = head.headers.first(name: "Host") else { return false }
        return origin == (tls == nil ? "http" : "https") + "://" + host || isAllowedOrigin(origin)
    }
}
