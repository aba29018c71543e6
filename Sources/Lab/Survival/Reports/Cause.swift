import LabCompose

/// One flaw of a stack, with all harm that it has done.
struct Cause: Sendable {
    /// An observation.
    struct Harm: Sendable {
        /// Nil if the file or the survey shows it.
        let trial: Trial?
        let text: String
        /// True if the trial of one service has harmed another one, which may depend on the moment.
        var isIndirect = false
    }

    let kind: CauseKind
    /// The name of a service or a volume; empty for the whole stack.
    let subject: String
    let place: ComposePlace?
    /// A sentence that names the flaw.
    let headline: String
    /// The change that usually helps. No trial has proved it.
    var suggestions: [String] = []
    var harms: [Harm] = []
    var advice: [Advice] = []
    /// True if the stack does not survive because of it.
    var isFatal = false

    /// The trials in which it has done harm, with the most reliable ones first.
    var trials: [Trial] {
        var seen = Set<Trial>()
        return (harms.filter { !$0.isIndirect } + harms.filter(\.isIndirect)).compactMap(\.trial).filter {
            seen.insert($0).inserted
        }
    }
}
