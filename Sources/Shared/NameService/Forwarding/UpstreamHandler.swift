import NIOCore

/// Receives the responses of one server.
final class UpstreamHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let receive: (ByteBuffer?) -> Bool

    /// - Parameter receive: Called with each message, and with nil when the connection closes. Returns true to close the
    ///   connection.
    init(_ receive: @escaping (ByteBuffer?) -> Bool) { self.receive = receive }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if receive(unwrapInboundIn(data)) { context.close(promise: nil) }
    }

    func channelInactive(context: ChannelHandlerContext) { _ = receive(nil) }

    /// This includes ICMP errors, such as a closed port.
    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}

/// Unwraps the datagrams of a connected socket.
final class DatagramUnwrapper: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>
    typealias InboundOut = ByteBuffer

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        context.fireChannelRead(wrapInboundOut(unwrapInboundIn(data).data))
    }
}
