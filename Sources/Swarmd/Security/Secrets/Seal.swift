import Crypto
import DockerAPI
import FoundationEssentials
import SwarmModel

/// Encrypts values of the store with AES-256-GCM.
///
/// The key under which a value is stored is authenticated as well, so an attacker with write access to the store cannot swap the
/// values of two secrets. Format: a version byte (1), the ID of the data key (4 bytes), a random nonce (96 bits), the ciphertext,
/// and the tag (128 bits). Version and key ID are authenticated. Version 2 is for values that were only encrypted again: its
/// key ID is followed by the revision of the value's last real change (8 bytes, big-endian), which is authenticated too.
///
/// Because nonces are random, a key may encrypt at most about 2³² values (NIST SP 800-38D, section 8.3).
public struct Seal: Sendable {
    private static let version: UInt8 = 1
    private static let versionWithRevision: UInt8 = 2
    private static let headerByteCount = 1 + DataKey.idByteCount
    private static let nonceByteCount = 12
    private static let tagByteCount = 16

    /// The number of bytes that encryption adds to a value.
    public static let overhead = headerByteCount + nonceByteCount + tagByteCount

    private let newest: DataKey
    private let keys: [DataKey]

    /// Encrypts with `key`, and decrypts with `key` or `older`.
    /// - Parameter older: Previous keys, while values encrypted with them may still exist.
    public init(key: DataKey, older: [DataKey] = []) {
        newest = key
        keys = [key] + older
    }

    public init(_ keys: DataKeys) { self.init(key: keys.newest, older: keys.older) }

    /// Encrypts a value for storage under `storeKey`.
    ///
    /// - Parameter revision: the revision at which the value was written, if it is only being encrypted again.
    public func seal(_ value: some DataProtocol, storeKey: String, revision: UInt64? = nil) throws -> Data {
        var header = [revision == nil ? Self.version : Self.versionWithRevision] + newest.id
        if let revision { header += withUnsafeBytes(of: revision.bigEndian, Array.init) }
        let box = try AES.GCM.seal(
            value, using: newest.key, authenticating: Self.associatedData(header: header, storeKey: storeKey))
        var sealed = Data(header)
        sealed.append(contentsOf: box.nonce)
        sealed.append(box.ciphertext)
        sealed.append(box.tag)
        return sealed
    }

    /// Decrypts a value read from `storeKey`.
    /// - Throws: `SecurityError` with code `malformedSeal`, `unknownSealKey` or `tamperedSeal`.
    public func open(_ sealed: some DataProtocol, storeKey: String) throws -> Data {
        let bytes = Array(sealed)
        let revisionByteCount = bytes.first == Self.versionWithRevision ? MemoryLayout<UInt64>.size : 0
        guard bytes.count >= Self.overhead + revisionByteCount else {
            throw SecurityError(.malformedSeal, "cannot decrypt \(storeKey): the value is too short")
        }
        guard [Self.version, Self.versionWithRevision].contains(bytes[0]) else {
            throw SecurityError(
                .malformedSeal, "cannot decrypt \(storeKey): unknown format \(bytes[0])")
        }
        let header = Array(bytes[..<(Self.headerByteCount + revisionByteCount)])
        let keyID = Array(header[1..<Self.headerByteCount])
        let candidates = keys.filter { $0.id == keyID }
        guard !candidates.isEmpty else {
            throw SecurityError(
                .unknownSealKey,
                "cannot decrypt \(storeKey): unknown data key \(keyID.hexadecimal)")
        }
        let associatedData = Self.associatedData(header: header, storeKey: storeKey)
        for candidate in candidates {
            guard let box = try? AES.GCM.SealedBox(combined: bytes[header.count...]),
                let value = try? AES.GCM.open(box, using: candidate.key, authenticating: associatedData)
            else { continue }
            return value
        }
        throw SecurityError(
            .tamperedSeal, "cannot decrypt \(storeKey): the value was modified or moved from another key")
    }

    /// Returns the revision that a sealed value carries; nil if it has none. Trust it only after ``open(_:storeKey:)``.
    public static func revision(in sealed: some DataProtocol) -> UInt64? {
        guard sealed.first == versionWithRevision else { return nil }
        return sealed.dropFirst(headerByteCount).prefix(MemoryLayout<UInt64>.size).reduce(0) { $0 << 8 | UInt64($1) }
    }

    private static func associatedData(header: [UInt8], storeKey: String) -> [UInt8] {
        header + Array(storeKey.utf8)
    }
}
