import Foundation
import LabFakes
import LabFile
import MachineHost
import Testing

@testable import LabCore

@Suite struct CourseProgressTests {
    @Test(arguments: [(["a", "new", "c"], [2]), (["b", "a", "c"], [1]), (["a", "c"], []), (["a"], [])])
    func `the mark of a shown exercise outlasts a new name or place, but not its removal`(names: [String], marks: [Int]) throws {
        let steps = names.map { "{name: \($0), text: x}" }.joined(separator: ", ")
        var progress = LessonProgress()
        (progress.stepNames, progress.solved) = (["a", "b", "c"], [2])
        progress.adapt(to: try #require(TopologyReader.read("name: t\nmachines: {m: none}\nsteps: [\(steps)]").topology).steps)
        #expect(progress.solved == Set(marks))
    }

    private func lesson(_ name: String, order: Int) throws -> Topology {
        try #require(
            TopologyReader.read("name: \(name)\nlesson: {order: \(order)}\nmachines: {m: none}\nsteps: [{text: a}]").topology)
    }

    @Test func `lessons are in order, and stay finished without their machines`() throws {
        let root = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: root) }
        try FileManager.default.createDirectory(at: root, withIntermediateDirectories: true)
        let course = Course(store: MachineStore(root: root), labs: [try lesson("a", order: 2), try lesson("b", order: 1)])
        try course.finish("b")
        #expect(course.lessons().map(\.topology.name) == ["b", "a"] && course.lessons().map(\.isFinished) == [true, false])
        #expect(course.lesson(after: "b")?.name == "a" && course.lesson(after: "a") == nil)
    }

    @Test func `a second lesson with the same machines gets an instance`() throws {
        let store = MachineStore(root: TestFolder.path())
        defer { try? FileManager.default.removeItem(at: store.root) }
        let (first, second) = (try lesson("a", order: 1), try lesson("b", order: 2))
        let course = Course(store: store, labs: [first, second])
        #expect(course.instance(for: second) == nil)
        let labs = LabStore(root: store.root)
        let names = try #require(labs.lockNames())
        #expect(labs.lockNames() == nil && course.instance(for: second, isContested: true) == "b")
        names.release()
        try FileManager.default.createDirectory(at: store.folder(of: "m"), withIntermediateDirectories: true)
        try LabStore(root: store.root).write(LabState(name: "a", file: "", source: ""))
        #expect(course.instance(for: first) == nil && course.instance(for: second) == "b")
    }
}
