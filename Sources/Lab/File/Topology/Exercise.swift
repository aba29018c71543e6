/// The part of a step that a learner sees. The step's action is the solution.
public struct Exercise: Sendable, Equatable {
    /// Markdown. `${run}` stands for the command of the solution.
    public var text: LocalizedText
    /// Revealed one by one.
    public var hints: [LocalizedText]
    /// The exercise is done when all of them hold. Without checks, the learner decides.
    public var checks: [Check]

    public init(_ text: LocalizedText, hints: [LocalizedText] = [], checks: [Check] = []) {
        self.text = text
        self.hints = hints
        self.checks = checks
    }

    /// The name that stands for the command of the solution in texts.
    package static let solutionVariable = "run"

    /// All variables in the texts and checks, except the solution.
    package var references: [String] {
        let texts = ([text] + hints + checks.compactMap(\.missing)).flatMap(\.versions).map(\.text)
        return texts.flatMap { VariableText($0).references }.filter { $0 != Self.solutionVariable }
            + checks.flatMap(\.probe.references)
    }
}
