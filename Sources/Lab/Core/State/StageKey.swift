import Crypto
import DockerAPI
import Foundation

/// The inputs of a ``SetupStage``. Each has a name for users, so that a miss of the cache can say what has changed.
struct StageKey: Codable, Sendable, Equatable {
    /// Only digests are stored, because inputs may be long or secret.
    private var digests: [String: String] = [:]
    /// The inputs that a step could have used, without evidence that it did. Nil in keys of 9c9f9315.
    ///
    /// A change costs a cache miss, but does not make a running lab outdated, which would cost the user its volumes.
    private var possible: [String: String]? = [:]
    /// The reason why not all inputs are known; nil if they are.
    var obstacle: String?

    /// False for a key of 9c9f9315, which took the files from the text of a command.
    var isObserved: Bool { possible != nil }

    /// Adds an input, or a further part of one.
    mutating func add(_ name: String, _ parts: String...) {
        digests[name] = Self.digest(of: [digests[name] ?? ""] + parts)
    }

    /// Adds an input that the step could have used, or a further part of one.
    mutating func addPossible(_ name: String, _ value: String) {
        let digest = Self.digest(of: [possible?[name] ?? "", value])
        possible?[name] = digest
    }

    func contains(_ name: String) -> Bool { digests[name] != nil }

    /// Returns the names of the known inputs that differ, or that only one key has.
    func changes(since previous: StageKey) -> [String] { Self.differences(digests, previous.digests) }

    /// Returns the names of the known inputs of another key that this one lacks, or has with another value.
    func changes(among previous: StageKey) -> [String] { changes(since: previous).filter(previous.contains) }

    /// Returns the names of the possible inputs that differ, or that only one key has.
    func possibleChanges(since previous: StageKey) -> [String] { Self.differences(possible ?? [:], previous.possible ?? [:]) }

    private static func differences(_ first: [String: String], _ second: [String: String]) -> [String] {
        Set(first.keys).union(second.keys).filter { first[$0] != second[$0] }.sorted()
    }

    private static func digest(of parts: [String]) -> String {
        SHA256.hash(data: Data(parts.joined(separator: "\0").utf8)).prefix(16).hexadecimal
    }
}
