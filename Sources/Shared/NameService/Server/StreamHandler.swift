import IPAddresses
import NIOCore

/// Serves DNS queries over TCP. A client may pipeline queries; responses can arrive in any order (RFC 7766).
final class StreamHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let responder: Responder
    private let client: IPv4Address
    /// Maximum number of unanswered queries.
    private let limit: Int
    private var waiting = 0
    private var isAtEnd = false

    init(_ responder: Responder, client: IPv4Address, limit: Int) {
        self.responder = responder
        self.client = client
        self.limit = limit
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        // Also close if the client does not read, to save memory.
        guard waiting < limit, context.channel.isWritable else { return context.close(promise: nil) }
        waiting += 1
        responder.respond(to: unwrapInboundIn(data), from: client, by: .stream) { [self] response in
            waiting -= 1
            guard let response else { return context.close(promise: nil) }
            context.writeAndFlush(wrapOutboundOut(response), promise: nil)
            closeIfDone(context)
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        switch event {
        case is IdleStateHandler.IdleStateEvent: context.close(promise: nil)
        case ChannelEvent.inputClosed:
            isAtEnd = true
            closeIfDone(context)
        default: context.fireUserInboundEventTriggered(event)
        }
    }

    private func closeIfDone(_ context: ChannelHandlerContext) {
        if isAtEnd, waiting == 0 { context.close(promise: nil) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
