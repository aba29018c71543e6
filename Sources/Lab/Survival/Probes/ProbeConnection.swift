import Foundation
import MachineHost
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import Synchronization

/// A client's connection to a published port of one node.
struct ProbeConnection: ProbeClient {
    struct Response: Sendable, Equatable {
        let status: Int
        let location: String?
        /// True if the connection can carry another request.
        let keepsConnection: Bool
    }

    enum Failure: Error, Equatable, CustomStringConvertible {
        case refused, timedOut, closed, foreignProtocol

        var description: String {
            switch self {
            case .refused: "connection refused"
            case .timedOut: "no answer in time"
            case .closed: "connection closed"
            case .foreignProtocol: "no HTTP response"
            }
        }
    }

    private let channel: any Channel
    private let probe: Probe
    private let address: String
    private let timeout: Duration
    private let greeting: GreetingReader

    /// The certificates of a stack are for its real names, or missing in a lab.
    private static let context = Result {
        var configuration = TLSConfiguration.makeClientConfiguration()
        (configuration.certificateVerification, configuration.trustRoots) = (.none, .certificates([]))
        return try NIOSSLContext(configuration: configuration)
    }

    init(to address: String, for probe: Probe, timeout: Duration) async throws(Failure) {
        (self.probe, self.address, self.timeout) = (probe, address, timeout)
        let greeting = GreetingReader()
        self.greeting = greeting
        do {
            channel = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup).connectTimeout(TimeAmount(timeout))
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture { try Self.configure(channel, for: probe, greeting: greeting) }
                }
                .connect(to: SocketAddress(ipAddress: address, port: probe.port.number)).get()
        } catch ChannelError.connectTimeout { throw .timedOut } catch { throw .refused }
    }

    private static func configure(_ channel: any Channel, for probe: Probe, greeting: GreetingReader) throws {
        let pipeline = channel.pipeline.syncOperations
        if probe.scheme == .https {
            // TLS has no server name for an address.
            let context = try context.get()
            let named = try? NIOSSLClientHandler(context: context, serverHostname: probe.host)
            try pipeline.addHandler(named ?? NIOSSLClientHandler(context: context, serverHostname: nil))
        }
        guard probe.scheme != .tcp else { return try pipeline.addHandler(greeting) }
        try pipeline.addHandler(RequestDelay())
        try pipeline.addHTTPClientHandlers()
        try pipeline.addHandler(ResponseReader())
    }

    func close() { channel.close(promise: nil) }

    func request(keepsAlive: Bool = false, pause: Duration = .zero) async throws(Failure) -> Response {
        var headers: HTTPHeaders = [
            "Host": probe.host ?? "\(address):\(probe.port.number)", "User-Agent": "lab", "Accept": "*/*",
            "Connection": keepsAlive ? "keep-alive" : "close",
        ]
        for header in probe.headers { headers.replaceOrAdd(name: header.name, value: header.value) }
        let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: probe.path, headers: headers)
        let response = channel.eventLoop.submit {
            let pipeline = channel.pipeline.syncOperations
            try pipeline.handler(type: RequestDelay.self).pause = TimeAmount(pause)
            let response = try pipeline.handler(type: ResponseReader.self).next(on: channel.eventLoop, within: timeout + pause)
            channel.write(HTTPClientRequestPart.head(head), promise: nil)
            channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
            return response
        }.flatMap { $0 }
        do {
            return try await withTaskCancellationHandler {
                try await response.get()
            } onCancel: {
                close()
            }
        } catch {
            // A closed channel has no handlers.
            throw error as? Failure ?? .closed
        }
    }

    func checkOpen() async throws(Failure) {
        try? await Time.sleep(for: .milliseconds(100))
        guard channel.isActive || greeting.hasGreeted.load(ordering: .acquiring) else { throw .closed }
    }
}

/// Holds back the last bytes of a request.
private final class RequestDelay: ChannelOutboundHandler {
    typealias OutboundIn = IOData
    typealias OutboundOut = IOData

    var pause = TimeAmount.zero

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard pause > .zero, case .byteBuffer(var rest) = unwrapOutboundIn(data),
            let start = rest.readSlice(length: rest.readableBytes - 2)
        else { return context.write(data, promise: promise) }
        context.write(wrapOutboundOut(.byteBuffer(start)), promise: promise)
        context.eventLoop.assumeIsolated().scheduleTask(in: pause) { [rest] in
            if context.channel.isActive { context.writeAndFlush(Self.wrapOutboundOut(.byteBuffer(rest)), promise: nil) }
        }
    }
}

/// Reads responses. One that is still streaming at its time limit, or is very long, counts as complete.
private final class ResponseReader: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private var promise: EventLoopPromise<ProbeConnection.Response>?
    private var timer: Scheduled<Void>?
    private var head: HTTPResponseHead?
    private var size = 0

    private static let maxSize = 1 << 20

    func next(on loop: any EventLoop, within timeout: Duration) -> EventLoopFuture<ProbeConnection.Response> {
        let promise = loop.makePromise(of: ProbeConnection.Response.self)
        (self.promise, head, size) = (promise, nil, 0)
        timer = loop.assumeIsolated().scheduleTask(in: TimeAmount(timeout)) { self.finish(isWhole: false) }
        return promise.futureResult
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head): self.head = head
        case .body(let part):
            size += part.readableBytes
            if size > Self.maxSize { finish(isWhole: false) }
        case .end: finish(isWhole: true)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // Servers may end a response without a length by closing, also without the last message of TLS.
        if case NIOSSLError.uncleanShutdown = error { return }
        fail(
            error is HTTPParserError && head == nil && error as? HTTPParserError != .invalidEOFState ? .foreignProtocol : .closed)
        context.close(promise: nil)
    }

    func handlerRemoved(context: ChannelHandlerContext) { fail(.closed) }

    private func finish(isWhole: Bool) {
        guard let head else { return fail(.timedOut) }
        timer?.cancel()
        promise.take()?.succeed(
            .init(
                status: Int(head.status.code), location: head.headers.first(name: "Location"),
                keepsConnection: isWhole && head.isKeepAlive))
    }

    private func fail(_ failure: ProbeConnection.Failure) {
        timer?.cancel()
        promise.take()?.fail(failure)
    }
}

/// Notices the first bytes of a server that speaks first.
private final class GreetingReader: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    let hasGreeted = Atomic(false)

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { hasGreeted.store(true, ordering: .releasing) }
}
