import NIOCore
import NIOHTTP1

/// The response to one request, read as a stream.
public struct ResponseStream {
    private var parts: NIOAsyncChannelInboundStream<HTTPClientResponsePart>.AsyncIterator
    private var isOver = false

    init(_ parts: NIOAsyncChannelInboundStream<HTTPClientResponsePart>.AsyncIterator) { self.parts = parts }

    /// Begins the next response.
    mutating func head() async throws -> HTTPResponseHead {
        isOver = false
        while let part = try await parts.next() {
            // Skip informational responses, such as 100.
            if case .head(let head) = part, head.status.code >= 200 { return head }
        }
        throw EngineUnreachable("the connection was closed")
    }

    /// Returns the next part of the body, or nil at its end.
    ///
    /// - Throws: `EngineUnreachable` if the connection closes before the end.
    public mutating func next() async throws -> ByteBuffer? {
        while !isOver {
            switch try await parts.next() {
            case .body(let bytes): return bytes
            case .end: isOver = true
            case .head: continue
            case nil: throw EngineUnreachable("incomplete response")
            }
        }
        return nil
    }

    /// Returns the whole body.
    mutating func collect(upTo limit: Int) async throws -> ByteBuffer {
        var whole = ByteBuffer()
        while var part = try await next() {
            guard whole.readableBytes + part.readableBytes <= limit else {
                throw EngineUnreachable("the response is longer than \(limit) bytes")
            }
            if whole.readableBytes == 0 { whole = part } else { whole.writeBuffer(&part) }
        }
        return whole
    }
}
