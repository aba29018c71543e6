import Yams

/// A service that has to run steadily.
public struct ServiceGoal: Sendable, Equatable {
    public let name: String
    /// The number of running tasks; nil for what the service asks for.
    public let replicas: Int?

    public init(_ name: String, replicas: Int? = nil) { (self.name, self.replicas) = (name, replicas) }
}

/// A condition on services. It takes time to see, so the runner of the step watches them.
struct ServicesExpectation {
    var goals: [ServiceGoal]
}

extension ServicesExpectation: Condition {
    static let mappings: [String: [String]] = [:]

    /// Reads names, or a mapping from names to numbers of tasks.
    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader) {
        guard let node = expect[key] else { return nil }
        let (findings, what) = (reader.findings, "\"\(key)\" of \(expect.what)")
        goals =
            node.mapping == nil
            ? reader.texts(expect, key).map { ServiceGoal($0) }
            : findings.pairs(node, what).map { name, count in
                reader.checkReferences(name, count)
                return ServiceGoal(name, replicas: findings.integer(count, "\"\(name)\" in \(what)", in: 0...65535))
            }
        if goals.isEmpty { findings.error(node, "\(what) names no service") }
    }

    var texts: [String] { goals.map(\.name) }

    func mismatches(_ outcome: Outcome, _ fill: Fill) -> [Mismatch] { [] }
}
