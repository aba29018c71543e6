import Testing

@testable import SwarmNodeRuntime

@Suite struct EngineHealthTests {
    /// Records checks at the given seconds, and returns the state after each.
    private func states(_ checks: [(second: Int, responds: Bool)]) -> [Bool] {
        var health = EngineHealth(timeout: .seconds(12))
        let start = ContinuousClock.now
        return checks.map { check in
            health.record(responds: check.responds, now: start + .seconds(check.second))
            return health.hasFailed
        }
    }

    @Test func `an engine that restarts has not failed`() {
        #expect(!states((0..<12).map { ($0, false) } + [(12, true)] + (13..<24).map { ($0, false) }).contains(true))
    }

    @Test func `a stopped engine has failed until it responds again`() {
        #expect(states((0...13).map { ($0, false) } + [(14, true)]).suffix(3) == [true, true, false])
    }

    @Test func `time while the host was suspended does not count`() {
        #expect(states([(0, true), (1, false), (3600, false), (3601, true)]) == [false, false, false, false])
    }
}
