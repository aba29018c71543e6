import DockerAPI
import IPAddresses
import Logging
import SwarmModel
import SwarmRPC
import SwarmSupport
import Synchronization

/// The leader's sessions with nodes. Reports and failures become updates for the leader to write.
final class Sessions: Sendable {
    private struct Inner {
        var monitor: NodeMonitor
        var next: UInt64 = 0
        var ends: [UInt64: (until: Timestamp, end: @Sendable () -> Void)] = [:]
        /// The newest session of each node.
        var outbound: [String: Outbound] = [:]
        /// Times at which a new session of a node replaced an open one.
        var replacements: [String: [ContinuousClock.Instant]] = [:]
        var updates = NodeUpdates()
        /// The newest state of the swarm; nil until it is known.
        var desired: DesiredNodeStates?
        var gossip = GossipReturn()
        /// The workers that have not found the only manager again.
        var lateWorkers: Set<String> = []

        /// Tells the nodes if other workers are late now.
        mutating func updateLateWorkers(now: ContinuousClock.Instant) {
            let late = desired?.onlyManager.map { gossip.lateWorkers(of: $0, now: now) } ?? []
            guard late != lateWorkers else { return }
            lateWorkers = late
            for node in outbound.keys { _ = update(node) }
        }

        /// Sends a node its role and managers if it does not know them.
        ///
        /// - Returns: false if the node is no longer in the swarm.
        mutating func update(_ node: String) -> Bool {
            guard let desired, let session = outbound[node] else { return true }
            guard var state = desired[node] else {
                // The copy of the store may not include a new node yet.
                return session.sent == nil && !desired.isRemoved(node)
            }
            if let manager = desired.onlyManager {
                state.isolatedNodes.formUnion(node == manager ? lateWorkers : lateWorkers.contains(node) ? [manager] : [])
            }
            guard state != session.sent else { return true }
            outbound[node]?.sent = state
            // Under the lock, so that the node receives states in their order.
            session.send(.with { $0.desiredState = state.wire })
            return true
        }
    }

    private struct Outbound {
        var session: UInt64
        var send: @Sendable (WireManagerMessage) -> Void
        /// The role and managers that the node knows.
        var sent: DesiredNodeState?
        var report: (contents: NodeReport, sender: IPAddress?)?
    }

    /// The maximum number of nodes to write in one transaction.
    static let updateLimit = 100

    private let inner: Mutex<Inner>
    private let now: @Sendable () -> ContinuousClock.Instant
    private let signals: AsyncStream<Void>
    private let signal: AsyncStream<Void>.Continuation

    init(known: [String], timeouts: Timeouts, now: @escaping @Sendable () -> ContinuousClock.Instant) {
        inner = Mutex(Inner(monitor: NodeMonitor(known: known, timeouts: timeouts, now: now())))
        self.now = now
        (signals, signal) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Opens a session, which replaces an older one of the node.
    ///
    /// - Parameters:
    ///   - until: expiry of the node's certificate. The session ends then, because a connection would outlive the certificate.
    ///   - send: sends a message to the node.
    ///   - end: ends the session from this side.
    func open(
        _ node: String, until: Timestamp = Timestamp(nanoseconds: .max), send: @escaping @Sendable (WireManagerMessage) -> Void,
        end: @escaping @Sendable () -> Void
    ) -> UInt64 {
        let (session, isMember, endOlder) = inner.withLock { inner in
            inner.next += 1
            let older = inner.outbound[node].flatMap { inner.ends[$0.session]?.end }
            if older != nil { inner.replacements[node, default: []].append(now()) }
            inner.ends[inner.next] = (until, end)
            inner.outbound[node] = Outbound(session: inner.next, send: send)
            inner.monitor.open(node, session: inner.next, now: now())
            inner.updates.dropFailure(of: node)
            return (inner.next, inner.update(node), older)
        }
        endOlder?()
        if !isMember { end() }
        return session
    }

    /// Returns true unless a newer session has replaced this one.
    func isCurrent(_ node: String, session: UInt64) -> Bool { inner.withLock { $0.outbound[node]?.session == session } }

    /// Returns true if sessions of a node keep replacing each other, because two hosts use its certificate. A node that reconnects
    /// after an interruption does so much less often.
    func isContested(_ node: String) -> Bool {
        inner.withLock { inner in
            let recent = inner.replacements[node, default: []].filter { now() - $0 < .seconds(60) }
            inner.replacements[node] = recent.isEmpty ? nil : recent
            return recent.count >= 5
        }
    }

    func close(_ node: String, session: UInt64) {
        inner.withLock { inner in
            inner.ends[session] = nil
            if inner.outbound[node]?.session == session { inner.outbound[node] = nil }
            inner.monitor.close(node, session: session, now: now())
        }
    }

    func expect(_ departure: NodeMonitor.Departure, of node: String) { inner.withLock { $0.monitor.expect(departure, of: node) } }

    func recordMessage(from node: String, session: UInt64) {
        update { inner in
            guard inner.monitor.recordMessage(from: node, session: session, now: now()) else { return }
            // The node is back, but its engine may have failed.
            if let report = inner.outbound[node]?.report {
                inner.updates.add(report.contents, from: report.sender, of: node)
            } else {
                inner.updates.add(.ready, of: node)
            }
        }
    }

    func recordReport(_ report: NodeReport, from node: String, address: IPAddress?) {
        update { inner in
            inner.outbound[node]?.report = (report, address)
            inner.gossip.record(node, age: report.gossipAge, now: now())
            // The report would make the node ready again.
            if inner.monitor.isStopping(node), report.failure.isEmpty { return }
            inner.updates.add(report, from: address, of: node)
        }
    }

    /// Returns true if the node has reported that it can run no tasks.
    func hasReportedFailure(_ node: String) -> Bool {
        inner.withLock { $0.outbound[node]?.report?.contents.failure.isEmpty == false }
    }

    /// Records a node that waits for its upgrade.
    func recordOtherRelease(of node: String) {
        update { inner in
            inner.monitor.expect(.upgrade, of: node)
            inner.updates.add(.otherRelease, of: node)
        }
    }

    func recordLeave(of node: String) {
        update { if $0.monitor.forget(node) { $0.updates.add(.left, of: node) } }
    }

    private func update(_ body: (inout Inner) -> Void) {
        let isWaiting = inner.withLock { inner in
            body(&inner)
            return !inner.updates.isEmpty
        }
        if isWaiting { signal.yield() }
    }

    /// The updates to write, in batches for one transaction each.
    var updates: AsyncMapSequence<AsyncStream<Void>, [NodeUpdate]> {
        signals.map { _ in
            var next: [NodeUpdate] = []
            self.update { next = $0.updates.next(limit: Self.updateLimit) }
            return next
        }
    }

    /// Matches the monitored nodes with the swarm's.
    func expect(_ nodes: some Sequence<String>, forget removed: some Sequence<String>) {
        inner.withLock { inner in
            for id in nodes { inner.monitor.expect(id, now: now()) }
            for id in removed {
                inner.monitor.forget(id)
                inner.gossip.forget(id)
            }
        }
    }

    /// Sends each node its role and managers if they have changed, and ends the sessions of nodes that are no longer in the swarm.
    func update(to desired: DesiredNodeStates) {
        let ends = inner.withLock { inner in
            inner.desired = desired
            inner.monitor.heartbeatPeriod = desired.heartbeatPeriod
            return inner.outbound.filter { node, _ in !inner.update(node) }.compactMap { inner.ends[$0.value.session]?.end }
        }
        for end in ends { end() }
    }

    var connected: Set<String> { inner.withLock { Set($0.outbound.keys) } }

    /// Sends a message to a node.
    ///
    /// - Returns: false if the node has no session.
    func send(_ message: WireManagerMessage, to node: String) -> Bool {
        guard let session = inner.withLock({ $0.outbound[node] }) else { return false }
        session.send(message)
        return true
    }

    /// Returns connected nodes with a message within the given time.
    func activeNodes(within limit: Duration) -> Set<String> {
        inner.withLock { $0.monitor.activeNodes(since: now() - limit) }
    }

    func isConnected(_ node: String) -> Bool { inner.withLock { $0.monitor.isConnected(node) } }

    /// Detects failed nodes, and ends sessions whose certificates have expired.
    ///
    /// - Parameter time: wall-clock time, for the certificates. Failure detection uses a monotonic clock.
    func check(at time: Timestamp) {
        for expired in inner.withLock({ $0.ends.values.filter { $0.until < time } }) { expired.end() }
        update { inner in
            let now = now()
            inner.updateLateWorkers(now: now)
            for node in inner.monitor.check(now: now) { inner.updates.add(.failed, of: node) }
            for node in inner.monitor.takeSilent(now: now) {
                inner.updates.add(node.hasConnected ? .silent : .unknown, of: node.id)
            }
        }
    }

    /// Ends all sessions, so that nodes look for the new leader at once.
    func finish() {
        let ends = inner.withLock { inner in
            defer { inner.ends = [:] }
            return inner.ends.values
        }
        for session in ends { session.end() }
        signal.finish()
    }
}
