/// The steps that the machines hold, now or in a snapshot.
struct History: Codable, Sendable, Equatable {
    /// The ID of the last ``StepRecord``; nil until the machines have come up.
    var lastRecord: Int?
    var scenario = ScenarioRecord()
    var drift = Drift.none
}

/// The distance that runs have put between the machines and their recorded steps. The user's own commands are not tracked.
enum Drift: String, Codable, Sendable, Comparable, CaseIterable {
    case none
    /// Steps are under way, or have failed, were skipped or ran more than once.
    case steps
    /// A test has had the machines, so they must not become the state to which a reset returns.
    case tests

    static func < (left: Drift, right: Drift) -> Bool { left.rank < right.rank }

    private var rank: Int { Self.allCases.prefix { $0 != self }.count }
}
