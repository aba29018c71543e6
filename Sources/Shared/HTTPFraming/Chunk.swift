import NIOCore

extension ByteBuffer {
    /// These bytes as one chunk of a body (RFC 9112, 7.1).
    package var chunk: ByteBuffer {
        var chunk = ByteBuffer(string: String(readableBytes, radix: 16) + "\r\n")
        chunk.writeImmutableBuffer(self)
        chunk.writeString("\r\n")
        return chunk
    }
}
