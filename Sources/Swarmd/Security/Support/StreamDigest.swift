import Crypto
import DockerAPI
import SwarmModel

/// Computes the SHA-256 of a stream.
public struct StreamDigest: Sendable {
    private var hash = SHA256()

    public init() {}

    public mutating func update(_ bytes: [UInt8]) { hash.update(data: bytes) }

    /// The digest of all bytes so far, in lower-case hexadecimal.
    public var text: String { hash.finalize().hexadecimal }
}
