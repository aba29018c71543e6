/// A block of IPv4 addresses in CIDR notation, such as `10.0.1.0/24`.
public struct IPv4Block: Sendable, Hashable, Comparable, CustomStringConvertible {
    /// The first address, in host byte order.
    public let base: UInt32
    /// Length of the prefix in bits, 0 to 32.
    public let length: Int

    /// The block with a prefix of `length` bits (0 to 32) that contains `address`.
    public init(containing address: IPv4Address, length: Int) {
        self.length = length
        base = address.number & Self.mask(length)
    }

    /// Parses `address/length`, and clears the host bits of the address. See `isExact`.
    public init?(_ text: String) {
        guard let (address, length) = Self.parse(text) else { return nil }
        self.init(containing: address, length: length)
    }

    /// Returns true if the text is a valid block without host bits.
    public static func isExact(_ text: String) -> Bool {
        guard let (address, length) = parse(text) else { return false }
        return address.number & mask(length) == address.number
    }

    public static func parse(_ text: String) -> (address: IPv4Address, length: Int)? {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, let address = IPv4Address(String(parts[0])), let length = Int(parts[1]), (0...32).contains(length)
        else { return nil }
        return (address, length)
    }

    private static func mask(_ length: Int) -> UInt32 { length == 0 ? 0 : ~0 << UInt32(32 - length) }

    /// The last address, in host byte order.
    public var last: UInt32 { base | ~Self.mask(length) }

    public var netmask: IPv4Address { IPv4Address(Self.mask(length)) }

    public var count: Int { 1 << (32 - length) }

    public func contains(_ address: IPv4Address) -> Bool { (base...last).contains(address.number) }
    public func contains(_ other: IPv4Block) -> Bool { base <= other.base && other.last <= last }
    public func overlaps(_ other: IPv4Block) -> Bool { base <= other.last && other.base <= last }

    /// The addresses available to hosts: all but the first and last, except in blocks of one or two addresses.
    public var hosts: ClosedRange<UInt32> { length < 31 ? base + 1...last - 1 : base...last }

    public static func < (left: IPv4Block, right: IPv4Block) -> Bool { (left.base, left.length) < (right.base, right.length) }

    public var description: String { "\(IPv4Address(base))/\(length)" }

    /// Formats an address with the block's prefix length: `10.0.1.5/24`.
    public func text(of address: IPv4Address) -> String { "\(address)/\(length)" }
}

public struct IPv4Address: Sendable, Hashable, Comparable, CustomStringConvertible {
    /// In host byte order, so that the next address is one higher.
    public let number: UInt32

    public init(_ number: UInt32) { self.number = number }

    /// Parses `10.0.1.5`. A prefix length is an error, and so are leading zeros, which some programs read as octal.
    public init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        let bytes = parts.compactMap { part in UInt8(part).flatMap { String($0) == part ? $0 : nil } }
        guard parts.count == 4, bytes.count == 4 else { return nil }
        number = bytes.reduce(0) { $0 << 8 | UInt32($1) }
    }

    /// Parses the address in `10.0.1.5/24`.
    public init?(cidr text: String) {
        guard let (address, _) = IPv4Block.parse(text) else { return nil }
        self = address
    }

    /// True for unicast addresses except loopback and 0.0.0.0/8.
    public var isHostAddress: Bool {
        let first = number >> 24
        return first != 0 && first != 127 && first < 224
    }

    public static func < (left: IPv4Address, right: IPv4Address) -> Bool { left.number < right.number }

    public var description: String { "\(number >> 24).\(number >> 16 & 255).\(number >> 8 & 255).\(number & 255)" }
}
