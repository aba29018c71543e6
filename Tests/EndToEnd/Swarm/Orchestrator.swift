import Foundation

/// The orchestrator under test: Docker's own Swarm mode as the reference, or swarmd.
enum Orchestrator: String, CaseIterable, Sendable {
    case engine
    case swarmd

    /// Orchestrators listed in the variable `ORCHESTRATORS`, separated by spaces; both by default.
    static let underTest = ProcessInfo.processInfo.environment["ORCHESTRATORS"].map(named) ?? allCases

    private static func named(in names: String) -> [Orchestrator] {
        let chosen = names.split(separator: " ").compactMap { Orchestrator(rawValue: String($0)) }
        return allCases.filter(chosen.contains)
    }

    /// For tests of swarmd's own features, and tests that take a minute with the original.
    static let swarmdOnly = underTest.filter { $0 == .swarmd }
}
