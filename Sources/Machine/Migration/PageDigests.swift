/// A digest of each page of a guest's memory. Pages beyond the last one contain zeros.
///
/// The digest is NH (RFC 4418, 5.2) with words of 64 bits and a random key: two different pages have the same one with a probability of
/// 2⁻⁶⁴, whatever the guest writes. It is many times faster than SHA-256.
public struct PageDigests: Sendable, Equatable {
    public static let pageSize = 4096
    private static let words = pageSize / 8

    private let key: [UInt64]
    /// NH of a page of zeros. It is subtracted, so that the digest of such a page is 0.
    private let zero: UInt128
    private var digests: [UInt128] = []
    /// The beginning of the next page.
    private var partial: [UInt8] = []

    /// The digests of a memory that contains only zeros.
    public init() { self.init(key: (0..<Self.words).map { _ in .random(in: .min ... .max) }) }

    private init(key: [UInt64]) {
        self.key = key
        zero = [UInt8](repeating: 0, count: Self.pageSize).withUnsafeBytes { Self.hash($0, key) }
    }

    /// Reads ``bytes``; nil if they are not those of a memory of this size.
    public init?(bytes: [UInt8], pages: Int) {
        guard bytes.count == Self.pageSize + pages * 16 else { return nil }
        self.init(
            key: bytes.withUnsafeBytes { raw in
                (0..<Self.words).map { raw.loadUnaligned(fromByteOffset: $0 * 8, as: UInt64.self) }
            })
        digests = bytes.withUnsafeBytes { raw in
            (0..<pages).map { raw.loadUnaligned(fromByteOffset: Self.pageSize + $0 * 16, as: UInt128.self) }
        }
    }

    /// The key and the digests, in this computer's byte order.
    public var bytes: [UInt8] { key.withUnsafeBytes(Array.init) + digests.withUnsafeBytes(Array.init) }

    /// Adds the next bytes of the memory.
    public mutating func append(_ memory: UnsafeRawBufferPointer) {
        var rest = memory[...]
        while !rest.isEmpty {
            let piece = UnsafeRawBufferPointer(rebasing: rest.prefix(Self.pageSize - partial.count))
            rest = rest.dropFirst(piece.count)
            guard piece.count < Self.pageSize else {
                digests.append(digest(of: piece))
                continue
            }
            partial += piece
            guard partial.count == Self.pageSize else { continue }
            digests.append(partial.withUnsafeBytes { [self] in digest(of: $0) })
            partial = []
        }
    }

    /// Records the content of a page, and returns true if it has changed.
    ///
    /// - Parameter content: nil for zeros.
    mutating func update(page: Int, to content: UnsafeRawBufferPointer?) -> Bool {
        if page >= digests.count { digests += repeatElement(0, count: page + 1 - digests.count) }
        let new = content.map(digest) ?? 0
        defer { digests[page] = new }
        return digests[page] != new
    }

    private func digest(of page: UnsafeRawBufferPointer) -> UInt128 { Self.hash(page, key) &- zero }

    private static func hash(_ page: UnsafeRawBufferPointer, _ key: [UInt64]) -> UInt128 {
        var sum: UInt128 = 0
        for index in stride(from: 0, to: words, by: 2) {
            let first = page.loadUnaligned(fromByteOffset: index * 8, as: UInt64.self) &+ key[index]
            let second = page.loadUnaligned(fromByteOffset: index * 8 + 8, as: UInt64.self) &+ key[index + 1]
            sum &+= UInt128(first) &* UInt128(second)
        }
        return sum
    }
}
