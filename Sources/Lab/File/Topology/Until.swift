/// A deadline and the pause between attempts.
public struct Until: Sendable, Equatable {
    public var within: Duration
    public var every: Duration

    public static let defaultPause = Duration.seconds(2)

    public init(within: Duration, every: Duration = Until.defaultPause) {
        self.within = within
        self.every = every
    }
}
