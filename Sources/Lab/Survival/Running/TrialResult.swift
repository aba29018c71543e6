/// Harm that a trial has done to a service.
struct Damage: Sendable, Equatable {
    /// In the order of their weight.
    enum Kind: String, Sendable, CaseIterable {
        /// The former release serves, but the update to the broken one is not over.
        case paused
        /// The service only comes back together with its node.
        case waiting
        case lostData
        /// The service does not come back by itself.
        case down
    }

    let kind: Kind
    let service: String
    let text: String

    /// True if the stack has not survived.
    var isFatal: Bool { kind == .down || kind == .lostData }
}

/// The observations of one trial.
struct TrialResult: Sendable {
    /// The end of an outage, or of the wait for all tasks.
    enum End: Sendable, Equatable {
        case after(Duration)
        /// It lasted for as long as the trial kept the node away.
        case withNode
        case never
    }

    let trial: Trial
    /// Their times count from the trial's first action.
    var requests: [Request] = []
    var tally = Tally()
    var outage = End.after(.zero)
    /// The time until all tasks run, and all probes get good answers.
    var back = End.after(.zero)
    var damages: [Damage] = []
    var remarks: [String] = []
    /// The node that took no new tasks, so that a task with data had to move.
    var pausedNode: String?
    var timeline = Timeline()
    var duration = Duration.zero
    /// The reason why the trial could not be done.
    var error: String?
}
