/// The result of one check.
public struct Finding: Sendable, Equatable, Encodable {
    public enum Verdict: String, Sendable, Encodable {
        case good = "ok"
        /// Machines work, but not as well as they could.
        case warning = "warn"
        /// Machines cannot be created.
        case bad = "FAIL"
    }

    public var verdict: Verdict
    /// The checked component, in one or two words.
    public var subject: String
    public var text: String
    /// A command that solves the problem.
    public var remedy: String?

    /// The finding as an error message.
    var sentence: String { text + (remedy.map { ". To fix it: \($0)" } ?? "") }

    /// The names in `doctor --format json`.
    enum CodingKeys: String, CodingKey {
        case verdict = "result"
        case subject = "check"
        case text
        case remedy = "fix"
    }

    public init(_ verdict: Verdict, _ subject: String, _ text: String, remedy: String? = nil) {
        self.verdict = verdict
        self.subject = subject
        self.text = text
        self.remedy = remedy
    }
}
