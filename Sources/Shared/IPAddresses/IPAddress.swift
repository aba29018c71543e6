import Glibc

/// An IPv4 or IPv6 address. See `IPv4Address` for addresses in overlay networks.
public struct IPAddress: Sendable, Hashable, Comparable, CustomStringConvertible {
    /// Four or sixteen bytes in network byte order.
    public let bytes: [UInt8]

    /// Returns nil unless there are four or sixteen bytes.
    public init?(bytes: some Collection<UInt8>) {
        guard bytes.count == 4 || bytes.count == 16 else { return nil }
        self.bytes = Array(bytes)
    }

    public init(_ address: IPv4Address) { bytes = withUnsafeBytes(of: address.number.bigEndian) { Array($0) } }

    /// - Parameter bytes: Padded with zeros, or cut, to sixteen bytes.
    public init(ipv6 bytes: [UInt8]) { self.bytes = Array((bytes + [UInt8](repeating: 0, count: 16)).prefix(16)) }

    /// Parses an address such as `10.0.1.5` or `fd00::5`.
    public init?(_ text: String) {
        var buffer = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, text, &buffer) == 1 {
            bytes = Array(buffer.prefix(4))
        } else if inet_pton(AF_INET6, text, &buffer) == 1 {
            bytes = buffer
        } else {
            return nil
        }
    }

    public var isIPv4: Bool { bytes.count == 4 }
    public var isLoopback: Bool { isIPv4 ? bytes[0] == 127 : bytes == [UInt8](repeating: 0, count: 15) + [1] }
    /// `AF_INET` or `AF_INET6`.
    public var family: UInt8 { UInt8(isIPv4 ? AF_INET : AF_INET6) }
    /// Number of bits.
    public var width: Int { bytes.count * 8 }

    /// IPv4 addresses come first.
    public static func < (left: IPAddress, right: IPAddress) -> Bool {
        left.bytes.count == right.bytes.count
            ? left.bytes.lexicographicallyPrecedes(right.bytes) : left.bytes.count < right.bytes.count
    }

    public var description: String {
        var buffer = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        inet_ntop(Int32(family), bytes, &buffer, socklen_t(INET6_ADDRSTRLEN))
        return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}

/// An IP address with a prefix length, such as `10.0.1.5/24`.
public struct IPPrefix: Sendable, Hashable, CustomStringConvertible {
    public let address: IPAddress
    /// Number of bits.
    public let length: Int

    /// - Parameter length: Nil for the full width.
    public init(_ address: IPAddress, length: Int? = nil) {
        self.address = address
        self.length = min(max(length ?? address.width, 0), address.width)
    }

    public init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, let address = IPAddress(String(parts[0])), let length = Int(parts[1]),
            (0...address.width).contains(length)
        else { return nil }
        self.init(address, length: length)
    }

    /// Returns true if the other address has the same first `length` bits.
    public func contains(_ other: IPAddress) -> Bool {
        guard other.width == address.width else { return false }
        return (0..<length).allSatisfy { bit in
            let difference: UInt8 = address.bytes[bit / 8] ^ other.bytes[bit / 8]
            let mask: UInt8 = 0x80 >> (bit % 8)
            return difference & mask == 0
        }
    }

    public var description: String { "\(address)/\(length)" }
}

extension String {
    /// The address in a text such as `10.0.1.5/24`. A text without a prefix length stays as it is.
    public var withoutPrefixLength: String { String(prefix { $0 != "/" }) }
}
