import Foundation
import LabFile
import MachineHost

/// The shipped lessons in order, with a learner's progress.
public struct Course: Sendable {
    public struct Lesson: Sendable {
        public var topology: Topology
        public var exercises: Int
        /// The exercises that are done; nil while the lesson has no machines.
        public var done: Int?
        /// True if the learner has ever reached the end.
        public var isFinished: Bool
    }

    private let store: MachineStore
    private let topologies: [Topology]

    /// - Parameter store: the learner's own, or an instance that they have chosen.
    public init(store: MachineStore, labs: [Topology] = LabLocator.shipped()) {
        self.store = store
        func place(of lesson: Topology) -> (Int, Int, String) {
            (lesson.syllabus.part.flatMap(Syllabus.Part.allCases.firstIndex) ?? .max, lesson.syllabus.order ?? .max, lesson.name)
        }
        topologies = labs.filter(\.isLesson).sorted { place(of: $0) < place(of: $1) }
    }

    /// The pictures of the lessons as `data:` addresses, by the lessons' names.
    public func pictures() -> [String: String] {
        guard let folder = LabLocator.shippedFolder.map(LessonFolder.init) else { return [:] }
        return topologies.reduce(into: [:]) { $0[$1.name] = $1.syllabus.picture.flatMap(folder.picture) }
    }

    public func lessons() -> [Lesson] {
        let finished = finished()
        return topologies.map { whole in
            let labs = labs(of: whole)
            let state = try? labs.load(whole.name)
            let topology = whole.drawn(by: state?.settings.seed ?? 1)
            let position = labs.progress(of: whole.name)?.position.step ?? 0
            return Lesson(
                topology: whole, exercises: topology.steps.count { $0.exercise != nil },
                done: state.map { _ in topology.steps.prefix(position).count { $0.exercise != nil } },
                isFinished: finished.contains(whole.name))
        }
    }

    /// Returns the lesson that follows another one; nil after the last, and for a lesson outside of the course.
    public func lesson(after name: String) -> Topology? { topologies.drop { $0.name != name }.dropFirst().first }

    /// Returns the instance for a lesson whose machines have the same names as others of the learner; nil if it needs none.
    ///
    /// - Parameter isContested: true while another lesson is starting, whose machines may not exist yet.
    public func instance(for lesson: Topology, isContested: Bool = false) -> String? {
        guard store.instanceName == nil, lesson.conflictWithInstances == nil, !isUp(lesson, in: store) else { return nil }
        return isContested || isUp(lesson, in: store.instance(lesson.name)) || lesson.machines.contains { store.exists($0.name) }
            ? lesson.name : nil
    }

    private func labs(of lesson: Topology) -> LabStore {
        LabStore(root: (instance(for: lesson).map(store.instance) ?? store).root)
    }

    private func isUp(_ lesson: Topology, in store: MachineStore) -> Bool {
        (try? LabStore(root: store.root).load(lesson.name)) != nil
    }

    // MARK: The record

    /// The names of finished lessons. Unlike a lesson's progress, they outlast its machines.
    private var record: URL { store.root.appending(path: "finished-lessons.json") }

    private func finished() -> Set<String> { (try? JSONDecoder().decode(Set<String>.self, from: Data(contentsOf: record))) ?? [] }

    /// Notes that the learner has reached the end of a lesson.
    public func finish(_ name: String) throws {
        let names = finished()
        guard !names.contains(name) else { return }
        try JSONEncoder().encode((names + [name]).sorted()).write(to: record, options: .atomic)
    }
}
