/// Harm that a trial has done to a service.
struct Damage: Sendable, Equatable {
    /// In the order of their weight.
    enum Kind: String, Sendable, CaseIterable {
        /// A task has not ended within its grace period.
        case killed
        /// The swarm has stopped a task because its health check failed.
        case unhealthy
        /// A task has not started, because its node lacks the image.
        case missingImage
        /// The successor of a task lacks files that were in no volume.
        case outsideData
        /// The former release serves, but the update to the broken one is not over.
        case paused
        /// The service only comes back together with its node.
        case waiting
        /// Two tasks have had a volume at once to which the service writes.
        case sharedVolume
        /// The swarm has not reached the release that was deployed.
        case failedRelease
        /// The user's own check has failed.
        case failedCheck
        case lostWrites
        /// The writes cannot be read back.
        case unreadable
        /// The successor of a task does not have its volume.
        case lostData
        /// The service does not come back by itself.
        case down

        /// True if the stack has not survived.
        var isFatal: Bool { ![.killed, .unhealthy, .missingImage, .paused, .waiting].contains(self) }
        /// True if it shows how a program behaves. It leaves the deployment usable, and no remedy is judged by it.
        var isDiagnosis: Bool { [.killed, .unhealthy, .missingImage, .outsideData].contains(self) }
        /// True if a slow computer cannot be the cause.
        var isCertain: Bool { [.sharedVolume, .lostWrites, .lostData, .outsideData].contains(self) }
    }

    let kind: Kind
    /// Empty if the user's commands have found it.
    let service: String
    let text: String
    /// The name of the volume, or the path of the directory, whose data are lost; nil if it has no name.
    var volume: String?
    /// True if a task was unhealthy while a service that it needs was away.
    var isDependent = false

    var isFatal: Bool { kind.isFatal }
}

extension [Damage] {
    /// A number by which one damage outweighs all of lighter kinds.
    var weight: Int {
        Damage.Kind.allCases.enumerated().filter { _, kind in contains { $0.kind == kind } }.reduce(0) { $0 + 1 << $1.offset }
    }
}
