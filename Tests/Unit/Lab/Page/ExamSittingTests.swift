import Foundation
import LabFakes
import Testing

@testable import LabClasses
@testable import LabCore
@testable import LabFile
@testable import LabPage

@Suite struct ExamSittingTests {
    @Test(arguments: [PageControl.Command.checkpoint("mine"), .rewind("step-1")])
    func `a student cannot go back to before a puzzle`(command: PageControl.Command) async throws {
        let root = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: root) }
        var exam = try #require(TopologyReader.read("name: t\nmachines: {a: none}").topology)
        exam.isExam = true
        let lab = Workspace(topology: exam, file: root, source: "", fleet: FakeFleet(), store: LabStore(root: root))
        await confirmation("the refusal") { refused in
            let control = PageControl(lab) { if $0.error?.contains("an exam has no checkpoints") == true { refused() } }
            await control.perform(command)
        }
    }

    @Test func `results outlast a crash of the server, and a move to another host`() throws {
        let stores = ["one", "two"].map {
            ClassStore(root: FileManager.default.temporaryDirectory.appending(path: UUID().uuidString), name: $0)
        }
        defer {
            for store in stores { try? FileManager.default.removeItem(at: store.folder.appending(path: "../..").standardized) }
        }
        let lesson = try #require(
            TopologyReader.read("name: t\nmachines: {a: none}\nsteps: [{text: x, check: {on: a, run: c, missing: m}}]").topology)
        let exam = try Exam(["t"], allowsHelp: false) { _ in (lesson, URL(filePath: "/t.yaml")) }
        func sitting(in store: ClassStore, known: ExamRecord?) throws -> ExamSitting {
            try ExamSitting(exam, of: .init(number: 1, key: "k", record: known), seed: 1, store: store) {}
        }
        var (first, view) = (try sitting(in: stores[0], known: nil), LessonView())
        let atStart = first.record
        view.exercises = [.init(title: "", step: 1, isDone: true, isSolved: false, outcome: .passed)]
        try first.follow(view)
        #expect(try sitting(in: stores[0], known: atStart).record.points == 1)
        #expect(try sitting(in: stores[1], known: first.record).record.points == 1)
        #expect(try sitting(in: stores[1], known: nil).record.points == 0)
    }
}
