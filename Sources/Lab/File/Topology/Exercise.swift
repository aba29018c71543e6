/// The part of a step that a learner sees. The step's action is the solution.
public struct Exercise: Sendable, Equatable {
    /// One of the answers to a question.
    public struct Answer: Sendable, Equatable {
        public var text: LocalizedText
        public var isRight = false
        /// The explanation for a learner who has chosen this answer.
        public var why: LocalizedText?
    }

    /// Another right solution, with which `lab run` proves that the checks ask for the result.
    public struct Alternative: Sendable, Equatable {
        public var step: Step
        /// Returns to the start of the exercise; nil if `lab` has to do that.
        public var undo: Step?

        var steps: [Step] { [step] + [undo].compactMap(\.self) }
    }

    /// Markdown. `${run}` stands for the command of the solution.
    public var text: LocalizedText
    /// Revealed one by one.
    public var hints: [LocalizedText]
    /// The exercise is done when all of them hold. Without checks and answers, the learner decides.
    public var checks: [Check]
    public var mistakes: [TypicalMistake] = []
    public var alternatives: [Alternative] = []
    /// The names of the ``SolutionVariant``s that are right.
    public var acceptedVariants: [String] = []
    /// The exercise is done when the learner has chosen a right one.
    public var answers: [Answer] = []
    /// Markdown that appears when the exercise is done.
    public var afterwards: LocalizedText?
    /// The path of the file that the learner edits, on the step's machine.
    public var file: String?

    public init(_ text: LocalizedText, hints: [LocalizedText] = [], checks: [Check] = []) {
        self.text = text
        self.hints = hints
        self.checks = checks
    }

    /// The name that stands for the command of the solution in texts.
    package static let solutionVariable = "run"

    /// The texts beside ``text``.
    var otherTexts: [LocalizedText] {
        hints + checks.compactMap(\.missing) + answers.map(\.text) + answers.compactMap(\.why) + [afterwards].compactMap(\.self)
    }

    /// All variables in the texts and checks, except the solution.
    package var references: [String] {
        let texts = ([text] + otherTexts).flatMap(\.versions).map(\.text)
        return texts.flatMap { VariableText($0).references }.filter { $0 != Self.solutionVariable }
            + (checks.map(\.probe) + mistakes.flatMap(\.steps) + alternatives.flatMap(\.steps)).flatMap(\.references)
    }
}

/// A wrong way to do an exercise, with which `lab run` proves the messages of its checks.
public struct TypicalMistake: Sendable, Equatable {
    /// Makes the mistake. Its command may fail.
    public var step: Step
    /// A part of the message that the learner must get.
    public var message: String
    /// Takes the mistake back; nil if the solution works in spite of it.
    public var undo: Step?

    var steps: [Step] { [step] + [undo].compactMap(\.self) }
}
