import LabFakes
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

@Suite(.timeLimit(.minutes(5))) struct ExerciseTestTests {
    /// Runs the steps without waiting for the time limits of checks.
    private func run(_ lab: Workspace, _ options: ScenarioRun.Options = .init()) async throws -> RunReport {
        try await VirtualClock.run { try await ScenarioRun(lab, options: options).run(from: Arrival(method: .keep)) }
    }

    /// Returns what `lab run` says about an exercise whose checks ignore the option of its solution.
    private func complaint(_ keys: String, variants: Bool = false) async throws -> String {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var lab = try lesson.lab.workspace(
            """
            name: t
            machines: {a: {role: none}}
            steps:
              - {on: a, run: clear}
              - {text: x, on: a, run: create one --force, timeout: 2s, check: {on: a, run: list one, missing: none}, \(keys)}
              - {on: a, run: list one}
            """)
        lab.setLight()
        _ = try await MachineReconciler(lab).run()
        var options = ScenarioRun.Options()
        options.variants = variants ? try Pattern("^") : nil
        let results = try await run(lab, options).results
        guard case .failed(let reasons) = results[1].verdict else { return results[1].hasFailed ? results[1].complaint : "" }
        #expect(results[2].verdict == .passed, "the lesson goes on")
        return reasons.map(\.expected).joined(separator: ", ")
    }

    @Test(arguments: [
        ("run: create one again, undo: remove one", ""),
        ("run: create one again", ""),
        ("run: create another", "the checks to accept alternative 1 of step 2"),
        ("run: list nothing", "alternative 1 of step 2 to succeed"),
        ("run: create one, undo: remove another", #"the exercise is still done after "undo" of alternative 1 of step 2"#),
    ])
    func `a run proves other right solutions`(alternative: String, expected: String) async throws {
        #expect(try await complaint("alternatives: [{\(alternative)}]") == expected)
    }

    @Test func `a refused alternative names the check that fails`() async throws {
        let text = try await complaint("alternatives: [{run: create another, undo: list nothing}]")
        #expect(
            text.hasPrefix("expected the checks to accept alternative 1 of step 2, but one fails: expected exit status 0, but "))
    }

    @Test func `a failed undo does not hide that its alternative has failed`() async throws {
        let text = try await complaint("alternatives: [{run: list nothing, undo: list one}]")
        #expect(text.hasPrefix("expected alternative 1 of step 2 to succeed, but "))
        #expect(text.contains(#""undo" of alternative 1 of step 2 has failed"#))
    }

    @Test(arguments: [
        ("{run: damage}", "; then cannot return to the start of the exercise", 1),
        ("{run: damage, undo: wipe}", "expected exit status 0", 2),
    ])
    func `a later failure does not hide that an alternative has failed`(alternative: String, later: String, count: Int)
        async throws
    {
        let isDamaged = Mutex(false)
        let fixture = LabFixture(
            FakeFleet { _, command in
                if command == "damage" { isDamaged.withLock { $0 = true } }
                let fails = command == "list" || command != "wipe" && isDamaged.withLock { $0 }
                return CommandResult(status: fails ? 1 : 0, stdout: "")
            })
        defer { fixture.end() }
        let exercise = "text: x, on: a, run: create, timeout: 2s, check: {on: a, run: list}, alternatives: [\(alternative)]"
        var lab = try fixture.workspace("name: t\nmachines: {a: none}\nsteps: [{on: a, run: setup}, {\(exercise)}]")
        lab.setLight()
        _ = try await MachineReconciler(lab).run()
        let reasons = try await run(lab).results[1].reasons
        #expect(reasons.last?.hasPrefix("expected alternative 1 of step 2 to succeed") == true)
        #expect(reasons.first?.contains(later) == true)
        #expect(reasons.count == count)
    }

    @Test func `a variant that gets Done is reported, unless it is listed as right`() async throws {
        #expect(try await complaint("hint: h") == "")
        #expect(try await complaint("hint: h", variants: true) == #"a check to refuse the variant "without --force""#)
        #expect(try await complaint("accepts: without --force", variants: true) == "")
    }

    @Test func `a variant that cannot run is an error, and no refusal`() async throws {
        let isDone = Mutex(false)
        let fixture = LabFixture(
            FakeFleet { _, command in
                if command == "create onex" { throw LabError("the machine does not answer") }
                if command == "clear" || command == "create one" { isDone.withLock { $0 = command != "clear" } }
                return CommandResult(status: command != "list" || isDone.withLock { $0 } ? 0 : 1, stdout: "")
            })
        defer { fixture.end() }
        var lab = try fixture.workspace(
            """
            name: t
            machines: {a: {role: none}}
            steps: [{on: a, run: clear}, {text: x, on: a, run: create one, check: {on: a, run: list, missing: none}}]
            """)
        lab.setLight()
        _ = try await MachineReconciler(lab).run()
        var options = ScenarioRun.Options()
        options.variants = try Pattern("^")
        let verdict = try await run(lab, options).results[1].verdict
        #expect(verdict == .error(#"the variant "onex for one" could not run: the machine does not answer"#))
    }

    @Test(arguments: [false, true])
    func `a later error does not hide that a variant got Done`(isInterrupted: Bool) async throws {
        let isDone = Mutex(false)
        let fixture = LabFixture(
            FakeFleet { _, command in
                if command.hasPrefix("create"), !command.hasSuffix("--force") {
                    throw isInterrupted ? CancellationError() : LabError("the machine does not answer")
                }
                if command == "clear" || command.hasPrefix("create") { isDone.withLock { $0 = command != "clear" } }
                return CommandResult(status: command != "list" || isDone.withLock { $0 } ? 0 : 1, stdout: "")
            })
        defer { fixture.end() }
        let exercise = "text: x, on: a, run: create one --force, check: {on: a, run: list, missing: none}"
        var lab = try fixture.workspace("name: t\nmachines: {a: none}\nsteps: [{on: a, run: clear}, {\(exercise)}]")
        lab.setLight()
        _ = try await MachineReconciler(lab).run()
        var options = ScenarioRun.Options()
        options.variants = try Pattern("^")
        let report = try await run(lab, options)
        let complaint = report.results[1].complaint
        #expect(complaint.hasPrefix(#"expected a check to refuse the variant "onex for one""#))
        #expect(complaint.hasSuffix(isInterrupted ? "; then interrupted" : "could not run: the machine does not answer"))
        #expect(report.interrupted == isInterrupted)
    }

    @Test(arguments: [
        ("check: {service: s}, accepts: [without nothing]", "has no variant"), ("check: {service: s, nodes: [b]}", #""b""#),
        ("check: {service: s, nodes: host}", "must be machines"),
        ("check: {service: s, nodes: a, specOnly: true}", "examines the tasks"),
        ("check: {service: s, specOnly: perhaps}", "specOnly"), ("restartable: true", #"needs a "check""#),
        ("check: {service: s}, afterRestart: {wait: 1s}", "needs restartable: true"),
    ])
    func `a wrong key of an exercise is named`(keys: String, message: String) {
        let file = "name: t\nmachines: {a: none}\nsteps: [{text: x, on: a, run: create one, \(keys)}]"
        #expect(TopologyReader.read(file).diagnostics.contains { $0.message.contains(message) })
    }

    @Test(arguments: [true, false])
    func `a puzzle needs new machines only if its solution does not take an attempt back`(isRestored: Bool) async throws {
        let state = Mutex((isHealthy: true, setups: 0))
        let fixture = LabFixture(
            FakeFleet { _, command in
                let isHealthy = state.withLock { state in
                    if command == "setup" { state = (true, state.setups + 1) }
                    if command.hasSuffix("mend") || command == "damage" { state.isHealthy = command != "damage" }
                    return state.isHealthy
                }
                let fails = command == "ask" && !isHealthy || command.hasSuffix("compare") && !isRestored
                return CommandResult(status: fails ? 1 : 0, stdout: "")
            })
        defer { fixture.end() }
        var lab = try fixture.workspace(
            """
            name: t
            machines: {a: none}
            steps:
              - {on: a, run: setup}
              - {text: x, break: {on: a, run: damage}, on: a, run: mend, alternatives: {run: sudo mend}, check: {on: a, run: ask}}
            """)
        lab.setLight()
        _ = try await MachineReconciler(lab).run()
        #expect(try await run(lab).exitStatus == 0)
        #expect(state.withLock { $0.setups } == (isRestored ? 1 : 2))
    }

    @Test func `a puzzle that mends itself fails the run`() async throws {
        let isBroken = Mutex(false)
        let fixture = LabFixture(
            FakeFleet { _, command in
                let fails = isBroken.withLock { isBroken in
                    defer { isBroken = command == "damage" }
                    return isBroken
                }
                return CommandResult(status: fails ? 1 : 0, stdout: "")
            })
        defer { fixture.end() }
        let puzzle = "text: x, break: {on: a, run: damage}, on: a, run: mend, check: {on: a, run: ask}"
        let lab = try fixture.workspace("name: t\nmachines: {a: none}\nsteps: [{\(puzzle)}]")
        _ = try await MachineReconciler(lab).run()
        #expect(try await run(lab).results.last?.complaint.contains("all of them hold already") == true)
    }

    @Test func `the search of one puzzle leaves the others out`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let puzzle = "text: x, break: {on: a, run: remove one}, on: a, run: create one, check: {on: a, run: list one, missing: m}"
        var lab = try lesson.lab.workspace(
            "name: t\nmachines: {a: none}\nsteps: [{on: a, run: create one}, {name: p, \(puzzle)}, {name: q, \(puzzle)}]")
        lab.setLight()
        _ = try await MachineReconciler(lab).run()
        var options = ScenarioRun.Options()
        options.variants = try Pattern("^q$")
        let passed = try await run(lab, options).results.filter { $0.verdict == .passed }
        #expect(passed.map(\.name) == ["create one", "q: healthy", "q: break 1", "q: broken", "q"])
    }

    @Test(arguments: [
        ("a 1\nb", "a 1"), ("a 1", nil), ("a &&\nb", nil), ("a; b\nc", nil), ("a \\\n 1\nb", nil), ("a |\nb", nil),
        ("a <<E\nE\nb", nil), ("a '1\n2'\nb", nil), ("if a\nthen\nb\nc\nfi", nil),
    ])
    func `only a whole command counts as the first line`(script: String, line: String?) {
        #expect(CommandOutline(script).firstLine.map(String.init) == line)
    }

    @Test func `a search that would try nothing is refused`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var runner = ScenarioRun.Options()
        runner.variants = try Pattern("look")
        let run = LabRun(try lesson.lab.workspace(LessonFixture.lesson), options: .init(runner: runner))
        let error = await #expect(throws: LabError.self) { try await run.run() }
        #expect(error?.description.hasSuffix("a check: one, two") == true)
    }

    @Test func `Done is not put together from two moments`() async throws {
        // The learner replaces the old object by the new one just after the first check has seen it.
        let present = Mutex("old")
        let fixture = LabFixture(
            FakeFleet { _, command in
                let seen = present.withLock { present in
                    defer { if command == "old" { present = "new" } }
                    return present
                }
                return CommandResult(status: ["old", "new"].contains(command) && command != seen ? 1 : 0, stdout: "")
            })
        defer { fixture.end() }
        let text = """
            name: t
            machines: {a: {role: none}}
            steps: [{text: x, check: [{on: a, run: old, missing: keep the old one}, {on: a, run: new, missing: add a new one}]}]
            """
        _ = try await fixture.up(text)
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        try await lesson.learn(in: fixture.workspace(text)) { _ in
            try await lesson.wait("the refusal") { $0.missing == "keep the old one" }
        }
    }
}
