import DockerAPI
import SwarmModel
import SwarmSupport

/// Detects failed nodes by their heartbeats.
///
/// A node without messages is silent at first, as soon as Docker's gossip would notice it, and down after Docker's times. The caller
/// supplies the time. If a check comes late, this process was suspended; all deadlines then move by the delay, so that nodes are not
/// blamed for it.
struct NodeMonitor: Sendable {
    /// Interval between calls of `check`.
    static let checkInterval = Timeouts.ofThisHost.nodeCheck

    /// The reason why a node's session is about to end.
    enum Departure {
        /// Its swarmd is being replaced. The node gets more time to reconnect, so that it keeps its tasks.
        case upgrade
        /// The node counts as silent at once, and its last messages do not delay its failure.
        case stop
    }

    private struct Presence {
        /// Nil while the node is disconnected.
        var session: UInt64?
        /// Time of the node's last message, or of its disconnection.
        var updated: ContinuousClock.Instant
        /// Time at which the node counts as silent. It is never down before, however short the heartbeat period is.
        var deadline: ContinuousClock.Instant
        /// Time of the node's last message; nil if it has sent none to this leader.
        var heard: ContinuousClock.Instant?
        /// Time from the last message that counts as a heartbeat until `heard`. Docker's nodes send only one in each period.
        var sinceHeartbeat = Duration.zero
        var isSilent = false
        var isDown = false
        var departure: Departure?

        var isUpgrading: Bool { session == nil && departure == .upgrade }
    }

    var heartbeatPeriod = SwarmSpec().heartbeatPeriod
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
        nodes[id] = Presence(session: session, updated: now, deadline: now + timeouts.session, heard: now)
    }

    /// Records a message of a node.
    ///
    /// - Returns: true if the node had been silent or down.
    mutating func recordMessage(from id: String, session: UInt64, now: ContinuousClock.Instant) -> Bool {
        guard var presence = nodes[id], presence.session == session else { return false }
        if presence.departure == .stop {
            guard now >= presence.deadline else { return false }
            // No stop takes this long, so the announcement was a late one of the node's former process.
            presence.departure = nil
        }
        presence.sinceHeartbeat += now - (presence.heard ?? now)
        if presence.sinceHeartbeat >= heartbeatPeriod { presence.sinceHeartbeat = .zero }
        let wasAway = presence.isDown || presence.isSilent
        (presence.isDown, presence.isSilent, presence.heard) = (false, false, now)
        presence.updated = now
        presence.deadline = now + timeouts.session
        nodes[id] = presence
        return wasAway
    }

    mutating func close(_ id: String, session: UInt64, now: ContinuousClock.Instant) {
        guard var presence = nodes[id], presence.session == session else { return }
        presence.session = nil
        presence.updated = now
        if now >= presence.deadline { presence.departure = nil }
        presence.deadline = presence.isUpgrading ? now + timeouts.upgrade : min(presence.deadline, now + timeouts.reconnection)
        nodes[id] = presence
    }

    /// Records why a node's present session will end.
    mutating func expect(_ departure: Departure, of id: String) {
        if nodes[id]?.session != nil { nodes[id]?.departure = departure }
    }

    func isStopping(_ id: String) -> Bool { nodes[id]?.departure == .stop }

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
            if presence.updated <= due {
                presence.deadline += late
                if let heard = presence.heard { presence.heard = heard + late } else { presence.updated += late }
            }
            if failure(of: presence) <= now {
                presence.isDown = true
                failed.append(id)
            }
            nodes[id] = presence
        }
        return failed.sorted()
    }

    /// Returns the nodes that fell silent since the last call, but are not down yet. Call it after `check`.
    mutating func takeSilent(now: ContinuousClock.Instant) -> [(id: String, hasConnected: Bool)] {
        let silent = nodes.filter { !$0.value.isDown && !$0.value.isSilent && hasFallenSilent($0.value, now: now) }
        for id in silent.keys { nodes[id]?.isSilent = true }
        return silent.map { ($0.key, $0.value.heard != nil) }
    }

    private func hasFallenSilent(_ presence: Presence, now: ContinuousClock.Instant) -> Bool {
        if presence.departure == .stop || presence.deadline <= now { return true }
        guard !presence.isUpgrading, let heard = presence.heard else { return false }
        return heard + Timeouts.gossip <= now
    }

    /// Returns the time at which a node is down. Docker waits three periods after a heartbeat, which is two to three after a
    /// failure, and six for nodes that have yet to find a new leader.
    private func failure(of presence: Presence) -> ContinuousClock.Instant {
        let grace = heartbeatPeriod * 3 - min(presence.sinceHeartbeat, heartbeatPeriod)
        let end = presence.heard.map { $0 + grace } ?? presence.updated + grace * 2
        return max(end, presence.deadline)
    }
}
