import Testing

@testable import LabCore
@testable import LabFile

@Suite struct ExamGuideTests {
    private static let file = """
        name: t
        machines: {a: {role: none}}
        steps:
          - name: one
            text: "# First\\nUse the command create."
            task: "Make one. ${run}"
            afterwards: It was create.
            on: a
            run: create one
            check: {on: a, run: list one, missing: use create}
          - {name: ask, text: "# Ask", answers: [{text: a, why: it is b}, {text: b, right: true}]}
          - {name: two, text: "# Second", on: a, run: create two, check: {on: a, run: list two, missing: there is no two}}
        """

    private func sit(
        hasResult: @escaping LessonGuide.HasResult = { _ in false }, _ body: (LessonFixture, LessonGuide) async throws -> Void
    ) async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        var lab = try lesson.lab.workspace(Self.file)
        lab.topology = ExerciseChoice([1, 2, 3], allowsHelp: false).applied(to: lab.topology)
        _ = try await MachineReconciler(lab).run()
        try await lesson.learn(in: lab, hasResult: hasResult) { try await body(lesson, $0) }
    }

    @Test func `no text gives the solution away`() async throws {
        try await sit { lesson, guide in
            await guide.noteAttempt()
            try await lesson.wait("the check") { $0.missing != nil }
            #expect(lesson.view.task == "Make one. " && lesson.view.feedback == nil)
            lesson.names = ["one"]
            try await lesson.wait("the point") { $0.phase == .done }
            #expect(!lesson.view.texts.joined().contains("create"))
        }
    }

    @Test func `a student who has closed the page passes`() async throws {
        try await sit { lesson, guide in
            try await lesson.wait("the check") { $0.missing != nil }
            await guide.setPaused(true)
            try await Task.sleep(for: .seconds(1.5))
            lesson.names = ["one"]
            try await lesson.wait("the point") { $0.exercises[0].outcome == .passed }
        }
    }

    @Test func `the last check sees what was done a moment ago`() async throws {
        try await sit { lesson, guide in
            try await lesson.wait("the check") { $0.missing != nil }
            await guide.setPaused(true)
            #expect(try await guide.checkOnceMore()?.exercises[0].outcome == nil)
            lesson.names = ["one"]
            #expect(try await guide.checkOnceMore()?.exercises[0].outcome == .passed)
        }
    }

    @Test func `a postponed exercise is not passed, and a question takes one answer`() async throws {
        try await sit { lesson, guide in
            try await lesson.wait("the check") { $0.missing != nil }
            await guide.send(.skip)
            try await lesson.wait("the question") { $0.current == 1 && $0.phase == .learning }
            #expect(lesson.names == ["one"])
            await guide.send(.answer(0))
            try await lesson.wait("the answer") { $0.phase == .done }
            #expect(lesson.view.exercises.map(\.outcome) == [.postponed, .wrong, nil])
            #expect(lesson.view.afterwards == nil && !lesson.view.exercises[0].isSolved)
        }
    }

    @Test func `exercises with a result are passed over`() async throws {
        try await sit(hasResult: { $0 < 2 }) { lesson, _ in
            try await lesson.wait("the open exercise") { $0.current == 2 && $0.missing != nil }
            #expect(lesson.names == ["one"])
        }
    }

    @Test func `a begun lesson keeps its text only if the new one needs a value of a finished step`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(Self.file)
        let lab = try lesson.lab.workspace(Self.file)
        var progress = LessonProgress()
        progress.position = .init(step: 1, name: "one")
        try lab.store.save(progress, of: lab.name)
        for (check, isKept) in [("list one", true), ("list two", false)] {
            let text = Self.file.replacing("\(check),", with: "\(check), capture: {id: {whole: true}},")
            let topology = try #require(TopologyReader.read(text).topology)
            let found = LabLocator.Found(topology: topology, file: lab.file, source: text, warnings: [])
            #expect(try await Workspace(found, fleet: lab.fleet, store: lab.store).source == (isKept ? Self.file : text))
        }
    }

    @Test func `outside of an exam, the message appears after an attempt`() async throws {
        let lesson = LessonFixture()
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(Self.file)
        try await lesson.learn(Self.file) { guide in
            try await lesson.wait("the check") { $0.missing != nil }
            #expect(lesson.view.feedback == nil && lesson.view.task?.contains("create one") == true)
            await guide.noteAttempt()
            try await lesson.wait("the message") { $0.feedback == "use create" }
        }
    }
}
