/// Finds the end of a message head in a stream of buffers. Like Go's HTTP server, it accepts a bare line feed as a line ending.
package struct HeadScanner {
    private enum State {
        /// Skips empty lines, which some clients send after a body (RFC 9112, 2.2).
        case before
        case line
        case lineStart
        case lastReturn
    }

    private var state = State.before
    /// Number of skipped bytes before the first line.
    package private(set) var leading = 0

    package init() {}

    /// Returns the number of bytes up to the end of the head that they begin with, or nil if the head continues.
    package static func endOfHead(in bytes: [UInt8]) -> Int? {
        var scanner = HeadScanner()
        return bytes.withUnsafeBytes { scanner.scan($0) }
    }

    /// Returns the number of bytes up to the end of the head, or nil if the head continues.
    package mutating func scan(_ bytes: UnsafeRawBufferPointer) -> Int? {
        for (index, byte) in bytes.enumerated() {
            switch (state, byte) {
            case (.before, UInt8(ascii: "\r")), (.before, UInt8(ascii: "\n")): leading += 1
            case (.lineStart, UInt8(ascii: "\n")), (.lastReturn, UInt8(ascii: "\n")):
                state = .before
                return index + 1
            case (_, UInt8(ascii: "\n")): state = .lineStart
            case (.lineStart, UInt8(ascii: "\r")): state = .lastReturn
            default: state = .line
            }
        }
        return nil
    }
}
