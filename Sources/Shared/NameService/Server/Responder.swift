import IPAddresses
import NIOCore
import Synchronization

/// Creates the responses to DNS queries.
final class Responder: Sendable {
    private let source: Mutex<any NameSource>
    private let forwarder: Forwarder

    init(source: any NameSource, forwarder: Forwarder) {
        self.source = Mutex(source)
        self.forwarder = forwarder
    }

    func use(_ source: any NameSource) { self.source.withLock { $0 = source } }

    /// Answers a message. Call it on the event loop.
    ///
    /// - Parameter reply: Called once on the event loop, with nil if there is no response.
    func respond(
        to bytes: ByteBuffer, from client: IPv4Address, by transport: Transport, _ reply: @escaping (ByteBuffer?) -> Void
    ) {
        var reader = MessageReader(bytes)
        // Never respond to a response, or two servers could loop forever.
        guard let header = try? reader.header(), !header.flags.isResponse else { return reply(nil) }
        let bare = Message(id: header.id, flags: header.flags)
        guard header.flags.operation == 0 else { return reply(bare.reply(.notImplemented).encode()) }
        reader = MessageReader(bytes)
        guard let query = try? Message.read(&reader), query.questions.count == 1, let question = query.questions.first else {
            return reply(bare.reply(.formatError).encode())
        }
        let limit = transport == .stream ? MessageSize.stream : MessageSize.limit(query.extensions)
        var response = query.reply(.noError)
        if let extensions = query.extensions, extensions.version > 0 {
            // BADVERS (16).
            response.extensions?.upperCode = 1
            return reply(response.encode(limit: limit))
        }
        switch source.withLock({ $0 }).answer(question, from: client) {
        case .records(let records):
            response.answers = records
            response.flags.isAuthoritative = true
        case .noSuchName:
            response.flags.set(.nameError)
            response.flags.isAuthoritative = true
        case .refused: response.flags.set(.refused)
        case .forward(let servers):
            let failure = query.reply(.serverFailure)
            let forwarded = Forwarder.Query(
                bytes: bytes, payloadOffset: reader.payloadOffset, question: question, client: client, transport: transport)
            let id = header.id
            return forwarder.forward(forwarded, to: servers) { received in
                reply(Self.adapted(received, id: id, limit: limit) ?? failure.encode(limit: limit))
            }
        }
        reply(response.encode(limit: limit))
    }

    /// Prepares another server's response for the client. A response that is too large is truncated, so that the client retries
    /// over TCP.
    private static func adapted(_ response: ByteBuffer?, id: UInt16, limit: Int) -> ByteBuffer? {
        guard var response else { return nil }
        if response.readableBytes > limit {
            var reader = MessageReader(response)
            guard let header = try? reader.header(), header.questions == 1, let question = try? reader.question() else {
                return nil
            }
            var short = Message(id: id, flags: header.flags, questions: [question])
            short.flags.isTruncated = true
            return short.encode(limit: limit)
        }
        response.setInteger(id, at: response.readerIndex)
        return response
    }
}
