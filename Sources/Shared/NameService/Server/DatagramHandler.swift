import IPAddresses
import NIOCore

/// Serves DNS queries over UDP.
final class DatagramHandler: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>
    typealias OutboundOut = AddressedEnvelope<ByteBuffer>

    private let responder: Responder
    private var isReading = false

    init(_ responder: Responder) { self.responder = responder }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        isReading = true
        let envelope = unwrapInboundIn(data)
        guard let client = envelope.remoteAddress.ipv4 else { return }
        responder.respond(to: envelope.data, from: client, by: .datagram) { [self] response in
            guard let response else { return }
            context.write(wrapOutboundOut(AddressedEnvelope(remoteAddress: envelope.remoteAddress, data: response)), promise: nil)
            // Responses to a batch of queries are sent together.
            if !isReading { context.flush() }
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        isReading = false
        context.flush()
    }

    /// Ignores errors, because a failed response to one client does not concern the others.
    func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}

extension SocketAddress {
    /// Nil for other address families.
    var ipv4: IPAddresses.IPv4Address? {
        guard case .v4(let address) = self else { return nil }
        return IPAddresses.IPv4Address(UInt32(bigEndian: address.address.sin_addr.s_addr))
    }
}
