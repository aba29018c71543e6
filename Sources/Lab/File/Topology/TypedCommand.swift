/// A command in a lesson, for the shell in which a learner would type it.
public struct TypedCommand: Sendable, Equatable {
    public var text: String
    public var place: Step.Place

    public init(_ text: String, on place: Step.Place) {
        self.text = text
        self.place = place
    }
}
