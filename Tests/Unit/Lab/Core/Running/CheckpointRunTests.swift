import Foundation
import LabFakes
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

/// Steps that create checkpoints and rewind, and runs that continue from a checkpoint.
@Suite struct CheckpointRunTests {
    private func report(_ text: String, _ fixture: LabFixture, options: LabRun.Options = .init()) async throws -> RunReport {
        try await LabRun(fixture.workspace(text), options: options).run()
    }

    @Test func `steps create checkpoints, rewind, suspend and resume`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let text = """
            name: k
            managers: {count: 3, names: "m{n}"}
            steps:
              - checkpoint: well
              - fault: {kill: m1}
              - rewind: well
              - {run: "true", on: m1}
              - suspend: true
              - wait: 1ms
              - resume: true
              - {run: "true", on: m2}
            """
        let report = try await report(text, fixture)
        #expect(report.results.map(\.verdict) == Array(repeating: .passed, count: 8))
        #expect(report.results[0].command == "lab checkpoint k well")
        #expect(report.results[2].command == "lab rewind k well")
        #expect(report.results[2].output.hasPrefix("rewound to checkpoint \"well\" in "))
        #expect(report.results[6].output.hasPrefix("3 machines in "))
        let calls = fixture.fleet.calls.filter { !$0.hasPrefix("create") && !$0.hasPrefix("remove ") }
        #expect(
            calls == [
                "checkpoint well m1 m2 m3", "kill m1", "rewind well m1 m2 m3", "m1$ true", "suspend m1 m2 m3", "resume m1 m2 m3",
                "m2$ true",
            ])
        #expect(fixture.store.labs().isEmpty)
    }

    @Test func `a rewind without recovery is an error in the report`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let text = """
            name: k
            managers: {count: 3, names: "m{n}"}
            steps:
              - checkpoint: well
              - {run: late, on: m1}
              - {rewind: well, timeout: 100ms}
              - {run: never, on: m1}
            """
        let fleet = FakeFleet { _, _ in CommandResult(status: 0) }
        let late = LabFixture(fleet)
        defer { late.end() }
        let workspace = try late.workspace(text)
        _ = try await MachineReconciler(workspace).run()
        fleet.swarms.state.withLock { $0.late = ["m3": 0] }
        var watched = workspace
        watched.events = { event in
            if case .stepFinished(let result, _) = event, result.number == 2 {
                fleet.swarms.state.withLock { $0.late = ["m3": .max] }
            }
        }
        let report = try await LabRun(watched).run()
        #expect(report.exitStatus == 2)
        guard case .error(let reason) = report.results[2].verdict else { return #expect(Bool(false), "it passed") }
        #expect(reason.contains("m3 is down"))
        #expect(JUnit.document(report).contains("<error message=\"the swarm of lab &quot;k&quot; has not recovered"))
        #expect(report.results[3].verdict == .skipped("step 3 did not pass"))
    }

    @Test func `retries repeat the expectations, not the rewind`() async throws {
        let count = Mutex(0)
        let fixture = LabFixture(
            FakeFleet(onHost: { _ in
                let now = count.withLock {
                    $0 += 1; return $0
                }
                return CommandResult(stdout: now < 3 ? "no\n500" : "yes\n200")
            }))
        defer { fixture.end() }
        let text = """
            name: k
            machines: {m1: manager}
            steps:
              - checkpoint: well
              - {rewind: well, expect: {http: {url: "http://192.0.2.1/"}}, until: {within: 20s, every: 1ms}}
            """
        let report = try await report(text, fixture)
        #expect(report.results[1].verdict == .passed)
        #expect(report.results[1].tries == 3)
        #expect(fixture.fleet.calls.count { $0.hasPrefix("rewind") } == 1)
    }

    let tutorial = """
        name: t
        machines: {a: {role: none}, b: {role: none}}
        variables: {constant: c}
        steps:
          - {name: one, run: token, on: a, capture: {token: 'T-\\d+'}}
          - {name: two, run: "export CITY=Bremen; cd /usr", on: host}
          - {name: three, run: "use ${token} ${constant}", on: b}
          - {name: four, run: 'echo "$CITY $PWD"', on: host, expect: {stdout: Bremen /usr}}
        """

    private func tutorialFixture() -> LabFixture {
        let count = Mutex(0)
        return LabFixture(
            FakeFleet { _, command in
                guard command == "token" else { return CommandResult(status: 0) }
                let now = count.withLock {
                    $0 += 1; return $0
                }
                return CommandResult(stdout: "T-\(now)\n")
            })
    }

    @Test func `every step gets a checkpoint and the lab stays up`() async throws {
        let fixture = tutorialFixture()
        defer { fixture.end() }
        #expect(try await report(tutorial, fixture, options: .init(runner: .init(createsCheckpoints: true))).exitStatus == 0)
        let saved = try SnapshotManager(fixture.workspace(tutorial)).checkpoints()
        #expect(saved.map(\.name) == ["step-1", "step-2", "step-3", "step-4"])
        #expect(saved.map { $0.progress?.step } == [0, 1, 2, 3])
        #expect(saved.map { $0.progress?.name } == ["", "one", "two", "three"])
        #expect(saved.map { $0.progress?.captured } == [[:], ["token": "T-1"], ["token": "T-1"], ["token": "T-1"]])
        let calls = fixture.fleet.calls.filter { $0.hasPrefix("checkpoint") || $0.contains("$ ") }
        #expect(calls.prefix(3) == ["checkpoint step-1 a b", "a$ token", "checkpoint step-2 a b"])
    }

    @Test func `a run continues with captured and exported variables`() async throws {
        let fixture = tutorialFixture()
        defer { fixture.end() }
        _ = try await report(tutorial, fixture, options: .init(runner: .init(createsCheckpoints: true)))
        let before = fixture.fleet.calls.count
        let again = try await report(tutorial, fixture, options: .init(from: "step-3"))
        #expect(
            again.results.map(\.verdict) == [
                .skipped("before checkpoint \"step-3\""), .skipped("before checkpoint \"step-3\""), .passed, .passed,
            ])
        #expect(again.exitStatus == 0)
        #expect(
            Array(fixture.fleet.calls[before...]) == ["rewind step-3 a b", "b$ use T-1 c", "$ echo \"$CITY $PWD\""],
            "token and the host's session are those of before")
        #expect(fixture.fleet.names == ["a", "b"])
    }

    @Test func `a new run replaces the step checkpoints`() async throws {
        let fixture = tutorialFixture()
        defer { fixture.end() }
        let options = LabRun.Options(runner: .init(createsCheckpoints: true))
        _ = try await report(tutorial, fixture, options: options)
        try await SnapshotManager(fixture.workspace(tutorial)).create("mine")
        var only = options
        only.runner.only = try Pattern("^one$")
        _ = try await report(tutorial, fixture, options: only)
        #expect(try SnapshotManager(fixture.workspace(tutorial)).checkpoints().map(\.name) == ["mine", "step-1"])
    }

    @Test func `a run only continues from a matching checkpoint`() async throws {
        let fixture = tutorialFixture()
        defer { fixture.end() }
        let notUp = await #expect(throws: LabError.self) {
            _ = try await report(tutorial, fixture, options: .init(from: "step-3"))
        }
        #expect(notUp?.description == "lab \"t\" is not up (lab up t)")
        _ = try await report(tutorial, fixture, options: .init(runner: .init(createsCheckpoints: true)))
        try await SnapshotManager(fixture.workspace(tutorial)).create("mine")
        let byHand = await #expect(throws: LabError.self) {
            _ = try await report(tutorial, fixture, options: .init(from: "mine"))
        }
        #expect(
            byHand?.description == """
                checkpoint "mine" was not created by a run, so there is no step to continue from
                Checkpoints created by a run: step-1, step-2, step-3, step-4
                """)
        let renamed = tutorial.replacing("name: two", with: "name: zwei")
        let changed = renamed.replacing("Bremen;", with: "Berlin;")
        let other = await #expect(throws: LabError.self) {
            _ = try await report(changed, fixture, options: .init(from: "step-3"))
        }
        #expect(
            other?.description.hasPrefix(
                "the lab file has changed: checkpoint \"step-3\" was created after step 2, \"two\", which is now \"zwei\"\n")
                == true
        )
        #expect(fixture.fleet.calls.allSatisfy { !$0.hasPrefix("rewind") })
        let continued = try await report(renamed, fixture, options: .init(from: "step-3"))
        #expect(continued.results.map(\.verdict).suffix(2) == [.passed, .passed], "only the name of a step has changed")
    }

    @Test func `the former name of a changed step still selects it, and matches its checkpoint`() async throws {
        let fixture = tutorialFixture()
        defer { fixture.end() }
        let former = "name: t\nmachines: {a: none}\nsteps: [{name: old, wait: 1ms}, {wait: 1ms}]"
        _ = try await report(former, fixture, options: .init(runner: .init(createsCheckpoints: true)))
        let changed = former.replacing("name: old, wait: 1ms", with: "name: new, aliases: old, wait: 2ms")
        #expect(try await report(changed, fixture, options: .init(from: "step-2")).results.last?.verdict == .passed)
        let selected = try await report(changed, fixture, options: .init(runner: .init(only: Pattern("^old$"))))
        #expect(selected.results.map(\.verdict) == [.passed, .skipped("not selected")])
    }

    @Test func `a pattern that selects no step is refused before anything is created`() async throws {
        let fixture = tutorialFixture()
        defer { fixture.end() }
        let error = await #expect(throws: LabError.self) {
            _ = try await report(tutorial, fixture, options: .init(runner: .init(only: Pattern("^zwei$"))))
        }
        #expect(error?.description.hasSuffix("Its steps: one, two, three, four") == true)
        #expect(fixture.fleet.calls.isEmpty)
    }

    @Test func `a run creates checkpoints while a machine is off`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let text = """
            name: t
            machines: {a: {role: none}, b: {role: none}}
            steps:
              - fault: {kill: b}
              - {run: "true", on: a}
              - fault: {start: b}
              - {run: "true", on: b}
            """
        let workspace = try fixture.workspace(text)
        let report = try await LabRun(workspace, options: .init(runner: .init(createsCheckpoints: true))).run()
        #expect(report.exitStatus == 0)
        #expect(try SnapshotManager(workspace).checkpoints().map(\.name) == ["step-1", "step-2", "step-3", "step-4"])
    }

    @Test func `a failed checkpoint fails its step`() async throws {
        let fixture = tutorialFixture()
        defer { fixture.end() }
        _ = try await fixture.up(tutorial)
        fixture.fleet.state.withLock { $0.failing = ["checkpoint"] }
        let report = try await report(tutorial, fixture, options: .init(runner: .init(createsCheckpoints: true)))
        #expect(report.results[0].verdict == .error("cannot create the checkpoint before the step: no space left on device"))
        #expect(report.results[1].verdict == .skipped("step 1 did not pass"))
        #expect(report.exitStatus == 2)
    }
}
