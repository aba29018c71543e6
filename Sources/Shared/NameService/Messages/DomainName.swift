/// A domain name in wire format: labels of 1 to 63 bytes, at most 255 bytes in total (RFC 1035, section 3.1).
///
/// Comparison ignores the case of letters, but the name keeps it, because clients may check it in the response.
public struct DomainName: Sendable, Hashable, CustomStringConvertible {
    /// Each label with a length prefix, then a zero byte.
    let wire: [UInt8]

    /// Maximum length of `wire` in bytes.
    static let limit = 255

    public static let root = DomainName(wire: [0])

    /// - Parameter wire: Must be valid.
    init(wire: [UInt8]) { self.wire = wire }

    /// Parses a name such as `www.example.com`, with or without a final dot. Returns nil if it is invalid.
    public init?(_ text: String) {
        var text = text[...]
        if text.hasSuffix(".") { text.removeLast() }
        guard !text.isEmpty else { return nil }
        var wire: [UInt8] = []
        for label in text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false) {
            guard (1...63).contains(label.count) else { return nil }
            wire.append(UInt8(label.count))
            wire.append(contentsOf: label)
        }
        wire.append(0)
        guard wire.count <= Self.limit else { return nil }
        self.wire = wire
    }

    /// The name in lower case without a final dot. Nil if a label contains a dot or a zero byte, because the text would be
    /// ambiguous.
    public var key: String? {
        guard wire.count > 1 else { return "" }
        var bytes = [UInt8](wire.dropFirst().dropLast())
        var next = Int(wire[0])
        for index in bytes.indices {
            if index == next {
                next += Int(bytes[index]) + 1
                bytes[index] = UInt8(ascii: ".")
            } else if bytes[index] == UInt8(ascii: ".") || bytes[index] == 0 {
                return nil
            } else {
                bytes[index] = bytes[index].lowercase
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    public static func == (left: DomainName, right: DomainName) -> Bool {
        // Length bytes are below the range of letters, so they can be treated alike.
        left.wire.count == right.wire.count && zip(left.wire, right.wire).allSatisfy { $0.lowercase == $1.lowercase }
    }

    public func hash(into hasher: inout Hasher) {
        for byte in wire { hasher.combine(byte.lowercase) }
    }

    public var description: String { key ?? "\(wire)" }
}

extension UInt8 {
    /// The byte in lower case. Only ASCII letters have a case in domain names (RFC 4343).
    fileprivate var lowercase: UInt8 { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(self) ? self | 0x20 : self }
}

extension String {
    /// The text with ASCII letters in lower case, as domain names are compared.
    public var nameKey: String {
        guard utf8.contains(where: { $0 != $0.lowercase }) else { return self }
        return String(decoding: utf8.map(\.lowercase), as: UTF8.self)
    }
}
