import Crypto
import DockerAPI
import Foundation
import LabFile

/// The inputs of a step. Each has a name for users, so that a mismatch can say what has changed.
struct StepKey: Codable, Sendable, Equatable {
    /// The classes of inputs that a comparison covers.
    struct Inputs: OptionSet, Sendable {
        let rawValue: Int

        /// The step is known to use these.
        static let known = Inputs(rawValue: 1)
        /// The step could have used these. A change prevents the automatic reuse of its result, but does not make a running lab
        /// outdated, which would cost the user its volumes.
        static let possible = Inputs(rawValue: 2)
    }

    /// The known inputs. Only digests are stored, because inputs may be long or secret.
    private var digests: [String: String] = [:]
    /// Nil in keys of 9c9f9315.
    private var possible: [String: String]? = [:]
    /// The reason why not all inputs are known; nil if they are.
    var obstacle: String?

    /// False for a key of 9c9f9315, which took the files from the text of a command.
    var isObserved: Bool { possible != nil }

    /// The names of the known inputs.
    var names: [String] { Array(digests.keys) }

    /// Adds a known input, or a further part of one.
    mutating func add(_ name: String, _ parts: String...) {
        digests[name] = Self.digest(of: [digests[name] ?? ""] + parts)
    }

    /// Adds a possible input, or a further part of one.
    mutating func addPossible(_ name: String, _ value: String) {
        let digest = Self.digest(of: [possible?[name] ?? "", value])
        possible?[name] = digest
    }

    /// Takes an input from another key, so that it does not count as a change.
    mutating func adopt(_ name: String, from other: StepKey) {
        digests[name] = other.digests[name]
        possible?[name] = other.possible?[name]
    }

    func contains(_ name: String) -> Bool { digests[name] != nil }

    /// Returns the key without the known inputs that another one lacks.
    func restricted(to other: StepKey) -> StepKey {
        var key = self
        key.digests = digests.filter { other.contains($0.key) }
        return key
    }

    /// Returns the sorted names of the inputs that differ, or that only one key has.
    func changes(since previous: StepKey, among inputs: Inputs = .known) -> [String] {
        var names: Set<String> = []
        if inputs.contains(.known) { names.formUnion(Self.differences(digests, previous.digests)) }
        if inputs.contains(.possible) { names.formUnion(Self.differences(possible ?? [:], previous.possible ?? [:])) }
        return names.sorted()
    }

    private static func differences(_ first: [String: String], _ second: [String: String]) -> Set<String> {
        first == second ? [] : Set(first.keys).union(second.keys).filter { first[$0] != second[$0] }
    }

    private static func digest(of parts: [String]) -> String {
        SHA256.hash(data: Data(parts.joined(separator: "\0").utf8)).prefix(16).hexadecimal
    }
}

extension [String] {
    /// A phrase which says that these inputs have changed.
    var changePhrase: String {
        let shown = prefix(5) + (count > 5 ? ["\(count - 5) more"] : [])
        return "\(shown.joined(separator: ", ").printableLine) \(count == 1 ? "has" : "have") changed"
    }
}
