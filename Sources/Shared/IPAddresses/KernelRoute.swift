/// An IPv4 route of this host.
public struct KernelRoute: Sendable {
    public let interface: String
    public let destination: IPv4Block
    /// 0.0.0.0 if there is none.
    public let gateway: IPv4Address

    /// Parses a line of `/proc/net/route` (proc(5)). Returns nil for the heading.
    public init?(line: some StringProtocol) {
        let fields = line.split(whereSeparator: \.isWhitespace)
        // The kernel prints numbers of network byte order as if they were its own.
        let numbers = [1, 2, 7].compactMap { fields.indices.contains($0) ? UInt32(fields[$0], radix: 16)?.bigEndian : nil }
        guard numbers.count == 3 else { return nil }
        interface = String(fields[0])
        destination = IPv4Block(containing: IPv4Address(numbers[0]), length: numbers[2].nonzeroBitCount)
        gateway = IPv4Address(numbers[1])
    }
}
