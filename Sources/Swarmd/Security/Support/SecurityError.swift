/// An error about certificates, tokens, keys or encrypted values.
///
/// The message never contains a secret.
public struct SecurityError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Code: String, Sendable, CaseIterable {
        /// The join token does not have the form `SWMTKN-1-…-…`.
        case invalidJoinToken
        /// The root certificate does not match the digest in the join token.
        case fingerprintMismatch
        /// A certificate or chain is malformed or of the wrong kind.
        case invalidCertificate
        /// A certificate chain does not lead to a trusted root, or is not valid at this time.
        case untrustedCertificate
        /// A private key is malformed or belongs to another certificate.
        case invalidPrivateKey
        /// A certificate signing request is malformed or has an invalid signature.
        case invalidSigningRequest
        /// The requested name, address or lifetime of a certificate is out of range.
        case invalidRequest
        /// The unlock key does not have the form `SWMKEY-1-…`.
        case malformedUnlockKey
        /// The unlock key is well-formed but incorrect.
        case wrongUnlockKey
        /// An unlock key is required.
        case locked
        /// An encrypted value is too short or has an unknown format.
        case malformedSeal
        /// The value was encrypted with an unknown key.
        case unknownSealKey
        /// The encrypted value was modified or moved to another key of the store.
        case tamperedSeal
        /// A file cannot be read or written.
        case file
    }

    public let code: Code
    /// Describes the error and, if possible, what to do next.
    public let message: String

    public init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    public var description: String { message }
}
