import Foundation
import LabFile

/// A learner's position in a lesson, in `<store>/labs/NAME.lesson`. It ends with the lab.
public struct LessonProgress: Codable, Sendable, Equatable {
    /// The finished steps, and what they have captured.
    public var position = Checkpoint.Progress(step: 0, name: "")
    /// The numbers of the exercises that `lab` did for the learner.
    public var solved: Set<Int> = []
    /// The number of hints that the learner has read for the current exercise.
    public var hints = 0

    public init() {}

    /// Moves the position to where it belongs after a change of the lab file.
    mutating func adapt(to steps: [Step]) {
        guard position.step > 0 else { return }
        if steps.indices.contains(position.step - 1), steps[position.step - 1].name == position.name { return }
        let renamed = steps.firstIndex { $0.name == position.name }
        position.step = renamed.map { $0 + 1 } ?? min(position.step, steps.count)
        position.name = position.step > 0 ? steps[position.step - 1].name : ""
        hints = 0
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
