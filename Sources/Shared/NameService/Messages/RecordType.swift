/// The type of a DNS record or question (RFC 1035, section 3.2.2).
public struct RecordType: RawRepresentable, Sendable, Hashable {
    public var rawValue: UInt16

    public init(rawValue: UInt16) { self.rawValue = rawValue }

    public static let a = RecordType(rawValue: 1)
    /// A domain name; used for reverse lookups.
    public static let ptr = RecordType(rawValue: 12)
    /// A mail server.
    public static let mx = RecordType(rawValue: 15)
    /// An IPv6 address (RFC 3596).
    public static let aaaa = RecordType(rawValue: 28)
    /// EDNS data (RFC 6891).
    public static let opt = RecordType(rawValue: 41)
    /// All types; only valid in questions.
    public static let any = RecordType(rawValue: 255)
}

/// The class of a DNS record (RFC 1035, section 3.2.4). Only `internet` is in use.
public struct RecordClass: RawRepresentable, Sendable, Hashable {
    public var rawValue: UInt16

    public init(rawValue: UInt16) { self.rawValue = rawValue }

    public static let internet = RecordClass(rawValue: 1)
    /// Only valid in questions.
    public static let any = RecordClass(rawValue: 255)
}
