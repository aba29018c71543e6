/// The limits and tolerances with which a lab is brought up.
public struct BuildOptions: Sendable {
    /// The number of machines to create in parallel.
    public var parallel: Int
    /// Keeps new machines after a failure.
    public var keepsOnFailure: Bool
    /// Time limit for all nodes to become ready.
    public var timeout: Duration
    /// Time limit for the swarm to recover after a rewind.
    public var recoveryTimeout = Duration.seconds(120)
    /// Only reports that the machines or their set-up are outdated, so that a learner can go on after an upgrade of the lesson.
    public var acceptsOutdatedMachines = false

    public init(parallel: Int = 4, keepsOnFailure: Bool = false, timeout: Duration = .seconds(600)) {
        self.parallel = parallel
        self.keepsOnFailure = keepsOnFailure
        self.timeout = timeout
    }
}
