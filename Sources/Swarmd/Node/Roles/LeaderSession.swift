import SwarmModel
import SwarmRPC

/// The agent's contact with the leader, as the agent reports it.
struct LeaderSession: Sendable {
    private(set) var isConnected = false
    /// The reason why the leader refuses a session.
    private(set) var refusal: String?
    /// The ID of a leader that has stopped answering without closing its connections, until it answers again.
    var silentLeader: String?
    private var firstConnection: ContinuousClock.Instant?

    /// The time since the first session began.
    var age: Duration { firstConnection.map { .now - $0 } ?? .zero }

    /// - Parameter leader: the leader's ID, if the node has a manager that knows it.
    mutating func connect(to leader: String?) {
        isConnected = true
        refusal = nil
        firstConnection = firstConnection ?? .now
        if silentLeader == leader { silentLeader = nil }
    }

    mutating func disconnect() { isConnected = false }

    /// Records a refusal, and returns its text for the user unless that is the same as before.
    mutating func refuse(for reason: String) -> String? {
        // The words of another release do not name the command that upgrades a swarm.
        let text = reason.contains("swarmd") ? UnsupportedVersion.otherRelease.description : reason
        guard text != refusal else { return nil }
        refusal = text
        return text
    }
}
