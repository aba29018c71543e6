import LabCore

/// A student's results in an exam. The first result of each exercise counts, whatever the student undoes afterwards.
public struct ExamRecord: Codable, Sendable, Equatable {
    public enum Mark: String, Codable, Sendable {
        case open, passed
        /// The first answer to the question was wrong.
        case wrong
        /// `lab` has done the exercise, or shown its solution.
        case shown
    }

    /// The marks of each section.
    public private(set) var marks: [[Mark]]
    /// The seeds of the student's puzzles, in order.
    public let seeds: [Int]
    /// The index of the current section.
    public private(set) var section = 0
    /// True until the machines of the section before are removed.
    public var hasFormerLab = false
    /// The help and the time of the sections before.
    private var earlierEffort = LessonEffort()

    /// - Parameter seed: the student's in the class.
    public init(for exam: Exam, seed: Int) {
        marks = exam.labels.map { $0.map { _ in .open } }
        seeds = exam.sections.indices.filter { exam.sections[$0].puzzles > 0 }.map { exam.seed(ofSection: $0, for: seed) }
    }

    public var points: Int { marks.joined().count { $0 == .passed } }
    /// The number of exercises that have a result.
    public var done: Int { marks.joined().count { $0 != .open } }
    /// The number of exercises in the sections before.
    public var earlierExercises: Int { marks.prefix(section).joined().count }

    /// Notes the results in the current section, and turns to the next one at its end.
    public mutating func follow(_ view: LessonView) {
        for (index, exercise) in zip(marks[section].indices, view.exercises) where marks[section][index] == .open {
            let isWrong = index == view.current && view.phase == .learning && view.chosen != nil && view.missing != nil
            marks[section][index] = exercise.isSolved ? .shown : isWrong ? .wrong : exercise.isDone ? .passed : .open
        }
        guard view.phase == .finished, section + 1 < marks.count else { return }
        earlierEffort = effort(with: view.effort)
        (section, hasFormerLab) = (section + 1, true)
    }

    /// Returns the effort of the whole exam so far.
    public func effort(with current: LessonEffort) -> LessonEffort {
        var sum = earlierEffort
        sum.hints += current.hints
        sum.undos += current.undos
        sum.wrongAnswers += current.wrongAnswers
        sum.began = sum.began ?? current.began
        sum.finished = section + 1 == marks.count ? current.finished : nil
        return sum
    }
}
