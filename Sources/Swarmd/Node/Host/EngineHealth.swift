import SwarmSupport

/// Decides from periodic checks whether the node's engine has failed: it was stopped, cannot start, or hangs.
///
/// An engine that restarts does not respond for some seconds either. The node must not lose its tasks for that.
struct EngineHealth {
    /// The time between two checks while the engine does not respond.
    static let interval: Duration = .seconds(1)
    /// After a host was suspended, one check may take very long although the engine works.
    private static let minimumFailures = 3

    private let timeout: Duration
    private var failures = 0
    private var firstFailure: ContinuousClock.Instant?
    private(set) var hasFailed = false

    init(timeout: Duration = Timeouts.ofThisHost.engine) { self.timeout = timeout }

    /// Records a check that has just ended.
    mutating func record(responds: Bool, now: ContinuousClock.Instant) {
        guard !responds else {
            self = EngineHealth(timeout: timeout)
            return
        }
        failures += 1
        let first = firstFailure ?? now
        firstFailure = first
        if failures >= Self.minimumFailures, now - first >= timeout { hasFailed = true }
    }
}
