import Testing

@testable import LabSurvival

@Suite struct TrialAttemptsTests {
    private var attempts = TrialAttempts(of: TrialResult(.kill).trial)
    private let broken = TrialResult(trial: TrialResult(.kill).trial, error: "no manager")

    @Test mutating func `a loss on a busy computer counts, and the repetition finds the other damage`() {
        #expect(attempts.add(TrialResult(.kill, damage: .lostWrites).onBusyComputer) == .repeatWhenQuiet)
        #expect(attempts.add(broken) == .repeatNow)
        #expect(attempts.result.hasFailed)
        #expect(attempts.add(TrialResult(.kill, damage: .down)) == .stop)
        #expect(attempts.result.isConclusive && attempts.result.damages.map(\.kind) == [.down, .lostWrites])
    }

    @Test mutating func `one burst of other work costs no swarm`() {
        var burst = TrialResult(.kill)
        burst.record(load: HostLoad.limit + 1)
        #expect(!attempts.needsFewerSwarms(after: burst) && attempts.needsFewerSwarms(after: burst.onBusyComputer))
        #expect(attempts.add(burst, hadSpareSwarm: true) == .repeatNow)
        #expect(attempts.needsFewerSwarms(after: burst) && !attempts.needsFewerSwarms(after: TrialResult(.kill)))
    }

    @Test mutating func `a computer that stays busy gives no result`() {
        let decisions = [true, false, false, false].map {
            attempts.add(TrialResult(.kill).onBusyComputer, hadSpareSwarm: $0)
        }
        #expect(decisions == [.repeatNow, .repeatWhenQuiet, .repeatWhenQuiet, .stop])
        #expect(attempts.result.error?.hasPrefix("no result") == true)
    }

    @Test(arguments: [false, true]) mutating func `an error is repeated once, and a timeout never`(hasTimedOut: Bool) {
        #expect(attempts.add(broken, hasTimedOut: hasTimedOut) == (hasTimedOut ? .stop : .repeatNow))
        #expect(attempts.add(broken) == .stop)
    }
}
