import MachineHost

/// The position that a ``LabBuilder`` has brought the machines to, and the way by which it got there.
public struct Arrival: Sendable {
    public enum Method: String, Sendable, Encodable {
        /// The lab was up, and has kept its machines.
        case keep
        case rewind
        /// The machines are new, or come from the cache.
        case recreate
    }

    public let method: Method
    public internal(set) var summary = BuildSummary()
    /// Has the values that the steps have captured, and the session of their commands on the host.
    public internal(set) var progress = ScenarioProgress.start
    var drift = Drift.none
    let started = Instant.now

    /// True if this command has created the machines, so that they hold none of the user's changes.
    var isPristine: Bool { method == .recreate }
}

extension SnapshotManager {
    /// Creates a checkpoint of a lab that has just come up. New machines share the cache's snapshot, which takes no time.
    public func create(_ name: String, at arrival: Arrival) async throws {
        try Self.validate(name)
        if arrival.isPristine, try shareCacheSnapshot(Request(kind: .manual, name: name)) { return }
        try await create(name, whenIdle: true)
    }
}
