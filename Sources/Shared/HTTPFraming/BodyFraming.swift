/// Finds the end of a message body without changing its bytes (RFC 9112, 6 and 7).
package struct BodyFraming: Equatable {
    private enum State: Equatable {
        case finished
        case counted(UInt64)
        case untilEnd
        // In a chunked body:
        case size(UInt64, digits: Int)
        case chunkExtension
        case sizeFeed
        case data(UInt64)
        case dataReturn
        case dataFeed
        case trailerStart
        case trailer
        case lastFeed
    }

    private var state: State
    /// Length of the current size line, or of all trailers.
    private var lineLength = 0

    private init(_ state: State) { self.state = state }

    package static let none = BodyFraming(.finished)
    package static let chunked = BodyFraming(.size(0, digits: 0))
    /// The body ends when the sender closes.
    package static let untilEnd = BodyFraming(.untilEnd)
    package static func counted(_ length: UInt64) -> BodyFraming { length == 0 ? .none : BodyFraming(.counted(length)) }

    /// Limits of Go's HTTP reader, in bytes.
    package static let maxSizeLine = 4096
    package static let maxTrailers = 65536

    package var isFinished: Bool { state == .finished }

    /// True if the body is complete when the connection ends here.
    package var mayEndHere: Bool { state == .finished || state == .untilEnd }

    /// Consumes bytes.
    ///
    /// - Parameter payload: Called with each range of content, without framing.
    /// - Returns: Number of bytes that belong to this body.
    package mutating func advance(over bytes: UnsafeRawBufferPointer, payload: (Range<Int>) -> Void = { _ in }) throws(HTTPError)
        -> Int
    {
        var index = 0
        while index < bytes.count {
            switch state {
            case .finished: return index
            case .untilEnd:
                payload(index..<bytes.count)
                return bytes.count
            case .counted(let left), .data(let left):
                let count = Int(min(left, UInt64(bytes.count - index)))
                payload(index..<index + count)
                index += count
                let rest = left - UInt64(count)
                if case .counted = state {
                    state = rest == 0 ? .finished : .counted(rest)
                } else {
                    state = rest == 0 ? .dataReturn : .data(rest)
                }
            default:
                try step(bytes[index])
                index += 1
            }
        }
        return index
    }

    /// Consumes one byte of chunk framing.
    private mutating func step(_ byte: UInt8) throws(HTTPError) {
        lineLength += 1
        switch (state, byte) {
        case (.size(let size, let digits), _):
            if let digit = Self.digit(byte) {
                guard digits < 16, size <= UInt64.max >> 4 else { throw .malformed("chunk length too large") }
                state = .size(size << 4 | digit, digits: digits + 1)
            } else {
                guard digits > 0 else { throw .malformed("invalid chunk length") }
                chunkSize = size
                try afterSize(byte)
            }
        case (.chunkExtension, _): try afterSize(byte)
        case (.sizeFeed, UInt8(ascii: "\n")): beginChunk()
        case (.dataReturn, UInt8(ascii: "\r")): state = .dataFeed
        case (.dataFeed, UInt8(ascii: "\n")):
            state = .size(0, digits: 0)
            lineLength = 0
        case (.trailerStart, UInt8(ascii: "\r")): state = .lastFeed
        case (.trailerStart, UInt8(ascii: "\n")), (.lastFeed, UInt8(ascii: "\n")): state = .finished
        case (.trailerStart, _), (.trailer, _): state = byte == UInt8(ascii: "\n") ? .trailerStart : .trailer
        default: throw .malformed("malformed chunked encoding")
        }
        let limit =
            switch state {
            case .trailerStart, .trailer, .lastFeed: Self.maxTrailers
            default: Self.maxSizeLine
            }
        guard lineLength <= limit else { throw .malformed("chunk header too long") }
    }

    /// Size of the current chunk.
    private var chunkSize: UInt64 = 0

    private mutating func afterSize(_ byte: UInt8) throws(HTTPError) {
        switch (state, byte) {
        case (_, UInt8(ascii: "\r")): state = .sizeFeed
        case (_, UInt8(ascii: "\n")): beginChunk()
        case (.chunkExtension, _), (_, UInt8(ascii: ";")), (_, UInt8(ascii: " ")), (_, UInt8(ascii: "\t")):
            state = .chunkExtension
        default: throw .malformed("invalid byte in chunk length")
        }
    }

    private mutating func beginChunk() {
        lineLength = 0
        state = chunkSize == 0 ? .trailerStart : .data(chunkSize)
    }

    private static func digit(_ byte: UInt8) -> UInt64? {
        switch byte {
        case 0x30...0x39: UInt64(byte - 0x30)
        case 0x41...0x46: UInt64(byte - 0x41 + 10)
        case 0x61...0x66: UInt64(byte - 0x61 + 10)
        default: nil
        }
    }
}
