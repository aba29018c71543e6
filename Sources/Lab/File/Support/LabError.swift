/// An error about a lab. Its description says what to do next.
public struct LabError: Error, Sendable, Equatable, CustomStringConvertible {
    public let description: String

    public init(_ description: String) { self.description = description }
}
