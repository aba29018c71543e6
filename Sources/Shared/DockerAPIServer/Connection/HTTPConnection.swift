import HTTPFraming
import NIOCore

/// An HTTP connection with async reads and writes, for one reader and one writer at a time.
///
/// It provides backpressure in both directions: it reads ahead at most one buffer, and a write returns when the kernel has
/// accepted the data. A slow peer therefore cannot fill the memory.
package final class HTTPConnection: Sendable {
    package let channel: any Channel
    private let inbound: InboundQueue

    init(channel: any Channel, inbound: InboundQueue) {
        self.channel = channel
        self.inbound = inbound
    }

    /// Adds the required handler to a channel.
    package static func prepare(_ channel: any Channel) -> EventLoopFuture<HTTPConnection> {
        channel.eventLoop.makeCompletedFuture {
            let inbound = InboundQueue()
            try channel.pipeline.syncOperations.addHandler(inbound)
            return HTTPConnection(channel: channel, inbound: inbound)
        }
    }

    /// Returns the next bytes, or nil when the peer has closed its write side.
    package func read() async throws -> ByteBuffer? {
        let (bytes, wantsMore) = try await inbound.next()
        if wantsMore { channel.read() }
        return bytes
    }

    /// Puts bytes back, so that the next `read` returns them.
    package func unread(_ bytes: ByteBuffer) {
        if bytes.readableBytes > 0 { inbound.putBack(bytes) }
    }

    /// Returns when the peer has closed its write side. Received bytes may still be unread.
    package func waitForInputEnd() async { await inbound.wait(for: .inputEnd) }

    package func waitForClose() async { await inbound.wait(for: .close) }

    /// True if a request can be sent: the connection is open, and no unexpected data has arrived.
    package var isUsable: Bool { inbound.isIdle && channel.isActive }

    /// Returns when the TLS handshake has finished or the connection is closed.
    package func waitForTLS() async { await inbound.wait(for: .security) }

    package func write(_ bytes: ByteBuffer) async throws {
        guard bytes.readableBytes > 0 else { return }
        try Task.checkCancellation()
        try await withTaskCancellationHandler {
            try await channel.writeAndFlush(bytes).get()
        } onCancel: {
            // Part of the data may be sent already, so the connection cannot be used again.
            channel.close(promise: nil)
        }
    }

    /// Closes the write side only.
    package func closeWrite() async {
        do { try await channel.close(mode: .output).get() } catch { return }
    }

    package func close() {
        channel.eventLoop.execute { [channel] in
            // With this option set, NIOSSL treats the peer's close_notify as a half-close and would wait five seconds before
            // closing.
            do { try channel.syncOptions?.setOption(.allowRemoteHalfClosure, value: false) } catch {
                // The channel is closed already.
            }
            channel.close(promise: nil)
        }
    }

    /// Makes reads fail with an error after a timeout.
    package func setTimeout(_ time: TimeAmount, _ error: any Error) -> Scheduled<Void> {
        channel.eventLoop.scheduleTask(in: time) { [inbound] in inbound.fail(error) }
    }

    /// Removes and returns the received bytes, for another handler. Call it on the event loop.
    func removeReceived() -> [ByteBuffer] { inbound.removeAll() }

    /// The channel's last handler. Call it on the event loop.
    var lastHandler: InboundQueue { inbound }
}

extension HTTPConnection {
    /// Maximum size of a request head in bytes; the default of Go's HTTP server.
    package static let maxHeadSize = 1 << 20

    /// Reads a message head. Returns nil if the peer closes before it starts.
    ///
    /// - Parameter time: Timeout, starting with the first byte.
    package func readHead(within time: TimeAmount? = nil) async throws -> ByteBuffer? {
        var scanner = HeadScanner()
        var head = ByteBuffer()
        var timer: Scheduled<Void>?
        defer { timer?.cancel() }
        while var bytes = try await read() {
            if timer == nil, let time { timer = setTimeout(time, HTTPError(408, "timeout while reading the request head")) }
            let end = bytes.withUnsafeReadableBytes { scanner.scan($0) }
            var part = bytes.readSlice(length: end ?? bytes.readableBytes) ?? ByteBuffer()
            head.writeBuffer(&part)
            guard head.readableBytes <= Self.maxHeadSize else { throw HTTPError(431, "the request head is too large") }
            if end != nil {
                unread(bytes)
                head.moveReaderIndex(forwardBy: scanner.leading)
                return head
            }
        }
        guard head.readableBytes <= scanner.leading else { throw HTTPError.malformed("unexpected end") }
        return nil
    }

    /// Reads body bytes as they are on the wire; nil at the end of the body.
    ///
    /// - Throws: `ConnectionEnded` if the peer closes too early.
    package func readBody(_ framing: inout BodyFraming) async throws -> ByteBuffer? {
        guard !framing.isFinished else { return nil }
        guard var bytes = try await read() else {
            guard framing.mayEndHere else { throw ConnectionEnded() }
            framing = .none
            return nil
        }
        let count = try bytes.withUnsafeReadableBytes { bytes throws(HTTPError) in try framing.advance(over: bytes) }
        let part = bytes.readSlice(length: count)
        unread(bytes)
        return part
    }

    /// Reads body content without its framing; nil at the end of the body.
    package func readContent(_ framing: inout BodyFraming) async throws -> ByteBuffer? {
        guard !framing.isFinished else { return nil }
        guard var bytes = try await read() else {
            guard framing.mayEndHere else { throw ConnectionEnded() }
            framing = .none
            return nil
        }
        var content: [Range<Int>] = []
        let count = try bytes.withUnsafeReadableBytes { bytes throws(HTTPError) in
            try framing.advance(over: bytes) { content.append($0) }
        }
        var result = ByteBuffer()
        for range in content {
            if var slice = bytes.getSlice(at: bytes.readerIndex + range.lowerBound, length: range.count) {
                result.writeBuffer(&slice)
            }
        }
        bytes.moveReaderIndex(forwardBy: count)
        unread(bytes)
        return result
    }
}

/// The peer closed the connection in the middle of a message.
package struct ConnectionEnded: Error {
    package init() {}
}

/// The server's side of a connection.
extension HTTPConnection {
    /// Waits for the client's first bytes and completes the TLS handshake.
    ///
    /// - Returns: false if the client does not speak TLS. It has received an error.
    /// - Throws: `TLSCredentials.Unreadable`, for example.
    package func beginTLS(_ credentials: TLSCredentials, within time: TimeAmount) async throws -> Bool {
        let timer = setTimeout(time, ConnectionEnded())
        defer { timer.cancel() }
        guard let first = try await read() else { return false }
        // TLS handshake record (RFC 8446, 5.1).
        guard first.getInteger(at: first.readerIndex, as: UInt8.self) == 0x16 else {
            try await write(
                ByteBuffer(string: "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"))
            await linger()
            return false
        }
        let handshake = channel.eventLoop.scheduleTask(in: time) { [self] in close() }
        defer { handshake.cancel() }
        try await secure(with: credentials.context(), first: first)
        await waitForTLS()
        return true
    }

    /// Reads a request's body, after `100 Continue` if the client waits for it.
    ///
    /// - Returns: nil if the body is longer than `limit` bytes.
    package func readBody(of request: RequestHead, limit: Int, within time: TimeAmount) async throws -> ByteBuffer? {
        var body = ByteBuffer()
        guard !request.body.isFinished else { return body }
        let timer = setTimeout(time, HTTPError(408, "timeout while reading the request body"))
        defer { timer.cancel() }
        if request.expectsContinue { try await write(ByteBuffer(string: "HTTP/1.1 100 Continue\r\n\r\n")) }
        var framing = request.body
        while var part = try await readContent(&framing) {
            guard body.readableBytes + part.readableBytes <= limit else { return nil }
            body.writeBuffer(&part)
        }
        return body
    }

    /// Closes the write side and drains the client's data. Closing with unread data would reset the connection, and the client
    /// could lose the response.
    package func linger() async {
        await closeWrite()
        let timer = setTimeout(.milliseconds(500), ConnectionEnded())
        defer { timer.cancel() }
        while let bytes = try? await read(), bytes.readableBytes > 0 {}
    }
}
