/// A DNS message (RFC 1035, section 4) with EDNS (RFC 6891).
public struct Message: Sendable, Equatable {
    /// Matches a response to its query.
    public var id: UInt16
    public var flags: Flags
    public var questions: [Question]
    public var answers: [Record]
    public var authorities: [Record]
    /// Without the OPT record, which becomes `extensions`.
    public var additionals: [Record]
    /// The sender's EDNS data; nil if it does not support EDNS.
    public var extensions: Extensions?

    public init(
        id: UInt16, flags: Flags = Flags(), questions: [Question] = [], answers: [Record] = [], authorities: [Record] = [],
        additionals: [Record] = [], extensions: Extensions? = nil
    ) {
        self.id = id
        self.flags = flags
        self.questions = questions
        self.answers = answers
        self.authorities = authorities
        self.additionals = additionals
        self.extensions = extensions
    }

    /// The third and fourth byte of a message.
    public struct Flags: RawRepresentable, Sendable, Hashable {
        public var rawValue: UInt16

        public init(rawValue: UInt16) { self.rawValue = rawValue }
        public init() { rawValue = 0 }

        public var isResponse: Bool {
            get { self[15] }
            set { self[15] = newValue }
        }
        /// 0 for a standard query.
        public var operation: UInt8 { UInt8(rawValue >> 11 & 15) }
        public var isAuthoritative: Bool {
            get { self[10] }
            set { self[10] = newValue }
        }
        /// True if records were omitted for lack of space.
        public var isTruncated: Bool {
            get { self[9] }
            set { self[9] = newValue }
        }
        /// The client asks for a recursive query.
        public var wantsRecursion: Bool {
            get { self[8] }
            set { self[8] = newValue }
        }
        /// The server supports recursive queries.
        public var offersRecursion: Bool {
            get { self[7] }
            set { self[7] = newValue }
        }
        /// The lower four bits of the response code; nil for an unknown code.
        public var code: ResponseCode? { ResponseCode(rawValue: UInt8(rawValue & 15)) }

        public mutating func set(_ code: ResponseCode) { rawValue = rawValue & ~15 | UInt16(code.rawValue) }

        private subscript(bit: UInt16) -> Bool {
            get { rawValue & 1 << bit != 0 }
            set { rawValue = newValue ? rawValue | 1 << bit : rawValue & ~(1 << bit) }
        }
    }

    /// EDNS data.
    public struct Extensions: Sendable, Hashable {
        /// The largest UDP message in bytes that the sender accepts.
        public var payload: UInt16
        /// The upper eight bits of the response code.
        public var upperCode: UInt8
        /// Only version 0 exists.
        public var version: UInt8
        public var flags: UInt16

        public init(payload: UInt16, upperCode: UInt8 = 0, version: UInt8 = 0, flags: UInt16 = 0) {
            self.payload = payload
            self.upperCode = upperCode
            self.version = version
            self.flags = flags
        }
    }

    /// Returns an empty response to this query.
    public func reply(_ code: ResponseCode) -> Message {
        var flags = Flags()
        flags.isResponse = true
        flags.rawValue |= UInt16(self.flags.operation) << 11
        flags.wantsRecursion = self.flags.wantsRecursion
        flags.offersRecursion = true
        flags.set(code)
        return Message(
            id: id, flags: flags, questions: questions,
            extensions: extensions.map { _ in Extensions(payload: UInt16(MessageSize.datagram)) })
    }
}

/// Size limits of DNS messages in bytes.
public enum MessageSize {
    /// UDP without EDNS (RFC 1035, section 4.2.1).
    public static let plain = 512
    /// Maximum for UDP with EDNS, whatever the peer accepts.
    public static let datagram = 4096
    /// TCP, where messages have a length prefix of two bytes.
    public static let stream = 65535

    /// Returns the size limit of a UDP response.
    static func limit(_ extensions: Message.Extensions?) -> Int { min(max(Int(extensions?.payload ?? 0), plain), datagram) }
}
