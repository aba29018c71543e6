import Crypto
import DockerAPI
import Foundation

/// The inputs of a ``SetupStage``. Each has a name for users, so that a miss of the cache can say what has changed.
struct StageKey: Codable, Sendable, Equatable {
    /// Only digests are stored, because inputs may be long or secret.
    private var digests: [String: String] = [:]
    /// The reason why not all inputs are known; nil if they are.
    var obstacle: String?

    /// Adds an input, or a further part of one.
    mutating func add(_ name: String, _ parts: String...) {
        let text = ([digests[name] ?? ""] + parts).joined(separator: "\0")
        digests[name] = SHA256.hash(data: Data(text.utf8)).prefix(16).hexadecimal
    }

    /// Returns the names of the inputs that differ, or that only one key has.
    func changes(since former: StageKey) -> [String] {
        Set(digests.keys).union(former.digests.keys).filter { digests[$0] != former.digests[$0] }.sorted()
    }
}
