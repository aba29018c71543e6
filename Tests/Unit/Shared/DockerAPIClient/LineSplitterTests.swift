import DockerAPIClient
import NIOCore
import Testing

@Suite("Lines of a stream")
struct LineSplitterTests {
    /// Splits `text` after feeding it in pieces of `size` bytes.
    private static func split(_ text: String, by size: Int, limit: Int) -> [String] {
        let bytes = Array(text.utf8)
        var splitter = LineSplitter(limit: limit)
        var lines: [String] = []
        for start in stride(from: 0, to: bytes.count, by: size) {
            splitter.append(ByteBuffer(bytes: bytes[start..<min(start + size, bytes.count)]))
            while let line = splitter.next() { lines.append(String(buffer: line)) }
        }
        if let line = splitter.remainder() { lines.append(String(buffer: line)) }
        return lines
    }

    @Test(arguments: 1...12)
    func `lines are the same from any pieces`(size: Int) {
        #expect(Self.split("one\n\ntwo\nend", by: size, limit: 100) == ["one\n", "\n", "two\n", "end"])
    }

    @Test(arguments: 1...12)
    func `a long line arrives in pieces`(size: Int) {
        #expect(Self.split("12345678\n1234\n12345\n", by: size, limit: 5) == ["12345", "678\n", "1234\n", "12345", "\n"])
    }

    @Test
    func `a line without an end is not kept`() {
        var splitter = LineSplitter(limit: 16)
        splitter.append(ByteBuffer(repeating: UInt8(ascii: "="), count: 40))
        #expect(splitter.next()?.readableBytes == 16)
        #expect(splitter.next()?.readableBytes == 16)
        #expect(splitter.next() == nil)
        #expect(splitter.remainder()?.readableBytes == 8)
    }
}
