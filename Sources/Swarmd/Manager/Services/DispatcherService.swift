import DockerAPI
import GRPCCore
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// Keeps a session with every node while this manager leads: receives reports and task statuses, and sends assignments.
struct DispatcherService: WireDispatcher.SimpleServiceProtocol {
    let leaderTerm: CurrentLeaderTerm
    let view: ClusterView
    let control: Control
    let authorization: Authorization
    let warnings: NodeWarnings
    let now: @Sendable () -> Timestamp

    func session(
        request: RPCAsyncSequence<WireAgentMessage, any Error>, response: RPCWriter<WireManagerMessage>, context: ServerContext
    ) async throws {
        let (peer, term) = try caller(context)
        let (node, sessions) = (peer.nodeID, term.sessions)
        // No message may be lost. A node that reads too slowly is disconnected and starts over.
        let (outgoing, queue) = AsyncThrowingStream<WireManagerMessage, any Error>.makeStream(
            bufferingPolicy: .bufferingOldest(4096))
        let send: @Sendable (WireManagerMessage) -> Void = { message in
            if case .dropped = queue.yield(message) { queue.finish() }
        }
        let session = sessions.open(node, until: Timestamp(peer.notAfter), send: send) { queue.finish() }
        defer { sessions.close(node, session: session) }
        if sessions.isContested(node) {
            warnings.warn(
                node,
                "two hosts use the certificate of one node, and end each other's sessions. Remove the node from the swarm, and let its "
                    + "host join again")
        }
        let address = context.callerAddress
        // Assignments follow the first report, which has the node's version.
        let (reports, reported) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingOldest(1))
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                do {
                    for try await message in request {
                        guard sessions.isCurrent(node, session: session) else { break }
                        if case .report(let report) = message.message {
                            try report.versions.requireCurrent()
                            reported.yield()
                        }
                        sessions.recordMessage(from: node, session: session)
                        try handle(message, from: node, address: address, term, send: send)
                    }
                    queue.finish()
                } catch {
                    if error is UnsupportedVersion { sessions.recordOtherRelease(of: node) }
                    if error is MalformedMessage || error is UnsupportedVersion {
                        warnings.warn(node, "refused a report: \(error)")
                    }
                    queue.finish(throwing: error)
                }
            }
            group.addTask {
                for await _ in reports.prefix(1) {
                    try await sendAssignments(to: node, from: term.orchestration.assignments, send)
                }
                queue.finish()
            }
            for subscription in term.logs.subscriptions() { send(subscription) }
            for try await message in outgoing { try await response.write(message) }
            group.cancelAll()
        }
        guard sessions.isCurrent(node, session: session) else {
            throw RPCError(code: .aborted, message: "a newer session of this node has replaced this one")
        }
        // The node reconnects at once with its renewed certificate.
        if Timestamp(peer.notAfter) < now() { return }
        throw Self.ending(of: node, as: view.current)
    }

    private func handle(
        _ message: WireAgentMessage, from node: String, address: IPAddress?, _ term: LeaderTerm,
        send: @Sendable (WireManagerMessage) -> Void
    ) throws {
        switch message.message {
        case .report(let wire):
            var report = try NodeReport(wire)
            if isTaken(report.tunnelKeyText, by: node) {
                warnings.warn(node, "a node reports the WireGuard key of another one, and is left out of encrypted networks")
                report.tunnelKey = []
            }
            term.sessions.recordReport(report, from: node, address: address)
        case .heartbeat(let heartbeat): send(.with { $0.heartbeat = heartbeat })
        case .statuses(let wire):
            term.orchestration.receive(try wire.statuses.map(TaskReport.init), from: node)
        case nil: break
        }
    }

    /// Returns true if another node has reported this WireGuard key before. Keys identify nodes in encrypted networks, and all nodes
    /// there know them, so the first one to report a key keeps it.
    private func isTaken(_ key: String?, by node: String) -> Bool {
        guard let key, let nodes = view.current?.nodes.values else { return false }
        return nodes.contains { $0.value.tunnelKey == key && $0.value.id != node }
    }

    /// Sends the node's tasks and networks whenever they change, until the node has fallen too far behind and needs a new session.
    private func sendAssignments(
        to node: String, from table: AssignmentTable, _ send: @Sendable (WireManagerMessage) -> Void
    ) async throws {
        var tracker = AssignmentTracker()
        var cursor = NetworkChangeLog.Cursor()
        for await _ in table.changes(of: node) {
            guard let tasks = table.tasks(of: node), let state = view.current else { continue }
            guard let network = table.networkChanges(of: node, since: &cursor, in: state) else { return }
            guard let assignments = tracker.next(tasks, network: network, in: state) else { continue }
            for message in try assignments.wire() { send(.with { $0.assignments = message }) }
            // Collects changes that follow each other closely into one message.
            try await Task.sleep(for: .milliseconds(10))
        }
    }

    func leave(request: WireLeaveRequest, context: ServerContext) async throws -> WireLeaveResponse {
        let (peer, term) = try caller(context)
        term.sessions.recordLeave(of: peer.nodeID)
        try await mappingErrors { try await control.removeUnlessJoined(peer.nodeID) }
        return WireLeaveResponse()
    }

    func announceStop(request: WireAnnounceStopRequest, context: ServerContext) throws -> WireAnnounceStopResponse {
        let (peer, term) = try caller(context)
        term.sessions.expect(request.isUpgrade ? .upgrade : .stop, of: peer.nodeID)
        return WireAnnounceStopResponse()
    }

    /// Returns the reason for ending a node's session: the node was removed, or this manager no longer leads. A copy without the node
    /// proves no removal: it may not include a new node yet.
    static func ending(of node: String, as state: ClusterState?) -> any Error {
        guard let state else { return NotLeader(leader: nil) }
        guard state.removed.contains(node) else { return NotLeader(leader: state.leader?.address) }
        return RPCError.notInSwarm(node, wasRemoved: true)
    }

    func publishLogs(
        request: RPCAsyncSequence<WireLogBatch, any Error>, context: ServerContext
    ) async throws -> WirePublishLogsResponse {
        let (peer, term) = try caller(context)
        return try await authorization.whileAllowed(context) {
            try await LogPublication(node: peer.nodeID, broker: term.logs).run(request)
        }
    }

    private func caller(_ context: ServerContext) throws -> (PeerIdentity, LeaderTerm) {
        guard let term = leaderTerm.current else { throw NotLeader(leader: view.current?.leader?.address) }
        return (try context.node, term)
    }
}
