import Foundation
import Testing

@testable import LabFile

/// The rules for the shipped lessons.
@Suite struct CourseTests {
    static let lessons = LabFilesTests.labs.filter { (try? read($0).isLesson) ?? true }

    private static func read(_ file: String) throws -> Topology {
        try TopologyReader.read(file: LabFilesTests.folder.appending(path: file)).topology
    }

    @Test(arguments: lessons) func `a lesson is complete in both languages`(file: String) throws {
        let lesson = try Self.read(file)
        let syllabus = lesson.syllabus
        #expect(syllabus.order != nil && syllabus.level != nil && syllabus.duration != nil && syllabus.part != nil)
        #expect(syllabus.picture.flatMap(LessonFolder(LabFilesTests.folder).picture) != nil)
        #expect(lesson.silentChecks.isEmpty)
        // The learner's shells name their machines so.
        for name in lesson.machines.map(\.name) { #expect(try MachineSelection(name).machines(of: lesson) == [name]) }
        let exercises = lesson.steps.compactMap(\.exercise)
        for text in [syllabus.title, syllabus.goals, syllabus.summary] + exercises.map(\.text) {
            #expect(text?.languages == ["en", "fr"])
        }
        for step in lesson.steps where step.exercise?.checks.isEmpty == false {
            #expect(step.exercise?.mistakes.isEmpty == false, "\(step.name) has no typical mistake")
            guard syllabus.part != .tutorials else { continue }
            for text in [step.exercise?.task, step.exercise?.afterwards] {
                #expect(text?.languages == ["en", "fr"], "\(step.name)")
            }
        }
    }

    @Test(arguments: lessons) func `an exercise that does not give its command has another right solution`(file: String) throws {
        for step in try Self.read(file).steps {
            guard let exercise = step.exercise, !exercise.checks.isEmpty, case let text = exercise.instructions(in: "en") else {
                continue
            }
            let givesCommand = step.place == nil ? !LessonText(text).commands(on: .host).isEmpty : text.contains("${run}")
            #expect(givesCommand || !exercise.alternatives.isEmpty, "\(step.name)")
        }
    }

    @Test(arguments: lessons) func `light machines are saved after each exercise`(file: String) throws {
        let lesson = try Self.read(file)
        // A puzzle is the only exercise, and shared volumes need virtual machines.
        guard lesson.puzzles == 0, lesson.name != "shared-volumes" else { return }
        #expect(lesson.steps.filter { $0.exercise?.isRestartable == false }.map(\.name) == [])
    }

    @Test func `the course forms a swarm only once`() throws {
        let course = try Self.lessons.map(Self.read).filter { $0.syllabus.part != .tutorials }
        #expect(course.filter(\.managers.isEmpty).map(\.name) == ["first-steps"])
    }

    @Test(arguments: lessons) func `texts suit every user interface, and have their pictures`(file: String) throws {
        let lesson = try Self.read(file)
        let texts =
            lesson.steps.compactMap(\.exercise).flatMap { [$0.text] + $0.otherTexts } + [lesson.syllabus.goals].compactMap(\.self)
        for text in texts.flatMap(\.versions).map(\.text) {
            #expect(!text.contains(#/\b(tab|onglet|press|appuyez|F[1-9])\b/#), "\(text)")
            let pictures = LessonFolder(LabFilesTests.folder.appending(path: file)).pictures(in: text)
            #expect(pictures.count == text.ranges(of: "![").count, "\(text)")
        }
    }

    @Test func `twenty seeds in a row give twenty puzzles`() throws {
        let lab = try Self.read("broken.yaml")
        let drawn = (7...26).map { lab.drawn(by: $0) }
        #expect(drawn.allSatisfy { $0.steps.count { $0.exercise != nil } == 1 })
        #expect(Set(drawn.compactMap { $0.steps.last?.name }).count == 20)
        #expect(lab.drawn(by: 1).variables["worker"] != lab.drawn(by: 21).variables["worker"])
        for seed in [Int.min, -1, 0, Int.max] { #expect(lab.drawn(by: seed).puzzles == 1) }
    }

    @Test func `a lesson shows no picture from outside of its folder`() {
        let folder = LessonFolder(LabFilesTests.folder.appending(path: "broken.yaml"))
        #expect(
            folder.pictures(in: "![a](../docs/page.png) <img src='diagrams/data.svg'>").keys.sorted() == ["diagrams/data.svg"])
    }
}
