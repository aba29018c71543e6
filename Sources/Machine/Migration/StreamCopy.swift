import Glibc

/// Copies parts of one file to another. The reader looks ahead, and then keeps or drops what it has seen. All calls block.
public struct StreamCopy: ~Copyable {
    /// The failure of a system call.
    public struct Failure: Error, CustomStringConvertible {
        let code = errno

        public var description: String { String(cString: strerror(code)) }
    }

    private static let capacity = 1 << 20

    private let (input, output): (Int32, Int32)
    private let unread = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 16)
    private let kept = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 16)
    private var (start, end, keptCount) = (0, 0, 0)

    public init(from input: Int32, to output: Int32) { (self.input, self.output) = (input, output) }

    deinit {
        unread.deallocate()
        kept.deallocate()
    }

    /// Returns bytes ahead, which are valid until the next call; nil if the input ends before them.
    mutating func peek(_ count: Int, at offset: Int = 0) throws(Failure) -> UnsafeRawBufferPointer? {
        while end - start < offset + count {
            guard offset + count <= Self.capacity else { return nil }
            unread.copyMemory(from: unread + start, byteCount: end - start)
            (start, end) = (0, end - start)
            let found = read(input, unread + end, Self.capacity - end)
            guard found >= 0 || errno == EINTR else { throw Failure() }
            guard found != 0 else { return nil }
            end += max(found, 0)
        }
        return UnsafeRawBufferPointer(start: unread + start + offset, count: count)
    }

    /// Returns a big-endian number ahead.
    mutating func peek<Number: FixedWidthInteger & BitwiseCopyable>(_: Number.Type, at offset: Int = 0) throws(Failure) -> Number?
    {
        try peek(MemoryLayout<Number>.size, at: offset).map { Number(bigEndian: $0.loadUnaligned(as: Number.self)) }
    }

    /// Skips bytes that were seen.
    mutating func drop(_ count: Int) { start += count }

    /// Copies bytes, and returns false if the input ends before their end.
    @discardableResult
    mutating func keep(_ count: Int) throws(Failure) -> Bool {
        guard let bytes = try peek(count)?.baseAddress else { return false }
        if keptCount + count > Self.capacity { try flush() }
        (kept + keptCount).copyMemory(from: bytes, byteCount: count)
        (keptCount, start) = (keptCount + count, start + count)
        return true
    }

    /// Copies everything that remains.
    public mutating func finish() throws(Failure) {
        while try peek(1) != nil { try keep(end - start) }
        try flush()
    }

    private mutating func flush() throws(Failure) {
        var written = 0
        while written < keptCount {
            let count = write(output, kept + written, keptCount - written)
            guard count >= 0 || errno == EINTR else { throw Failure() }
            written += max(count, 0)
        }
        keptCount = 0
    }
}
