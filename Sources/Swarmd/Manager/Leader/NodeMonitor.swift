import SwarmModel
import SwarmSupport

/// Detects failed nodes by their heartbeats.
///
/// A node counts as down when its session has been silent for too long, or when it does not reconnect soon after its session
/// ended, as it would after a restart of its agent. The caller supplies the time. If a check comes late, this process was
/// suspended; all deadlines then move by the delay, so that nodes are not blamed for it.
struct NodeMonitor: Sendable {
    /// Interval between calls of `check`.
    static let checkInterval = max(Timeouts.ofThisHost.leaderCheck, .milliseconds(250))

    private struct Presence {
        /// Nil while the node is disconnected.
        var session: UInt64?
        /// Time of the node's last message, or of its disconnection.
        var updated: ContinuousClock.Instant
        /// Time at which the node counts as down.
        var deadline: ContinuousClock.Instant
        var isDown = false
    }

    private let timeouts: Timeouts
    private var nodes: [String: Presence] = [:]
    private var lastCheck: ContinuousClock.Instant

    /// - Parameter known: IDs of nodes that are expected to connect.
    init(known: some Sequence<String>, timeouts: Timeouts, now: ContinuousClock.Instant) {
        self.timeouts = timeouts
        lastCheck = now
        for id in known { nodes[id] = Presence(updated: now, deadline: now + timeouts.leaderDiscovery) }
    }

    /// Records a new session, which replaces an older one.
    mutating func open(_ id: String, session: UInt64, now: ContinuousClock.Instant) {
        nodes[id] = Presence(session: session, updated: now, deadline: now + timeouts.session)
    }

    /// Records a message of a node.
    ///
    /// - Returns: true if the node had been down.
    mutating func recordMessage(from id: String, session: UInt64, now: ContinuousClock.Instant) -> Bool {
        guard var presence = nodes[id], presence.session == session else { return false }
        let wasDown = presence.isDown
        presence.isDown = false
        presence.updated = now
        presence.deadline = now + timeouts.session
        nodes[id] = presence
        return wasDown
    }

    mutating func close(_ id: String, session: UInt64, now: ContinuousClock.Instant) {
        guard var presence = nodes[id], presence.session == session else { return }
        presence.session = nil
        presence.updated = now
        presence.deadline = min(presence.deadline, now + timeouts.reconnection)
        nodes[id] = presence
    }

    /// Expects a new node to connect.
    mutating func expect(_ id: String, now: ContinuousClock.Instant) {
        if nodes[id] == nil { nodes[id] = Presence(updated: now, deadline: now + timeouts.leaderDiscovery) }
    }

    /// Stops monitoring a node that has left the swarm or was removed.
    ///
    /// - Returns: false if the node was not monitored.
    @discardableResult
    mutating func forget(_ id: String) -> Bool { nodes.removeValue(forKey: id) != nil }

    func isConnected(_ id: String) -> Bool { nodes[id]?.session != nil && nodes[id]?.isDown == false }

    /// Returns connected nodes with a message since the given time.
    func activeNodes(since instant: ContinuousClock.Instant) -> Set<String> {
        Set(nodes.filter { $0.value.session != nil && !$0.value.isDown && $0.value.updated >= instant }.keys)
    }

    /// Returns the nodes that went down since the last check, in order.
    mutating func check(now: ContinuousClock.Instant) -> [String] {
        let due = lastCheck + Self.checkInterval
        // Every timer is a little late.
        let late = now - due > Self.checkInterval ? now - due : .zero
        lastCheck = now
        var failed: [String] = []
        for (id, presence) in nodes where !presence.isDown {
            var presence = presence
            // Messages received after the suspension already set a full deadline.
            if presence.updated <= due { presence.deadline += late }
            if presence.deadline <= now {
                presence.isDown = true
                failed.append(id)
            }
            nodes[id] = presence
        }
        return failed.sorted()
    }
}
