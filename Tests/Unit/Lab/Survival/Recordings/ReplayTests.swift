import Testing

@testable import LabSurvival

/// Whole runs of `lab try --survive` in memory, on the observations of real swarms.
struct ReplayTests {
    @Test(arguments: Scenario.all) func `a stack gets the advice for its flaw, after the same steps as on a real swarm`(
        scenario: Scenario
    )
        async throws
    {
        let (report, swarm) = try await scenario.replay()
        #expect(swarm.deviations + swarm.unplayed == [], "after an intended change: make test-long TIER=recordings RECORD=1")
        try scenario.expectAdviceForFlaw(in: report)
    }

    @Test func `a sound stack survives the quick plan`() async throws {
        let report = try await Scenario.sound.replay().report
        #expect(report.results.map(\.trial.kind) == [.update, .release, .kill, .reboot, .leader, .blackout])
        #expect(report.verdicts.allSatisfy { $0 == .survived } && report.exitStatus == 0)
        let outages = Dictionary(uniqueKeysWithValues: report.results.map { ($0.trial.kind, $0.tally.outage.seconds) })
        // The real run has reported 0 s, 4.0 s and 16.4 s.
        #expect(outages[.update] == 0)
        #expect((3...5).contains(try #require(outages[.leader])))
        #expect((15...17.5).contains(try #require(outages[.blackout])))
    }

    @Test(arguments: [
        (Scenario.neverRestarted, Damage.Kind.down, SurvivalReport.Verdict.failed, Int32(1)),
        (.noHealthCheck, .down, .failed, 1),
        (.movingData, .lostData, .failed, 1),
        (.boundToANode, .waiting, .survived, 0),
        (.noRollback, .paused, .survived, 0),
    ])
    func `a damage decides on the verdict, and the advice ends it`(
        scenario: Scenario, damage: Damage.Kind, verdict: SurvivalReport.Verdict, status: Int32
    ) async throws {
        let report = try await scenario.replay().report
        #expect(report.results.flatMap(\.damages).map(\.kind) == [damage])
        #expect(report.verdicts == [verdict] && report.exitStatus == status)
        #expect(report.resultsWithAdvice.map { $0.damages.map(\.kind).contains(damage) } == [false])
    }

    @Test func `an outage only fails above the limit`() async throws {
        let short = try await Scenario.oneReplica.replay { $0.maxOutage = .seconds(3) }.report
        let long = try await Scenario.oneReplica.replay { $0.maxOutage = .seconds(10) }.report
        #expect(short.verdicts == [.failed] && long.verdicts == [.survived])
    }

    @Test func `a trial of a service that no probe needs has no verdict under a limit`() async throws {
        let report = try await Scenario.anonymousVolume.replay(adding: Self.accepting("lost-data")) { $0.maxOutage = .seconds(1) }
            .report
        #expect(report.verdicts == [.unknown])
    }

    @Test func `an accepted damage passes, and gets no advice`() async throws {
        let report = try await Scenario.movingData.replay(adding: Self.accepting("lost-data")).report
        #expect(report.verdicts == [.accepted] && report.exitStatus == 0 && report.advice.isEmpty)
    }

    @Test func `a busy computer gives no result`() async throws {
        let report = try await Scenario.oneReplica.replay(load: 30).report
        #expect(report.verdicts == [.error] && report.exitStatus == 2 && report.advice.isEmpty)
    }

    @Test func `a swarm that is still at work after the time limit gives no result`() async throws {
        let report = try await Scenario.oneReplica.replay { $0.chosenTimeout = .seconds(3) }.report
        #expect(report.results.first?.error?.contains("still busy") == true && report.exitStatus == 2)
    }

    @Test func `a proved advice is dropped if it makes another trial worse`() async throws {
        let report = try await Scenario.crowded.replay().report
        let sentence = try #require(report.droppedAdvice.first)
        #expect(sentence.contains("replicas: 2") && sentence.contains("\"update of web\" is worse"))
        #expect(report.advice.isEmpty && report.resultsWithAdvice.isEmpty)
    }

    @Test func `without advice only the trials themselves run`() async throws {
        let (report, swarm) = try await Scenario.oneReplica.replay { $0.seeksAdvice = false }
        #expect(report.proofs.isEmpty && swarm.unplayed.count == 1)
        #expect(report.causes.map(\.suggestions) == [["replicas: 2"]])
    }

    private static func accepting(_ finding: String) -> String {
        "x-swarmlab: {accept: [{finding: \(finding), reason: known}]}\n"
    }
}

extension SurvivalReport {
    fileprivate var verdicts: [Verdict] { results.map(verdict) }
}
