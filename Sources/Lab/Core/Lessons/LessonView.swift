import LabFile

/// The state of a lesson, for user interfaces.
public struct LessonView: Sendable, Equatable {
    public enum Phase: Sendable, Equatable {
        /// `lab` is doing this.
        case busy(String)
        /// The learner is working on the current exercise.
        case learning
        /// The learner has finished the exercise, and decides when to go on.
        case done
        /// `lab` cannot do a step, for this reason.
        case stuck(String)
        case finished
    }

    public struct Item: Sendable, Equatable {
        public var title: String
        /// The number of its step, starting at 1.
        public var step: Int
        public var isDone: Bool
        /// True if `lab` did the exercise for the learner.
        public var isSolved: Bool
    }

    public var phase = Phase.busy("")
    /// All exercises, in order.
    public var exercises: [Item] = []
    /// The number of steps that the learner has finished, and `lab` before.
    public var finishedSteps = 0
    /// The index of the current exercise; nil at the end.
    public var current: Int?
    /// Markdown without the title.
    public var text = ""
    public var hints: [String] = []
    /// The number of hints that are not revealed yet.
    public var hintsLeft = 0
    /// The message about the first condition that does not hold; nil if the exercise has no checks, or before the first check.
    public var missing: String?
    /// True if the learner decides when the exercise is done.
    public var isOpen = false
    /// The place where the solution runs; nil if it is no command.
    public var place: Step.Place?
    /// Grows when the machines return to an earlier state, which ends all connections to them.
    public var rewinds = 0
    /// The newest message, such as the reason why a solution failed.
    public var notice: String?

    public init() {}
}
