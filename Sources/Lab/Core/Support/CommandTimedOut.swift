/// A command that was killed because its time limit expired.
public struct CommandTimedOut: Error, Sendable, CustomStringConvertible {
    public var timeout: Duration

    public init(after timeout: Duration) {
        self.timeout = timeout
    }

    public var description: String { "timed out after \(timeout.brief)" }
}
