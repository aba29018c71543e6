import IPAddresses
import NIOCore
import NIOPosix

/// The UDP and TCP sockets for one address.
struct NameSocket: Sendable {
    private let datagrams: any Channel
    private let streams: any Channel

    let port: Int

    /// Settings and state that all sockets share.
    struct Shared: Sendable {
        let loop: any EventLoop
        let responder: Responder
        let limits: NameServerLimits
        let connections: ClientQuota
    }

    /// Opens both sockets. The host need not have the address yet (`IP_FREEBIND`).
    ///
    /// - Parameter port: 0 chooses a free port.
    /// - Throws: `EADDRINUSE` if another program uses the port.
    static func open(_ address: IPv4Address, port: Int, _ shared: Shared) async throws -> NameSocket {
        let datagrams = try await bindDatagrams(try SocketAddress(ipAddress: "\(address)", port: port), shared).get()
        do {
            let port = datagrams.localAddress?.port ?? port
            let streams = try await bindStreams(try SocketAddress(ipAddress: "\(address)", port: port), shared).get()
            return NameSocket(datagrams: datagrams, streams: streams, port: port)
        } catch {
            try? await datagrams.close()
            throw error
        }
    }

    private init(datagrams: any Channel, streams: any Channel, port: Int) {
        self.datagrams = datagrams
        self.streams = streams
        self.port = port
    }

    /// True if both sockets are open. The kernel may close one, for example when a response has no route.
    var isOpen: Bool { datagrams.isActive && streams.isActive }

    /// Calls a closure when one of the sockets closes.
    func whenClosed(_ call: @escaping @Sendable () -> Void) {
        for channel in [datagrams, streams] { channel.closeFuture.whenComplete { _ in call() } }
    }

    func close() async {
        try? await datagrams.close()
        try? await streams.close()
    }

    /// `IP_FREEBIND`, which Glibc does not export to Swift. The value is the same on all architectures (linux/in.h).
    private static let freeBind = ChannelOptions.socket(.init(IPPROTO_IP), .init(15))

    private static func bindDatagrams(_ address: SocketAddress, _ shared: Shared) -> EventLoopFuture<any Channel> {
        let batch = 16
        return DatagramBootstrap(group: shared.loop)
            .channelOption(freeBind, value: 1)
            // All datagrams of a batch share one buffer. Queries are small.
            .channelOption(.datagramVectorReadMessageCount, value: batch)
            .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: batch * MessageSize.datagram / 2))
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(DatagramHandler(shared.responder))
                }
            }
            .bind(to: address)
    }

    private static func bindStreams(_ address: SocketAddress, _ shared: Shared) -> EventLoopFuture<any Channel> {
        ServerBootstrap(group: shared.loop)
            .serverChannelOption(freeBind, value: 1)
            // Old connections may still use the port.
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(.backlog, value: 64)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try prepare(channel, shared) }
            }
            .bind(to: address)
    }

    private struct TooManyConnections: Error {}

    private static func prepare(_ channel: any Channel, _ shared: Shared) throws {
        guard let client = channel.remoteAddress?.ipv4, shared.connections.acquire(client) else { throw TooManyConnections() }
        channel.closeFuture.whenComplete { _ in shared.connections.release(client) }
        let pipeline = channel.pipeline.syncOperations
        try pipeline.addHandler(IdleStateHandler(readTimeout: shared.limits.idleTimeout))
        try pipeline.addHandler(ByteToMessageHandler(StreamDecoder(limit: MessageSize.datagram)))
        try pipeline.addHandler(MessageToByteHandler(StreamEncoder()))
        try pipeline.addHandler(
            StreamHandler(shared.responder, client: client, limit: shared.limits.questionsPerConnection))
    }
}
