import Foundation

/// Conditions on the result of a step. All of them must hold.
public struct Expectation: Sendable, Equatable {
    /// The keys of `expect`, in the order in which they are checked.
    enum Key: String, CaseIterable {
        case exit, stdout, stderr, output, table, services, writes, http, distinct

        var kind: any Condition.Type {
            switch self {
            case .exit: ExitExpectation.self
            case .stdout, .stderr, .output: TextExpectation.self
            case .table: TableExpectation.self
            case .services: ServicesExpectation.self
            case .writes: WritesExpectation.self
            case .http: HTTPExpectation.self
            case .distinct: DistinctExpectation.self
            }
        }

        var needsCommand: Bool { self != .services && self != .writes && !(kind is any ProbeCondition.Type) }
    }

    let conditions: [any Condition]

    /// Expects the exit status 0.
    public init() { self.init([]) }

    /// Also expects the exit status 0, unless a condition is about that.
    init(_ conditions: [any Condition]) {
        self.conditions = (conditions.contains { $0 is ExitExpectation } ? [] : [ExitExpectation.status(0)]) + conditions
    }

    /// Returns the services that have to run.
    package func services(_ fill: Fill) throws -> [ServiceGoal] {
        try conditions.flatMap { ($0 as? ServicesExpectation)?.goals ?? [] }.map {
            ServiceGoal(try fill($0.name), replicas: $0.replicas)
        }
    }

    /// True if the acknowledged writes have to be kept.
    package var checksWrites: Bool { conditions.contains { $0 is WritesExpectation } }

    /// True if a condition has a command of its own.
    var sendsRequests: Bool { conditions.contains { $0 is any ProbeCondition } }

    /// True if the step asks for the status with which shells report a missing program.
    package var expectsMissingProgram: Bool { conditions.contains { $0 as? ExitExpectation == .status(127) } }

    /// Returns what does not hold for the result of the step's command.
    package func mismatches(_ outcome: Outcome, _ fill: Fill) throws -> [Mismatch] {
        try conditions.filter { !($0 is any ProbeCondition) }.flatMap { try $0.mismatches(outcome, fill) }
    }

    /// Returns what does not hold for the conditions that have a command of their own.
    package func mismatches(_ fill: Fill, running run: (Probe) async throws -> Outcome) async throws -> [Mismatch] {
        var found: [Mismatch] = []
        for case let condition as any ProbeCondition in conditions {
            found += try condition.mismatches(await run(condition.probe(fill)), fill)
        }
        return found
    }

    public static func == (left: Expectation, right: Expectation) -> Bool {
        left.conditions.elementsEqual(right.conditions) { $0.equals($1) }
    }
}

/// Substitutes `${variables}` in a text.
package typealias Fill = @Sendable (String) throws -> String

/// A kind of expectation: how it is written, and what it demands. Each is a file in `Kinds` and a case of ``Expectation/Key``.
protocol Condition: Sendable, Equatable {
    /// The keys of its mappings, by their names in the JSON schema.
    static var mappings: [String: [String]] { get }
    /// Reads the value of a key of `expect`. Returns nil after reporting a mistake.
    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader)
    /// The texts that may contain variables.
    var texts: [String] { get }
    func mismatches(_ outcome: Outcome, _ fill: Fill) throws -> [Mismatch]
}

/// A condition on the result of a command of its own, so that the step needs none.
protocol ProbeCondition: Condition {
    func probe(_ fill: Fill) throws -> Probe
}

/// A shell command on the host. Values reach it in the environment, so that no shell parses them.
package struct Probe: Sendable {
    package let command: String
    package let environment: [String: String]
    package let timeout: Duration
}

/// Inclusive bounds of a number; nil is unbounded.
struct CountExpectation: Sendable, Equatable {
    static let keys = ["exactly", "atLeast", "atMost"]

    var atLeast: Int?
    var atMost: Int?

    static func exactly(_ count: Int) -> Self { .init(atLeast: count, atMost: count) }

    func holds(for count: Int) -> Bool { count >= atLeast ?? .min && count <= atMost ?? .max }

    /// True if a bound is 0, so that a condition on each line or row may hold for an empty output.
    var namesZero: Bool { atLeast == 0 || atMost == 0 }

    /// `3`, `at least 2`, `at most 4`, `2 to 4`, `any number of`.
    var description: String {
        switch (atLeast, atMost) {
        case let (low?, high?): low == high ? "\(low)" : "\(low) to \(high)"
        case let (low?, nil): "at least \(low)"
        case let (nil, high?): "at most \(high)"
        case (nil, nil): "any number of"
        }
    }
}
