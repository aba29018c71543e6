import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

@Suite(.timeLimit(.minutes(5))) struct LessonUndoTests {
    private func lightLab(_ lesson: LessonFixture, settings: String, first: String = "") async throws -> Workspace {
        var lab = try lesson.lab.workspace(
            LessonFixture.lesson.replacing("steps:", with: "lesson: {\(settings)}\nsteps:")
                .replacing("    run: create one\n", with: "    run: create one\n    \(first)\n"))
        lab.setLight()
        _ = try await MachineReconciler(lab).run()
        return lab
    }

    @Test(arguments: [("restartable: true", "", true), ("restartable: true", "restartable: false", false), ("", "", false)])
    func `light machines restart from a checkpoint only where the lesson allows it`(
        settings: String, first: String, restarts: Bool
    ) async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        try await lesson.learn(in: lightLab(lesson, settings: settings, first: first)) { guide in
            try await lesson.wait("the first exercise") { $0.missing != nil }
            lesson.names = ["one"]
            try await lesson.wait("its end") { $0.phase == .done }
            await guide.send(.next)
            try await lesson.wait("the second exercise") { $0.current == 1 }
            await guide.send(.undo(to: 1))
            try await lesson.wait("the undo") { $0.rewinds == 1 && $0.phase == .learning }
            #expect(lesson.lab.fleet.calls.count { $0 == "create a" } == (restarts ? 1 : 2))
        }
    }

    @Test(arguments: [("create process", true), ("list process", false)])
    func `the steps after a restart decide whether the learner's checkpoint serves`(command: String, serves: Bool) async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let lab = try await lightLab(lesson, settings: "restartable: true", first: "afterRestart: {on: a, run: \(command)}")
        try await SnapshotManager(lab).take(.before(stepAfter: .init(step: 2, name: "one"), drift: nil))
        _ = try await LabBuilder(lab).reach(.step(2), from: .undoPoint()).progress
        #expect(lesson.names == (serves ? ["process"] : ["base", "one"]))
    }

    @Test func `a run with undos fails where a learner would lose work`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let lab = try await lightLab(lesson, settings: "restartable: true", first: "afterRestart: {on: a, run: list process}")
        var options = ScenarioRun.Options()
        options.triesUndo = true
        let failed = try #require(
            await ScenarioRun(lab, options: options).run(from: Arrival(method: .keep)).results.first { $0.hasFailed })
        #expect(failed.name == "look" && failed.complaint.contains("one: afterRestart 1"))
    }

    @Test func `a run with undos fails in a lesson that does not save light machines`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var options = ScenarioRun.Options()
        options.triesUndo = true
        let report = try await ScenarioRun(lightLab(lesson, settings: ""), options: options).run(from: Arrival(method: .keep))
        #expect(report.results.first { $0.hasFailed }?.complaint.contains("restartable: true") == true)
    }

    @Test func `the undo of a run keeps what a lab had before that run`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let lab = try lesson.lab.workspace(LessonFixture.lesson)
        _ = try await MachineReconciler(lab).run()
        try await SnapshotManager(lab).take(.before(stepAfter: .init(step: 1, name: "prepare"), drift: nil))
        let error = await #expect(throws: LabError.self) {
            try await LabBuilder(lab.within(RunScope(.borrowed))).reach(.step(1), from: .undoPoint())
        }
        #expect(error?.description.contains("--in-place") == true)
        #expect(!lesson.lab.fleet.calls.contains { $0.hasPrefix("rewind") })
    }

    @Test func `an undo removes a machine that the exercise has added, and keeps the others`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let before = try lesson.lab.workspace(LessonFixture.lesson)
        _ = try await MachineReconciler(before).run()
        try await SnapshotManager(before).take(.before(stepAfter: .init(step: 1, name: "prepare"), drift: nil))
        let lab = try lesson.lab.workspace(LessonFixture.lesson.replacing("{role: none}", with: "{role: none}, b: {role: none}"))
        _ = try await MachineReconciler(lab).run()
        _ = try await LabBuilder(lab).reach(.step(1), from: .undoPoint()).progress
        #expect(try await lab.machines().map(\.name) == ["a"])
        #expect(lesson.lab.fleet.calls.count { $0 == "create a" } == 1)
    }

    @Test(arguments: [true, false])
    func `a step needs the fault that it heals in a run, but not in an undo`(isProof: Bool) async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let lab = try fixture.workspace(
            "name: t\nstrict: true\nmachines: {a: none}\nsteps: [{fault: {heal: a}, proof: \(isProof)}, {text: Look}]")
        _ = try await MachineReconciler(lab).run()
        #expect(try await ScenarioRun(lab).run(from: Arrival(method: .keep)).results[0].hasFailed)
        #expect(try await LabBuilder(lab).reach(.step(1), from: .undoPoint()).progress.step == 1)
    }

    @Test func `the work of a learner who was ahead is saved, too`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var lab = try await lightLab(lesson, settings: "restartable: true")
        lab.topology.steps[2].exercise = nil
        lesson.names = ["one"]
        try await lesson.learn(in: lab) { _ in
            try await lesson.wait("the second exercise") { $0.current == 1 && $0.missing != nil }
            #expect(try SnapshotManager(lab).checkpoints().map(\.name) == ["step-3"])
        }
    }

    @Test func `an undo removes the checkpoints of the work that it takes back`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let lab = try lesson.lab.workspace(LessonFixture.lesson)
        _ = try await MachineReconciler(lab).run()
        try await lesson.learn(in: lab) { guide in
            try await lesson.wait("the first exercise") { $0.missing != nil }
            lesson.names = ["one"]
            try await lesson.wait("its end") { $0.phase == .done }
            lesson.names = []
            await guide.send(.undo(to: 0))
            try await lesson.wait("the undo") { $0.rewinds == 1 && $0.phase == .learning }
            #expect(try SnapshotManager(lab).checkpoints().map(\.name) == ["step-2"])
        }
    }

    @Test func `neither an undo to a later exercise nor a skipped preparation earns a point`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var lab = try lesson.lab.workspace(LessonFixture.lesson.replacing("run: create base", with: "run: list never, until: 1h"))
        lab.topology = ExerciseChoice([1, 3], allowsHelp: false).applied(to: lab.topology)
        _ = try await MachineReconciler(lab).run()
        try await lesson.learn(in: lab) { guide in
            try await lesson.wait("the preparation") { !$0.exercises.isEmpty }
            for command in [LessonGuide.Command.undo(to: 1), .skip] { await guide.send(command) }
            try await lesson.wait("the second exercise") { $0.current == 1 && $0.missing != nil }
            #expect(lesson.view.rewinds == 0 && lesson.view.exercises.map(\.outcome) == [.postponed, nil])
        }
    }

    @Test func `without help, a learner gets no solution`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var lab = try await lightLab(lesson, settings: "")
        lab.topology = ExerciseChoice([1], allowsHelp: false).applied(to: lab.topology)
        try await lesson.learn(in: lab) { guide in
            try await lesson.wait("the exercise") { $0.missing != nil && $0.hintsLeft == 0 }
            #expect(await guide.typedSolution().isEmpty)
            for command in [LessonGuide.Command.solve, .undo(to: 0)] { await guide.send(command) }
            try await lesson.wait("the undo") { $0.rewinds == 1 }
            #expect(lesson.names == ["base"])
        }
    }
}
