import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

@Suite(.timeLimit(.minutes(2))) struct LessonGuideTests {
    @Test func `the lesson notices what the learner has done`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(LessonFixture.lesson)
        try await lesson.learn { guide in
            try await lesson.wait("the first exercise") { $0.current == 0 && $0.missing == "there is no one" }
            #expect(lesson.names == ["base"], "lab does the steps without text")
            #expect(lesson.view.exercises.map(\.title) == ["First", "Look", "Second"])
            #expect(LessonText(lesson.view.text).blocks == [.paragraph("Create it:"), .command("create one", on: .machine("a"))])
            await guide.send(.hint)
            try await lesson.wait("a hint") { $0.hints == ["try it"] && $0.hintsLeft == 1 }
            lesson.names.insert("one")
            try await lesson.wait("praise") { $0.phase == .done && $0.exercises[0].isDone }
            await guide.send(.next)
            try await lesson.wait("the second exercise") { $0.current == 1 && $0.isOpen }
            await guide.send(.next)
            try await lesson.wait("the third exercise") { $0.current == 2 && $0.missing != nil }
            lesson.names.insert("two")
            try await lesson.wait("praise") { $0.phase == .done }
            await guide.send(.next)
            try await lesson.wait("the end") { $0.phase == .finished && $0.exercises.allSatisfy(\.isDone) }
        }
    }

    @Test func `a learner who is ahead goes on at once`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(LessonFixture.lesson)
        lesson.names = ["one", "two"]
        try await lesson.learn { guide in
            try await lesson.wait("the exercise that only the learner can end") { $0.current == 1 }
            await guide.send(.next)
            try await lesson.wait("the end") { $0.phase == .finished }
        }
    }

    @Test func `a lesson continues where it was left`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(LessonFixture.lesson)
        try await lesson.learn { guide in
            try await lesson.wait("the first exercise") { $0.missing != nil }
            await guide.send(.solve)
            try await lesson.wait("praise") { $0.phase == .done }
            await guide.send(.next)
            try await lesson.wait("the second exercise") { $0.current == 1 }
            #expect(lesson.view.exercises[0].isSolved)
        }
        lesson.names = []
        try await lesson.learn { _ in try await lesson.wait("the same exercise") { $0.current == 1 && $0.exercises[0].isSolved } }
        #expect(lesson.names.isEmpty, "finished steps are not repeated")
    }

    @Test(arguments: [(false, false), (false, true), (true, true)])
    func `undo returns to the start of an exercise`(isLight: Bool, isBroken: Bool) async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var workspace = try lesson.lab.workspace(LessonFixture.lesson)
        if isLight {
            var topology = workspace.topology
            topology.isLight = true
            workspace = Workspace(
                topology: topology, file: workspace.file, source: workspace.source, fleet: workspace.fleet, store: workspace.store
            )
        }
        _ = try await LabUp(workspace).run()
        try await lesson.learn(in: workspace) { guide in
            try await lesson.wait("the first exercise") { $0.current == 0 && $0.phase == .learning }
            await guide.send(.solve)
            try await lesson.wait("praise") { $0.phase == .done }
            await guide.send(.next)
            try await lesson.wait("the second exercise") { $0.current == 1 && $0.phase == .learning }
            await guide.send(.next)
            try await lesson.wait("the third exercise") { $0.current == 2 && $0.phase == .learning }
            if isBroken { lesson.names = [] }
            await guide.send(.undo(to: 1))
            try await lesson.wait("the second exercise again") { $0.current == 1 && $0.rewinds == 1 && $0.phase == .learning }
        }
        let calls = lesson.lab.fleet.calls
        #expect(calls.contains("rewind step-3 a") != isLight)
        #expect(calls.contains("remove a") == isLight)
        // Machines in memory keep their objects, so the first checkpoint seems to be from a time after the damage.
        #expect(calls.contains("rewind step-2 a") == (isBroken && !isLight))
        #expect(lesson.names.contains("one"))
    }

    @Test func `a solution that does not satisfy its check can be passed`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let text = LessonFixture.lesson.replacing("run: create one", with: "run: create another")
        _ = try await lesson.lab.up(text)
        try await lesson.learn(text) { guide in
            try await lesson.wait("the first exercise") { $0.missing != nil }
            await guide.send(.next)
            await guide.send(.next)
            try await lesson.wait("the second exercise") { $0.current == 1 }
        }
    }

    // MARK: lab run

    private func verdicts(_ text: String, _ lesson: LessonFixture) async throws -> [StepResult.Verdict] {
        let report = try await LabRun(lesson.lab.workspace(text)).run()
        return report.results.map(\.verdict)
    }

    @Test func `a run proves the checks`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        #expect(try await verdicts(LessonFixture.lesson, lesson) == [.passed, .passed, .passed, .passed])
        // The second run finds everything done.
        guard case .failed(let reasons) = try await verdicts(LessonFixture.lesson, lesson)[1] else {
            Issue.record("the check cannot tell whether the exercise is done")
            return
        }
        #expect(reasons.first?.expected == "a check to fail before the solution")
    }

    @Test func `a run fails if a solution does not satisfy its check`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let text = LessonFixture.lesson.replacing("run: create one", with: "run: create another\n    timeout: 100ms")
        #expect(
            try await verdicts(text, lesson)[1] == .failed([Mismatch(expected: "exit status 0", actual: "it was 1")]))
    }
}
