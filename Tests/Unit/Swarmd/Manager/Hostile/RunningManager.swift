import DockerAPI
import Foundation
import GRPCCore
import IPAddresses
import InMemoryLogging
import Logging
import NIOPosix
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmSupport

@testable import MemoryStore
@testable import SwarmManager
@testable import SwarmNodeRuntime
@testable import SwarmStore

/// The leader of a swarm, with its server on the loopback interface and its store in memory.
final class RunningManager: Sendable {
    let manager: Manager
    let objects: ClusterStore
    let plan: SwarmPlan
    /// `host:port` of the server.
    let address: String
    private let log = InMemoryLogHandler()
    private let work: Task<Void, any Error>
    private let leadership: AsyncStream<LeadershipState>.Continuation

    var warnings: [String] { log.entries.filter { $0.level >= .warning }.map { $0.message.description } }

    static func now() -> Timestamp { Timestamp(Date()) }

    init() async throws {
        plan = try SwarmPlan(JSONDecoder().decode(SwarmInitRequest.self, from: Data("{}".utf8)), now: Self.now())
        let identity = try plan.identity(now: Date())
        objects = ClusterStore(InMemoryStore())
        var node = Node(
            id: identity.nodeID, now: Self.now(), role: .manager, availability: .drain, address: "127.0.0.1",
            certificateExpiry: Timestamp(identity.notAfter))
        node.manager = Node.ManagerPart(address: "127.0.0.1:2377", member: 1, reachability: .reachable)
        // It has no agent.
        node.state = .down
        try await objects.initialize(plan.cluster, with: node)

        let leader = Leader(nodeID: node.id, address: "127.0.0.1:2377", memberID: 1, clusterID: 1, term: 1)
        var transaction = Transaction()
        transaction.put(Leader.key, try JSONEncoder().encode(leader))
        let fence = Fence(modRevision: try await objects.commit(transaction))
        let states: AsyncStream<LeadershipState>
        (states, leadership) = AsyncStream.makeStream()
        leadership.yield(.leader(fence: fence))
        let log = log
        // On a busy host, other tests can hold up a node's heartbeats for seconds.
        var timeouts = Timeouts.standard
        (timeouts.session, timeouts.leaderDiscovery) = (.seconds(300), .seconds(300))
        let manager = try Manager(
            nodeID: node.id, store: objects.store, members: ControlFixture.NoMembers(), leadership: states,
            dataKeys: DataKeyRing(DataKeys(DataKey())),
            identity: ServerIdentity(NodeCredentials(identity: identity, roots: TrustRoots(plan.root))),
            listen: HostPort(host: "127.0.0.1", port: 0), timeouts: timeouts, group: .singleton,
            logger: Logger(label: "test") { _ in log },
            now: Self.now)
        self.manager = manager
        work = Task { try await manager.run() }
        guard let port = await manager.port else {
            try await work.value
            throw NeverCame(what: "management port")
        }
        address = "127.0.0.1:\(port)"
        try await eventually("leader's term") { manager.leaderTerm.current != nil }
    }

    deinit { work.cancel() }

    /// Adds a node, which gets its certificate for a join token.
    ///
    /// - Parameter former: a request to repeat.
    func join(
        _ role: NodeRole = .worker, dataPath: String = "", versions: WireVersions = .current,
        request former: (key: NodeKey, text: Data)? = nil
    ) async throws -> HandmadeNode {
        let key = former?.key ?? NodeKey()
        let tokens = plan.cluster.joinTokens
        let request = try WireIssueNodeCertificateRequest.with {
            $0.signingRequest = try former?.text ?? key.signingRequest()
            $0.token = role == .manager ? tokens.manager : tokens.worker
            $0.dataPath = dataPath
            $0.versions = versions
        }
        let response = try await ManagerConnection.with(
            address, tls: try ClientTLS.joining(key, roots: TrustRoots(plan.root)), timeout: HandmadeNode.timeout,
            group: MultiThreadedEventLoopGroup.singleton
        ) { try await WireCertificateAuthority.Client(wrapping: $0).issueNodeCertificate(request) }
        return HandmadeNode(manager: address, credentials: try NodeCredentials(response, key: key))
    }

    func node(_ id: String) async throws -> Node {
        guard let node = try await objects.node(id)?.value else { throw NeverCame(what: "node \(id)") }
        return node
    }

    /// Waits until a node is as expected.
    func node(_ id: String, until isRight: (Node) -> Bool) async throws {
        try await eventually("change of node \(id)") { isRight(try await node(id)) }
    }
}

struct NeverCame: Error { var what: String }

/// Waits for at least 30 seconds. It counts attempts, because tests that compute may take all threads for longer.
func eventually(_ what: String, _ isTrue: () async throws -> Bool) async throws {
    for _ in 0..<15_000 {
        if try await isTrue() { return }
        try await Task.sleep(for: .milliseconds(2))
    }
    throw NeverCame(what: what)
}
