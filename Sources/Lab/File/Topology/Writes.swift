/// The commands of a writer that stores numbered values beside the steps of a lab.
public struct Writes: Sendable, Equatable {
    /// Stores the number `$N`. The exit status 0 acknowledges it.
    public let write: String
    /// Prints all stored numbers.
    public let read: String
    public let place: Step.Place
    /// The time limit of one write.
    public let timeout: Duration

    package var references: [String] { [write, read].flatMap { VariableText($0).references } }
}
