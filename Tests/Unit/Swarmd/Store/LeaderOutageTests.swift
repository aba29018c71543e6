import Testing

@testable import SwarmStore

@Suite struct LeaderOutageTests {
    private let start = ContinuousClock.now

    private func deadline(_ outage: inout LeaderOutage, requestAt second: Int, now: Int? = nil) -> Duration {
        outage.deadline(forRequestFrom: start + .seconds(second), timeout: .seconds(5), now: start + .seconds(now ?? second))
            - start
    }

    @Test func `only the first requests wait for a new leader`() {
        var outage = LeaderOutage()
        #expect(deadline(&outage, requestAt: 0) == .seconds(5))
        #expect(deadline(&outage, requestAt: 0, now: 4) == .seconds(5))
        #expect(deadline(&outage, requestAt: 3, now: 5) == .seconds(5))
        #expect(deadline(&outage, requestAt: 8) == .seconds(9))
    }

    @Test func `an outage ends with a response or without requests`() {
        var outage = LeaderOutage()
        #expect(deadline(&outage, requestAt: 0) == .seconds(5))
        outage.end()
        #expect(deadline(&outage, requestAt: 4) == .seconds(9))
        #expect(deadline(&outage, requestAt: 20) == .seconds(25))
    }
}
