/// A DNS response code (RFC 1035, section 4.1.1).
public enum ResponseCode: UInt8, Sendable {
    case noError = 0
    /// The query was malformed.
    case formatError = 1
    case serverFailure = 2
    /// The name does not exist (NXDOMAIN).
    case nameError = 3
    case notImplemented = 4
    case refused = 5
}
