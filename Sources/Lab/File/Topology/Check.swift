/// A condition that tells whether an exercise is done, however the learner did it.
public struct Check: Sendable, Equatable {
    /// Examines the machines. Changes nothing.
    public var probe: Step
    /// The message for the learner while the condition does not hold.
    public var missing: LocalizedText?

    public init(_ probe: Step, missing: LocalizedText? = nil) {
        self.probe = probe
        self.missing = missing
    }
}
