import LabCore
import Testing

@testable import LabSurvival

@Suite struct ScheduleTests {
    private func chains(_ project: Project, only: String, _ change: (inout Survey) -> Void = { _ in }) throws -> [[String]] {
        var survey = project.survey
        change(&survey)
        return Schedule(services: project.services, survey: survey).chains(of: try project.plan(only: only).trials).map {
            $0.map(\.id)
        }
    }

    @Test func `independent services have their trials at once, and the broken release last`() throws {
        let project = try Project("services: {web: {image: a}, worker: {image: b}}")
        #expect(
            try chains(project, only: "release,kill,update") == [
                ["update:web,update:worker"], ["kill:web,kill:worker", "release:web,release:worker"],
            ])
    }

    @Test func `services that can hide each other are apart`() throws {
        let project = try Project("services: {db: {image: a}, web: {image: b}}")
        let apart = [["kill:db"], ["kill:web"]]
        #expect(try chains(project, only: "kill") { $0.probes[0].needs = ["db"] } == apart)
        #expect(try chains(project, only: "kill") { $0.checkNeeds["web"] = ["db"] } == apart)
        #expect(try chains(project, only: "kill") { $0.isWebServer["db"] = false } == apart)
    }

    @Test func `a node is lost once in a chain`() throws {
        let project = try Project(web: "deploy: {replicas: 1}")
        #expect(try chains(project, only: "power,drain,blackout") == [["power:manager-2", "blackout"], ["drain:manager-2"]])
    }

    @Test(arguments: [
        ("web: {image: a}", "reboot:manager-2 leader blackout"),
        ("web: {image: a, deploy: {replicas: 3}}", "reboot:manager-2 power:manager-1 blackout"),
        ("a: {image: a}, b: {image: b}, c: {image: c}", "reboot:manager-2 reboot:manager-3 reboot:manager-1 blackout"),
    ])
    func `in the quick plan each service meets a reboot, and the leader is lost`(services: String, expected: String) throws {
        let project = try Project("services: {\(services)}")
        let plan = try SurvivalOptions().plan(for: project.services, on: project.layout)
        #expect(plan.trials.filter { $0.service == nil }.map(\.id).joined(separator: " ") == expected)
    }

    @Test func `the trial without a registry runs only on request`() throws {
        let project = try Project(web: "init: true")
        #expect(try project.plan(only: "registry").trials.map(\.id) == ["registry:manager-2"])
        #expect(try !project.plan(only: "manager-2").trials.contains { $0.kind == .registry })
    }
}

@Suite struct RoundOutcomeTests {
    private let project: Project
    private let round = Round(["db", "web"].map { Trial(kind: .kill, subject: $0) })

    init() throws { project = try Project("services: {db: {image: a}, web: {image: b}}") }

    private func outcome(failed: Int = 0, _ damages: (Damage.Kind, String)...) -> RoundOutcome {
        var whole = TrialResult(.kill, "db", failed: failed)
        whole.damages = damages.map { Damage(kind: $0, service: $1, text: "harm") }
        return RoundOutcome(of: round, whole: whole, survey: project.survey, options: SurvivalOptions())
    }

    @Test func `each trial gets the requests and the damage of its own service`() {
        let outcome = outcome(failed: 30, (.lostWrites, "db"))
        #expect(outcome.doubt == nil && outcome.isWhole)
        #expect(outcome.results.map(\.tally.failed) == [0, 30] && outcome.results.map(\.hasFailed) == [true, false])
    }

    @Test func `a loss of the user's writes separates the trials, and counts also if it does not happen again`() {
        let outcome = outcome((.lostWrites, ""))
        #expect(outcome.doubt != nil)
        let clean = [TrialResult(.kill, "db"), TrialResult(.kill)]
        #expect(outcome.addingLosses(to: clean).map(\.hasFailed) == [true, false])
        var second = clean[1]
        second.damages = [Damage(kind: .lostWrites, service: "", text: "again")]
        #expect(outcome.addingLosses(to: [clean[0], second]).map(\.hasFailed) == [false, true])
    }

    @Test func `a trial beside one that explains the user's loss does not pass`() throws {
        let outcome = outcome((.lostWrites, "db"), (.lostWrites, ""))
        #expect(outcome.doubt == nil)
        #expect(try project.report(outcome.results).verdict(of: outcome.results[1]) == .unknown)
    }

    @Test func `a service that still fails when another one has ended the round is tried alone`() {
        var whole = TrialResult(.release, "db", failed: 100)
        whole.outage = .never
        whole.damages = [Damage(kind: .down, service: "db", text: "")]
        let releases = Round(["db", "web"].map { Trial(kind: .release, subject: $0) })
        let outcome = RoundOutcome(of: releases, whole: whole, survey: project.survey, options: SurvivalOptions())
        #expect(outcome.doubt == "web has not answered in the end")
    }

    @Test func `a service that stays down is tried alone, on a new deployment`() {
        let outcome = outcome((.down, "web"))
        #expect(outcome.doubt != nil && !outcome.isWhole)
    }
}
