/// A command in a lesson, for the shell in which a learner would type it.
public struct TypedCommand: Sendable, Equatable {
    public var text: String
    public var place: Step.Place
    /// True for the second shell of the machine.
    public var isSecondShell = false
    /// Ends the program in the shell first, as Ctrl-C does.
    public var interrupts = false
    /// The time after which `lab` goes on and lets the command run; nil to wait for its end.
    public var patience: Duration?

    public init(_ text: String, on place: Step.Place) {
        self.text = text
        self.place = place
    }
}
