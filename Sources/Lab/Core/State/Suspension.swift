import Foundation

/// Recorded while the machines of a lab are suspended.
public struct Suspension: Codable, Sendable, Equatable {
    public var since: Date
    /// Nil if there was no swarm with an available manager.
    public var swarm: RecoveryTarget?

    public init(since: Date = Date(), swarm: RecoveryTarget? = nil) {
        self.since = since
        self.swarm = swarm
    }
}
