import LabCompose

/// One flaw of a stack, with all harm that it has done.
struct Cause: Sendable {
    /// The worst comes first. The raw values are those of the JSON report.
    enum Kind: String, Sendable, CaseIterable {
        case lostVolume, sharedVolume, lostWrites, failedCheck, down, failedRelease, blockedUpdate, brokenRelease, outsideData
        case rolloutOutage, restartOutage, nodeOutage, dependentCheck, killed, missingImage, boundToNode
    }

    /// An observation.
    struct Harm: Sendable {
        /// Nil if the file or the survey shows it.
        let trial: Trial?
        let text: String
        /// True if the trial of one service has harmed another one, which may depend on the moment.
        var isIndirect = false
    }

    let kind: Kind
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
