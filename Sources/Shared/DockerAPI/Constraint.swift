/// A placement constraint such as `node.labels.zone!=east`, with the syntax and semantics of Swarm mode.
public struct Constraint: Sendable, Hashable {
    /// A syntax error, worded like Swarm mode's.
    public struct Malformed: Error, Equatable, CustomStringConvertible {
        public var description: String

        public init(description: String) { self.description = description }
    }

    /// The attribute of a node that a constraint compares. Label names are case-sensitive, their prefixes are not.
    public enum Subject: Sendable, Hashable {
        case id, hostname, role, os, architecture, address
        case label(String)
        case engineLabel(String)
        case unknown(key: String)
    }

    public let subject: Subject
    /// False for `!=`.
    public let isEqual: Bool
    /// The value as it is written. Comparisons ignore its case.
    public let value: String
    private let lowercasedValue: String

    public init(_ text: String) throws(Malformed) {
        // The first operator counts, because a value may contain the other one.
        let operators = ["==", "!="].compactMap { text.firstRange(of: $0) }
        guard let sign = operators.min(by: { $0.lowerBound < $1.lowerBound }) else {
            throw Malformed(description: "constraint expected one operator from ==, !=")
        }
        let key = Self.trimmed(text[..<sign.lowerBound])
        guard key.first.map(Self.isLetter) == true, key.allSatisfy(Self.isKeyCharacter) else {
            throw Malformed(description: "key '\(key)' is invalid")
        }
        value = Self.trimmed(text[sign.upperBound...])
        guard !value.isEmpty, value.allSatisfy({ Self.isKeyCharacter($0) || ":*^[]()?+,|$\\/ ".contains($0) }) else {
            throw Malformed(description: "value '\(value)' is invalid")
        }
        subject = Self.subject(key)
        isEqual = text[sign] == "=="
        lowercasedValue = value.lowercased()
    }

    /// Returns true if a node whose attribute has this value satisfies the constraint.
    public func holds(forValue present: String) -> Bool {
        (present == lowercasedValue || present.lowercased() == lowercasedValue) == isEqual
    }

    /// Returns true if no node can satisfy both constraints.
    public func contradicts(_ other: Constraint) -> Bool {
        guard subject == other.subject else { return false }
        return lowercasedValue == other.lowercasedValue ? isEqual != other.isEqual : isEqual && other.isEqual
    }

    private static func subject(_ key: String) -> Subject {
        switch key.lowercased() {
        case "node.id": .id
        case "node.hostname": .hostname
        case "node.role": .role
        case "node.platform.os": .os
        case "node.platform.arch": .architecture
        case "node.ip": .address
        case let lower where lower.hasPrefix("node.labels."): .label(String(key.dropFirst("node.labels.".count)))
        case let lower where lower.hasPrefix("engine.labels."): .engineLabel(String(key.dropFirst("engine.labels.".count)))
        case let lower: .unknown(key: lower)
        }
    }

    private static func trimmed(_ text: Substring) -> String {
        String(text.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
    }

    private static func isLetter(_ character: Character) -> Bool { character.isASCII && character.isLetter || character == "_" }

    private static func isKeyCharacter(_ character: Character) -> Bool {
        isLetter(character) || character.isASCII && (character.isNumber || "-.".contains(character))
    }
}
