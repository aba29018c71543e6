import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

@Suite(.timeLimit(.minutes(5))) struct LessonGuideTests {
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
        _ = try await MachineReconciler(workspace).run()
        let address = try #require(try await workspace.machines().first?.address)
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
        if isLight { #expect(lesson.lab.fleet.state.withLock { $0.requests.last?.address } == address) }
    }

    @Test func `a solution that does not satisfy its check can be passed`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let text = LessonFixture.lesson.replacing("run: create one", with: "run: create another")
        _ = try await lesson.lab.up(text)
        try await lesson.learn(text) { guide in
            try await lesson.wait("the first exercise") { $0.missing != nil }
            await guide.send(.skip)
            try await lesson.wait("the attempt") { $0.exercises[0].isSolved && $0.phase == .learning }
            await guide.send(.skip)
            try await lesson.wait("the second exercise") { $0.current == 1 }
        }
    }

    @Test func `next does not do an exercise, and skip does`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(LessonFixture.lesson)
        try await lesson.learn { guide in
            try await lesson.wait("the first exercise") { $0.missing != nil }
            await guide.send(.next)
            // Commands are obeyed in order.
            await guide.send(.hint)
            try await lesson.wait("a hint") { $0.hints.count == 1 }
            #expect(lesson.names == ["base"] && lesson.view.current == 0)
            await guide.send(.skip)
            try await lesson.wait("the second exercise") { $0.current == 1 && $0.exercises[0].isSolved }
        }
    }

    @Test(arguments: [LessonGuide.Command.skip, .undo(to: 0)])
    func `a step without text does not hold a learner`(command: LessonGuide.Command) async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let hidden =
            "  - {name: proved, proof: true, on: a, run: list never, until: 1h}\n  - {name: waits, on: a, run: list nothing, until: 1h}\n"
        let text = LessonFixture.lesson.replacing("  - name: look\n", with: hidden + "  - name: look\n")
        _ = try await lesson.lab.up(text)
        lesson.names = ["one"]
        try await lesson.learn(text) { guide in
            try await lesson.wait("the name of the slow step, and not that of the proof") { $0.phase == .preparing("waits") }
            lesson.names = []
            await guide.send(command)
            try await lesson.wait("an exercise") { $0.phase == .learning && $0.current == (command == .skip ? 1 : 0) }
        }
    }

    @Test func `a question explains wrong answers, and ends with a right one`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let text = LessonFixture.lesson.replacing(
            ##"text: "# Look""##, with: "text: Which?\n    answers: [{text: a, why: not a}, {text: b, right: true, why: yes b}]")
        _ = try await lesson.lab.up(text)
        lesson.names = ["one"]
        try await lesson.learn(text) { guide in
            try await lesson.wait("the question") { $0.answers == ["a", "b"] && !$0.isOpen }
            for command in [LessonGuide.Command.next, .answer(7), .answer(0)] { await guide.send(command) }
            try await lesson.wait("the reason") { $0.missing == "not a" && $0.effort.wrongAnswers == 1 }
            await guide.send(.answer(1))
            try await lesson.wait("praise") { $0.phase == .done && $0.afterwards == "yes b" }
        }
    }

    @Test func `a learner reads why a check cannot run, in their language`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let text = LessonFixture.lesson.replacing("Create it:", with: "At ${machine.a.ip}:").replacing(
            "list one, missing: there is no one", with: "'list one ${machine.a.ip}'")
        _ = try await lesson.lab.up(text)
        try await lesson.learn(text) { guide in
            try await lesson.wait("a message without an exit status") { $0.missing == "This is not done yet." }
            try await lesson.lab.fleet.power.kill("a")
            await guide.use(language: "fr")
            try await lesson.wait("the obstacle") { $0.missing == "`a` est éteinte : démarrez-la." }
            _ = await guide.typedSolution()
            await guide.use(language: "en")
            #expect(!lesson.view.text.contains("${"))
        }
    }

    @Test func `progress of a former release opens`() throws {
        let stored = #"{"hints": 1, "position": {"captured": {}, "name": "one", "step": 2}, "solved": [2]}"#
        let progress = try JSONDecoder().decode(LessonProgress.self, from: Data(stored.utf8))
        #expect(progress.position.step == 2 && progress.solved == [2] && progress.effort == nil)
    }

    @Test func `the marks of a former release follow their exercises into a longer lesson`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(LessonFixture.lesson)
        let stored = #"{"hints": 0, "position": {"captured": {}, "name": "one", "step": 2}, "solved": [2]}"#
        try Data(stored.utf8).write(to: lesson.lab.store.progressFile("t"))
        let longer = LessonFixture.lesson.replacing("  - name: one\n", with: "  - {name: new, text: New}\n  - name: one\n")
        // The second visit must not move them again.
        for current in [2, 3] {
            try await lesson.learn(longer) { guide in
                try await lesson.wait("the exercise") { $0.current == current && $0.phase == .learning }
                #expect(lesson.view.exercises.map(\.isSolved) == [false, true, false, false])
                await guide.send(.next)
                try await lesson.wait("the last exercise") { $0.current == 3 && $0.missing != nil }
            }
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

    @Test(arguments: [
        ("run: create wrong, says: no one, undo: list wrong", nil),
        ("run: create wrong, says: something else", #"the message after mistake 1 of step 2 to contain "something else""#),
        ("run: create one, says: no one", "a check to notice mistake 1 of step 2"),
    ])
    func `a run proves the messages of mistakes`(mistake: String, failure: String?) async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        let text = LessonFixture.lesson.replacing(
            "run: create one", with: "run: create one\n    timeout: 5s\n    mistakes: [{\(mistake)}]")
        let verdict = try await verdicts(text, lesson)[1]
        guard case .failed(let reasons) = verdict else { return #expect(verdict == .passed && failure == nil) }
        #expect(reasons.map(\.expected) == [failure])
    }

    private static let puzzles = """
        name: t
        machines: {a: {role: none}}
        steps:
          - {on: a, run: create one}
          - {name: secret, break: {on: a, run: remove one}, text: "# Symptom", check: &check {on: a, run: list one, missing: gone},
             on: a, run: create one, afterwards: the cause}
          - {name: other, break: {on: a, run: remove one}, text: "# Other", check: *check, on: a, run: create one}
        """

    @Test func `a learner gets one puzzle, and its cause afterwards`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        #expect(try await verdicts(Self.puzzles, lesson) == Array(repeating: .passed, count: 9))
        var workspace = try lesson.lab.workspace(Self.puzzles)
        workspace.settings.seed = 3
        workspace.topology = try workspace.settings.applied(to: workspace.topology)
        _ = try await MachineReconciler(workspace).run()
        #expect(try lesson.lab.store.load("t")?.settings.seed == 3)
        try await lesson.learn(in: workspace) { _ in
            try await lesson.wait("the symptom") { $0.exercises.map(\.title) == ["Symptom"] && $0.missing == "gone" }
            #expect(lesson.view.afterwards == nil)
            lesson.names = ["one"]
            try await lesson.wait("the cause") { $0.afterwards == "the cause" }
        }
    }
}
