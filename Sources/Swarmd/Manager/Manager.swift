import DockerAPI
import FoundationEssentials
import GRPCCore
import IPAddresses
import Logging
import NIOCore
import NIOPosix
import NIOSSL
import PortProbing
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import SwarmSupport

/// Runs a manager: the server on the management port, the local copy of the swarm's state and, while this manager leads, the
/// leader's tasks.
public struct Manager: Sendable {
    public let control: Control
    public let view: ClusterView
    private let nodeID: String
    private let server: ManagementServer
    let leaderTerm = CurrentLeaderTerm()
    private let members: any StoreMembers
    private let leadership: AsyncStream<LeadershipState>
    private let objects: ClusterStore
    private let dataKeys: DataKeyRing
    private let certificates: CertificateService
    private let timeouts: Timeouts
    private let now: @Sendable () -> Timestamp
    private let logger: Logger

    /// - Parameters:
    ///   - store: sealed with `dataKeys`.
    ///   - leadership: yields the current leadership at every change.
    ///   - listen: address of the management port.
    ///   - storePeers: the addresses at which other members of the store can reach this manager's.
    ///   - hostNetworks: returns the networks that this host needs.
    public init(
        nodeID: String, store: any Store, members: any StoreMembers, leadership: AsyncStream<LeadershipState>,
        dataKeys: DataKeyRing, identity: ServerIdentity, listen: HostPort, storePeers: [HostPort] = [],
        hostNetworks: @escaping @Sendable () -> [IPv4Block] = { [] }, timeouts: Timeouts = .ofThisHost,
        group: MultiThreadedEventLoopGroup, logger: Logger, now: @escaping @Sendable () -> Timestamp
    ) throws {
        self.nodeID = nodeID
        self.members = members
        self.leadership = leadership
        self.dataKeys = dataKeys
        self.timeouts = timeouts
        self.now = now
        self.logger = logger
        objects = ClusterStore(store)
        certificates = CertificateService(objects: objects, now: now)
        view = ClusterView(store, logger: logger)
        control = Control(objects, members: members, view: view, hostNetworks: hostNetworks, now: now)
        let warnings = NodeWarnings(logger)
        let authorization = Authorization(objects: objects, view: view, warnings: warnings)
        server = try ManagementServer(
            host: listen.host, port: listen.port, identity: identity,
            services: [
                certificates,
                MembershipService(objects: objects, members: members, view: view, now: now, storePeers: storePeers) {
                    await TCPProbe.bestState(of: [$0], group: group) == .blocked
                },
                DispatcherService(
                    leaderTerm: leaderTerm, view: view, control: control, authorization: authorization, warnings: warnings,
                    now: now),
                LogService(leaderTerm: leaderTerm, view: view, authorization: authorization),
                AttachmentService(leaderTerm: leaderTerm, view: view, now: now),
            ], interceptors: [authorization], group: group)
    }

    /// The management port; nil if it could not be bound.
    public var port: Int? { get async { await server.port } }

    /// Renews this node's certificate without another manager.
    public func renewCertificate(
        _ request: WireIssueNodeCertificateRequest, of node: PeerIdentity
    ) async throws -> WireIssueNodeCertificateResponse { try await certificates.renew(request, for: node) }

    /// Returns the scheduler's reasons for the tasks of a service.
    ///
    /// - Throws: status 503 unless this manager leads.
    public func placements(ofService id: String) throws -> [TaskPlacement] {
        guard let term = leaderTerm.current else { throw APIError(503, "only the leader knows why it has placed a task") }
        return term.orchestration.placements(ofService: id)
    }

    /// Serves until cancelled, and leads whenever this manager is elected.
    ///
    /// - Throws: if the port cannot be bound or the store is permanently lost.
    public func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await view.run() }
            group.addTask { try await server.run() }
            group.addTask { try await followLeadership() }
            defer {
                leaderTerm.current?.finish()
                leaderTerm.current = nil
                group.cancelAll()
            }
            try await group.next()
        }
    }

    private func followLeadership() async throws {
        var term: Task<Void, Never>?
        defer { term?.cancel() }
        for await state in leadership {
            term?.cancel()
            await term?.value
            term = nil
            if case .leader(let fence) = state {
                logger.notice("elected as leader", metadata: ["since": "\(fence.modRevision)"])
                term = Task(executorPreference: Task.executor) { await lead(fence: fence) }
            }
        }
    }

    /// Does the leader's work until another manager leads. If the work ends for any other reason, it starts again: etcd would not
    /// elect another leader.
    private func lead(fence: Fence) async {
        await repeating {
            try await work(fence: fence)
        } onError: { error in
            logger.error("the leader's work has ended, starting again", metadata: ["error": "\(error)"])
        }
        logger.notice("this manager no longer leads", metadata: ["since": "\(fence.modRevision)"])
    }

    private func work(fence: Fence) async throws {
        // Wait until the copy includes everything that the previous leader wrote. This leader's key is newer than all of that.
        for await state in view.states() where state.revision >= fence.modRevision { break }
        guard !Task.isCancelled, let state = view.current else { return }
        let sessions = Sessions(known: Array(state.nodes.keys), timeouts: timeouts) { ContinuousClock.now }
        let orchestration = OrchestrationLoop(fence: fence, store: objects.store, view: view, now: now, logger: logger)
        let term = LeaderTerm(
            sessions: sessions, orchestration: orchestration,
            logs: LogBroker(sessions: sessions, assignments: orchestration.assignments))
        leaderTerm.current = term
        defer {
            leaderTerm.current = nil
            term.finish()
        }
        try await LeaderLoops(
            nodeID: nodeID, fence: fence, objects: objects, members: members, view: view, sessions: sessions,
            orchestration: orchestration, dataKeys: dataKeys, now: now, logger: logger
        ).run()
    }
}

extension Manager {
    /// Reads container logs, which nodes send by way of the leader.
    ///
    /// - Parameters:
    ///   - tls: credentials for connecting to the leader if it is another node.
    ///   - deliver: receives one batch of lines at a time; reading waits for it.
    /// - Throws: status 500 with the names of missing nodes, after all available lines were delivered.
    public func logs(
        _ selection: LogSelection, tls: NIOSSLContext, group: any EventLoopGroup,
        deliver: @escaping @Sendable ([LogLine]) async throws -> Void
    ) async throws {
        if let term = leaderTerm.current {
            do {
                return try await term.logs.read(selection) { try await deliver($0.lines.map(LogLine.init)) }
            } catch let incomplete as LogsIncomplete {
                throw APIError(500, incomplete.description)
            }
        }
        guard let leader = view.current?.leader?.address else { throw APIError.noLeader }
        do {
            try await ManagerConnection.with(leader, tls: tls, timeout: .seconds(3), group: group) { client in
                try await WireLogs.Client(wrapping: client).readLogs(selection.wire) { response in
                    for try await batch in response.messages {
                        guard batch.warning.isEmpty else { throw APIError(500, batch.warning) }
                        try await deliver(batch.lines.map(LogLine.init))
                    }
                }
            }
        } catch let error as RPCError {
            throw APIError(error)
        } catch let error as ManagerUnreachable {
            throw APIError.remote(.unavailable, error.description)
        }
    }
}
