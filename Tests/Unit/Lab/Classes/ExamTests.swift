import Foundation
import Testing

@testable import LabClasses
@testable import LabCore
@testable import LabFile

@Suite struct ExamTests {
    private static let files = [
        "plain": """
        name: plain
        lesson: {goals: g, summary: s}
        machines: {a: none}
        steps:
          - {name: one, text: x, on: a, run: create one, check: {on: a, run: list one, capture: {id: {whole: true}}, missing: m}}
          - {name: look, text: x, on: a, run: list one, expect: {stdout: one}}
          - {name: ask, text: x, answers: [{text: a, right: true}, {text: b}]}
          - {name: two, text: x, hint: h, on: a, run: 'create ${id}', check: {on: a, run: list two, missing: m}}
          - {name: last, on: a, run: clear}
          - {name: three, text: x, on: a, run: create three, check: {on: a, run: list three, missing: m}}
        """,
        "puzzles": "name: puzzles\nmachines: {a: none}\nsteps:\n"
            + (1...6).map {
                "  - {name: p\($0), text: x, break: {on: a, run: b}, on: a, run: r, check: {on: a, run: c, missing: m}}\n"
            }
            .joined(),
        "given": """
        name: given
        machines: {a: none}
        steps:
          - {text: 'Type ${run}', on: a, run: create one, check: {on: a, run: c, missing: m}}
          - {text: "# Two\\nIdea", task: "Goal\\n```bash\\ncreate two\\n```", on: a, run: r, check: {on: a, run: c, missing: m}}
        """,
        "reading": "name: reading\nmachines: {a: none}\nsteps: [{text: x}]",
    ]

    private func lesson(_ name: String) throws -> Topology { try #require(TopologyReader.read(Self.files[name] ?? "").topology) }

    private func exam(_ words: String..., allowsHelp: Bool = false) throws -> Exam {
        try Exam(words, allowsHelp: allowsHelp) { (try lesson($0), URL(filePath: "/\($0).yaml")) }
    }

    private func view(_ results: [(isDone: Bool, isSolved: Bool)], _ phase: LessonView.Phase = .learning) -> LessonView {
        var view = LessonView()
        view.exercises = results.map {
            .init(title: "", step: 0, isDone: $0.isDone, isSolved: $0.isSolved, outcome: $0.isDone ? .passed : nil)
        }
        (view.current, view.phase) = (results.firstIndex { !$0.isDone }, phase)
        return view
    }

    @Test(arguments: [("plain", [1, 3, 4, 5]), ("plain:4,1", [1, 4]), ("plain:1-4", [1, 3, 4]), ("plain: 3 – 4, 4", [3, 4])])
    func `an exam has the chosen exercises that can be graded`(word: String, numbers: [Int]) throws {
        #expect(try exam(word).sections.map(\.numbers) == [numbers])
    }

    @Test(arguments: [
        ("plain:2", "no exercise 2"), ("plain:6", "among 1, 3, 4, 5"), ("plain:4-1", "no list"), ("plain:", "no list"),
        ("plain:1;3", "no list"), ("plain:99999999999999999999", "no list"), ("puzzles:7", "no exercise 7"),
        ("reading", "no exercise with"), ("given:1", "does not give the solution"),
    ])
    func `a wrong choice is refused with its reason`(word: String, reason: String) {
        #expect(#expect(throws: LabError.self) { try exam(word) }?.description.contains(reason) == true)
    }

    @Test func `lab does the exercises before the chosen one, and captures their values`() throws {
        let asked = try exam("plain:4").lesson(ofSection: 0, from: lesson("plain"))
        #expect(asked.steps.map(\.name) == ["one", "one: done", "look", "two"])
        #expect(asked.steps.map { $0.exercise != nil } == [false, false, false, true])
        #expect(!asked.allowsHelp && asked.steps[3].exercise?.hints == [] && asked.syllabus.summary == nil)
        #expect(
            try exam("plain:4", allowsHelp: true).lesson(ofSection: 0, from: lesson("plain")).steps[3].exercise?.hints.count == 1)
    }

    @Test func `neighbours get different puzzles of the choice, and nobody gets one twice`() throws {
        let (exam, lesson) = (try exam("puzzles:2-5", "plain:1", "puzzles:2-5"), try lesson("puzzles"))
        let drawn = (100...103).map { student in
            [0, 2].map {
                exam.lesson(ofSection: $0, from: lesson.drawn(by: exam.seed(ofSection: $0, for: student))).steps.last?.name
            }
        }
        #expect(Set(drawn.map { $0[0] }) == ["p2", "p3", "p4", "p5"])
        #expect(drawn.allSatisfy { $0[0] != $0[1] } && drawn[0][1] != drawn[1][0])
        #expect(exam.labels == [["puzzles"], ["plain 1"], ["puzzles (2)"]])
        #expect(throws: LabError.self) { try self.exam("puzzles:2", "puzzles:2") }
    }

    @Test func `the first result counts, whatever the student undoes`() throws {
        var record = ExamRecord(for: try exam("plain:1-4"), seed: 1)
        record.follow(view([(true, true), (false, false), (false, false)]))
        var wrong = view([(true, false), (false, false), (false, false)])
        wrong.exercises[1].outcome = .wrong
        record.follow(wrong)
        record.follow(view([(true, false), (true, false), (true, false)]))
        record.follow(view([(false, false), (false, false), (false, false)]))
        #expect(record.marks == [[.shown, .wrong, .passed]] && record.points == 1)
    }

    @Test func `an exam asks for the task without its command`() throws {
        let asked = try exam("given").lesson(ofSection: 0, from: lesson("given"))
        #expect(asked.steps.compactMap { $0.exercise?.instructions(in: "en").trimmed } == ["# Two\n\nGoal"])
    }

    @Test func `steps that lab has repeated on another host earn no point`() throws {
        var record = ExamRecord(for: try exam("plain:1"), seed: 1)
        var repeated = view([(true, false)])
        repeated.exercises[0].outcome = nil
        record.follow(repeated)
        #expect(record.marks == [[.open]])
    }

    @Test func `a student returns to a section with an open exercise, but not to a finished one`() throws {
        var record = ExamRecord(for: try exam("plain:1", "plain:4", "puzzles"), seed: 1)
        for isPassed in [false, true] {
            record.follow(view([(isPassed, false)], .finished))
            record.hasFormerLab = false
        }
        let before = record
        record.turn(to: 1, after: LessonEffort())
        #expect(record == before && record.section == 2)
        record.turn(to: 0, after: LessonEffort())
        #expect(record.section == 0 && record.age > before.age)
        record.hasFormerLab = false
        record.follow(view([(true, false)], .finished))
        #expect(record.section == 2 && record.points == 2)
    }

    @Test func `a record of 06bdfc3c opens`() throws {
        let stored = """
            {"earlierEffort": {"hints": 0, "undos": 1, "wrongAnswers": 1}, "hasFormerLab": false,
             "marks": [["passed", "wrong", "shown"], ["open"]], "section": 1, "seeds": [8]}
            """
        let record = try JSONDecoder().decode(ExamRecord.self, from: Data(stored.utf8))
        #expect(record.points == 1 && record.age == (1, 3))
    }

    @Test func `the end of a section begins the next one, and the efforts add up`() throws {
        let exam = try exam("plain:1", "puzzles")
        var (record, end) = (ExamRecord(for: exam, seed: 1), view([(true, false)], .finished))
        (end.effort.hints, end.effort.finished) = (2, Date())
        #expect(record.effort(with: end.effort).finished == nil)
        record.follow(end)
        #expect(record.section == 1 && record.hasFormerLab && record.effort(with: end.effort).hints == 4)
        let lines = ClassResults.csv([(1, "Ada", nil), (2, "Bob", nil)], exam: exam, records: [1: record]).split(
            separator: "\r\n")
        #expect(lines[0].hasSuffix(#"message,points,"plain 1","puzzles",seeds"#))
        #expect(lines.dropFirst() == [#"1,"Ada",,,,,,,,,1,1,,8"#, #"2,"Bob",,,,,,,,,,,,"#])
    }
}
