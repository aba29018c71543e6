import Foundation

/// The changes made by `lab up`.
public struct BuildSummary: Sendable, Equatable {
    public var created: [String] = []
    public var started: [String] = []
    public var resumed: [String] = []
    public var provisioned: [String] = []
    /// The time at which the machines were built, if they came from the cache.
    public var cacheDate: Date?
    /// The number of steps of the set-up that have run.
    public var setupSteps = 0
    /// Machines with a new version of swarmd.
    public var updated: [String] = []
    /// Changes to the swarm, one line each.
    public var swarm: [String] = []

    public var isFromCache: Bool { cacheDate != nil }

    public var isNothing: Bool {
        created.isEmpty && started.isEmpty && resumed.isEmpty && updated.isEmpty && swarm.isEmpty && !isFromCache
            && provisioned.isEmpty && setupSteps == 0
    }
}
