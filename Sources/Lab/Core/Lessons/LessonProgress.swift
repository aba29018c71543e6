import Foundation
import LabFile

/// A learner's position in a lesson, in `<store>/labs/NAME.lesson`. It ends with the lab.
public struct LessonProgress: Codable, Sendable, Equatable {
    /// The way in which a learner has left an exercise of an exam.
    public enum Outcome: String, Codable, Sendable {
        case passed
        /// The answer to the question was wrong.
        case wrong
        /// `lab` has done the exercise, so that the learner can go on and return later.
        case postponed
    }

    /// The finished steps, and what they have captured.
    public var position = ScenarioProgress.start
    /// The numbers of the exercises that `lab` did for the learner.
    public var solved: Set<Int> = []
    /// By the indices of an exam's exercises. Nil in other lessons, and in files of former releases.
    var outcomes: [Int: Outcome]?
    /// The number of hints that the learner has read for the current exercise.
    public var hints = 0
    /// Nil in files of former releases.
    public var effort: LessonEffort?
    /// The names of the steps that ``solved`` counts. Nil in files of former releases.
    var stepNames: [String]?

    public init() {}

    /// Moves the position and the marks to where they belong after a change of the lab file.
    mutating func adapt(to steps: [Step]) {
        let adapted = position.adapted(to: steps)
        if adapted != position { (position, hints) = (adapted, 0) }
        let names = steps.map(\.name)
        if let former = stepNames, former != names {
            let marked = former.enumerated().filter { solved.contains($0.offset + 1) }
            let renamed = names.indices.filter { !former.contains(names[$0]) }
            let places = marked.compactMap { index, name in
                steps.firstIndex { $0.names.contains(name) } ?? renamed.first { $0 == index }
            }
            solved = Set(places.map { $0 + 1 })
        }
        stepNames = names
    }
}

/// The help and the time that a learner has needed for a whole lesson.
public struct LessonEffort: Codable, Sendable, Equatable {
    public var hints = 0
    public var undos = 0
    public var wrongAnswers = 0
    /// The time at which the learner first saw an exercise.
    public var began: Date?
    public var finished: Date?

    public init() {}
}

extension Workspace {
    /// Returns the learner's progress in the current lab file; nil if no lesson of this lab has begun.
    package func lessonProgress() throws -> LessonProgress? {
        guard var progress = store.progress(of: name) else { return nil }
        if progress.stepNames == nil, let state = try store.load(name) {
            progress.stepNames = TopologyReader.read(state.source).topology?.steps.map(\.name)
        }
        progress.adapt(to: topology.steps)
        return progress
    }

    /// Returns true if a learner has begun the lesson, and its machines are as they have left them.
    public func isLessonInProgress() async throws -> Bool {
        guard let state = try store.load(name), state.phase == .up, state.suspension == nil, state.file == file.path,
            state.settings.seed == settings.seed, state.settings.orchestrator == settings.orchestrator,
            store.progress(of: name)?.position.step ?? 0 > 0
        else { return false }
        let present = try await machines().filter { $0.state != nil }
        let hasAll = topology.machines.allSatisfy { wanted in
            wanted.creation == .steps || present.contains { $0.name == wanted.name }
        }
        // After a restart of this computer, all are off.
        return hasAll && present.contains { $0.state == .running }
    }
}

extension LabStore {
    /// Returns nil if no lesson of this lab has begun.
    public func progress(of lab: String) -> LessonProgress? {
        guard Names.isLab(lab), let data = try? Data(contentsOf: progressFile(lab)) else { return nil }
        return try? JSONDecoder().decode(LessonProgress.self, from: data)
    }

    /// Replaces the file atomically. Does nothing if the lab is not up.
    package func save(_ progress: LessonProgress, of lab: String) throws {
        guard try load(lab) != nil else { return }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        try encoder.encode(progress).write(to: progressFile(lab), options: .atomic)
    }

    func progressFile(_ lab: String) -> URL { folder.appending(path: "\(lab).lesson") }
}
