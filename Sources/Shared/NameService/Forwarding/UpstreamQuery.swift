import NIOCore
import NIOPosix

/// A query on its way to other servers. The servers are tried in turn, and the first valid response wins.
///
/// Each attempt uses a new connected socket, hence a random port and ID, so that forged responses are hard to make (RFC 5452). A
/// slow server can still respond while the next one is tried.
final class UpstreamQuery {
    private let query: Forwarder.Query
    private var servers: ArraySlice<SocketAddress>
    private let loop: any EventLoop
    private let limits: NameServerLimits
    /// Nil once it was called.
    private var finish: ((ByteBuffer?) -> Void)?
    private var channels: [ObjectIdentifier: any Channel] = [:]
    /// Number of attempts that may still get a response.
    private var pending = 0
    private var end: Scheduled<Void>?
    private var next: Scheduled<Void>?
    /// An error response, used if no server succeeds.
    private var failure: ByteBuffer?

    init(
        _ query: Forwarder.Query, to servers: [SocketAddress], on loop: any EventLoop, limits: NameServerLimits,
        _ finish: @escaping (ByteBuffer?) -> Void
    ) {
        self.query = query
        self.servers = servers[...]
        self.loop = loop
        self.limits = limits
        self.finish = finish
    }

    func start() {
        end = loop.assumeIsolated().scheduleTask(in: limits.forwardTimeout) { self.finish(with: self.failure) }
        tryNext()
    }

    private func tryNext() {
        next?.cancel()
        guard finish != nil else { return }
        guard let server = servers.popFirst() else {
            if pending == 0 { finish(with: failure) }
            return
        }
        if !servers.isEmpty { next = loop.assumeIsolated().scheduleTask(in: limits.attemptTimeout) { self.tryNext() } }
        pending += 1
        connect(to: server).assumeIsolated().whenComplete { result in
            switch result {
            case .success(let channel): self.send(on: channel)
            case .failure: self.attemptFailed()
            }
        }
    }

    private func connect(to server: SocketAddress) -> EventLoopFuture<any Channel> {
        switch query.transport {
        case .datagram:
            DatagramBootstrap(group: loop)
                .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: MessageSize.datagram))
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(DatagramUnwrapper())
                    }
                }
                .connect(to: server)
        case .stream:
            ClientBootstrap(group: loop)
                .connectTimeout(limits.forwardTimeout)
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        let pipeline = channel.pipeline.syncOperations
                        try pipeline.addHandler(ByteToMessageHandler(StreamDecoder()))
                        try pipeline.addHandler(MessageToByteHandler(StreamEncoder()))
                    }
                }
                .connect(to: server)
        }
    }

    private func send(on channel: any Channel) {
        guard finish != nil else { return channel.close(promise: nil) }
        let id = UInt16.random(in: 0 ... .max)
        var bytes = query.bytes
        bytes.setInteger(id, at: 0)
        let key = ObjectIdentifier(channel)
        let handler = UpstreamHandler { received in
            guard let received else {
                if self.channels.removeValue(forKey: key) != nil { self.attemptFailed() }
                return true
            }
            return self.accept(received, id: id)
        }
        do {
            try channel.pipeline.syncOperations.addHandler(handler)
        } catch {
            channel.close(promise: nil)
            return attemptFailed()
        }
        channels[key] = channel
        channel.writeAndFlush(bytes, promise: nil)
    }

    /// Handles a message from a server.
    ///
    /// - Returns: False if it does not answer the query, so that a valid response may still follow.
    private func accept(_ received: ByteBuffer, id: UInt16) -> Bool {
        var reader = MessageReader(received)
        guard let header = try? reader.header(), header.id == id, header.flags.isResponse, header.flags.operation == 0 else {
            return false
        }
        switch header.flags.code {
        case .noError, .nameError:
            guard isAnswered(&reader, header) else { return false }
            finish(with: received)
        default:
            // Error responses may omit the question. Then only the ID protects against forgery, so they do not count as a result.
            if isAnswered(&reader, header) { failure = received }
        }
        return true
    }

    private func isAnswered(_ reader: inout MessageReader, _ header: MessageReader.Header) -> Bool {
        header.questions == 1 && (try? reader.question()) == query.question
    }

    private func attemptFailed() {
        pending -= 1
        tryNext()
    }

    private func finish(with response: ByteBuffer?) {
        guard let finish else { return }
        self.finish = nil
        end?.cancel()
        next?.cancel()
        for channel in channels.values { channel.close(promise: nil) }
        channels = [:]
        finish(response)
    }
}
