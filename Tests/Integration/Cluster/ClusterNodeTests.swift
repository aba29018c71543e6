import DockerAPI
import Foundation
import Logging
import NIOPosix
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import Testing

@testable import SwarmManager
@testable import SwarmManagerTests
@testable import SwarmNodeRuntime

/// The states of a node that has no contact with other nodes.
@Suite(.timeLimit(.minutes(3)))
struct ClusterNodeTests {
    private let fixture: NodeFixture
    init() throws { fixture = try NodeFixture() }

    @Test func `a new node is in no swarm`() async throws {
        let node = fixture.start()
        await node.resume()
        #expect(await node.availability() == "inactive")
        #expect(await node.information() == SwarmInfo(localNodeState: "inactive"))
        let refusal = await #expect(throws: APIError.self) { try await node.control() }
        #expect(refusal?.status == 503 && refusal?.message.hasPrefix("This node is not a swarm manager.") == true)
        await #expect(throws: APIError(503, "This node is not part of a swarm")) { try await node.leave(force: true) }
    }

    @Test func `a worker resumes after a restart and can leave`() async throws {
        try fixture.save(role: .worker)
        let node = fixture.start()
        await node.resume()
        #expect(await node.availability() == "active/worker")
        let info = await node.information()
        #expect(info.nodeID == fixture.nodeID && info.nodeAddress == "127.0.0.1" && info.error == "")
        let refusal = await #expect(throws: APIError.self) { try await node.control() }
        #expect(refusal?.message.contains("Worker nodes can't be used to view or modify cluster state.") == true)
        await #expect(throws: APIError.self) { try await node.join(SwarmJoinRequest()) }
        try await node.leave(force: false)
        #expect(await node.availability() == "inactive")
        #expect(try fixture.isErased)
    }

    @Test func `a demotion is completed after a restart`() async throws {
        try fixture.save(role: .worker)
        let folder = fixture.files.credentialFolder
        try folder.save(secret: Data([1]), name: "data-key")
        try fixture.files.makeDirectory(fixture.files.store)
        let node = fixture.start()
        await node.resume()
        #expect(try folder.text(ofSecret: "data-key") == nil)
        #expect(!FileManager.default.fileExists(atPath: fixture.files.store))
        try await node.leave(force: true)
    }

    @Test func `a node remembers the managers that the leader names`() async throws {
        try fixture.save(role: .worker)
        var node = fixture.start()
        await node.resume()
        await node.apply(
            DesiredNodeState(
                role: .worker, renewsCertificate: false, managers: ["m1": "10.0.0.1:2377", "m2": "10.0.0.2:2377"],
                roots: fixture.rootCertificate))
        await node.stop()
        node = fixture.start()
        await node.resume()
        #expect(await Set(node.managers()) == ["10.0.0.1:2377", "10.0.0.2:2377"])
        try await node.leave(force: true)
    }

    @Test func `a node that was removed says so until it leaves`() async throws {
        try fixture.save(role: .worker)
        let node = fixture.start()
        await node.resume()
        await node.removed()
        let info = await node.information()
        #expect(info.localNodeState == "error" && info.error.contains("was removed from the swarm"))
        #expect(info.nodeID == fixture.nodeID)
        try await node.leave(force: false)
        #expect(await node.availability() == "inactive")
    }

    @Test func `a locked manager needs its unlock key`() async throws {
        let key = UnlockKey()
        try fixture.save(role: .manager, unlockKey: key)
        let node = fixture.start()
        await node.resume()
        #expect(await node.availability() == "locked")
        let refusal = await #expect(throws: APIError.self) { try await node.control() }
        #expect(refusal?.message.hasPrefix("Swarm is encrypted and needs to be unlocked") == true)
        await #expect(throws: APIError.self) { try await node.leave(force: false) }
        await #expect(throws: APIError(400, "invalid key string")) { try await node.unlock("foo") }
        await #expect(throws: APIError(401, "swarm could not be unlocked: invalid key provided")) {
            try await node.unlock(UnlockKey().text)
        }
        #expect(await node.availability() == "locked")
        try await node.unlock(key.text)
        #expect(await node.information().nodeID == fixture.nodeID)
        await #expect(throws: APIError(409, "swarm is not locked")) { try await node.unlock(key.text) }
        try await node.leave(force: true)
    }

    @Test func `a node with an expired certificate stays in its swarm`() async throws {
        try fixture.save(role: .worker, issued: Date() - 100 * 86_400)
        let node = fixture.start()
        await node.resume()
        await #expect(throws: (any Error).self) { try await node.renewCertificate() }
        let info = await node.information()
        #expect(info.localNodeState == "active" && info.error.contains("the certificate of this node was valid until"))
        #expect(info.nodeID == fixture.nodeID)
        try await node.leave(force: false)
        #expect(try fixture.isErased)
    }

    @Test func `an unlocked worker needs no key at its next start`() async throws {
        // swarmd ended between the loss of the store and the change of the key's file.
        let key = UnlockKey()
        try fixture.save(role: .worker, unlockKey: key)
        var node = fixture.start()
        await node.resume()
        try await node.unlock(key.text)
        await node.stop()
        node = fixture.start()
        await node.resume()
        #expect(await node.availability() == "active/worker")
        try await node.leave(force: true)
    }

    @Test func `a node whose certificate is lost can still leave`() async throws {
        try fixture.save(role: .worker)
        try CredentialFolder(path: fixture.files.credentials).erase()
        let node = fixture.start()
        await node.resume()
        let info = await node.information()
        #expect(info.localNodeState == "error" && info.error.contains("certificate is missing"))
        try await node.leave(force: false)
        #expect(try fixture.isErased)
    }

    @Test func `a join without a reachable manager leaves no traces`() async throws {
        let node = fixture.start(JoinLimits(refusal: .zero))
        await node.resume()
        let error = await #expect(throws: APIError.self) { try await node.join(try fixture.joinRequest(port: 1)) }
        #expect(error?.message.contains("connection refused") == true)
        #expect(await node.availability() == "inactive")
        #expect(try fixture.isErased)
    }

    @Test func `leaving by force ends an attempt to join`() async throws {
        let node = fixture.start()
        await node.resume()
        // Accepts connections, and never answers.
        let silent = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).bind(host: "127.0.0.1", port: 0)
            .get()
        let request = try fixture.joinRequest(port: try #require(silent.localAddress?.port))
        let joining = Task { try await node.join(request) }
        while await node.availability() != "pending" { try await Task.sleep(for: .milliseconds(5)) }
        try await node.leave(force: true)
        await #expect(throws: (any Error).self) { try await joining.value }
        #expect(await node.availability() == "inactive")
        try await silent.close()
    }

    @Test func `a join without an answer goes on in the background`() async throws {
        let node = fixture.start(JoinLimits(admission: .milliseconds(50)))
        await node.resume()
        let silent = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).bind(host: "127.0.0.1", port: 0)
            .get()
        let request = try fixture.joinRequest(port: try #require(silent.localAddress?.port))
        let error = await #expect(throws: APIError.self) { try await node.join(request) }
        #expect(error?.message.hasPrefix("Timeout was reached before node joined.") == true)
        #expect(await node.availability() == "pending")
        try await node.leave(force: false)
        #expect(await node.availability() == "inactive")
        try await silent.close()
    }

    @Test func `a join waits for a manager that is starting`() async throws {
        let node = fixture.start()
        await node.resume()
        let port = Int.random(in: 20_000..<30_000)
        let request = try fixture.joinRequest(port: port)
        let joining = Task { try await node.join(request) }
        while await !node.information().error.contains("connection refused") { try await Task.sleep(for: .milliseconds(5)) }
        let (calls, call) = AsyncStream<Void>.makeStream()
        let manager = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                call.yield()
                return channel.eventLoop.makeSucceededVoidFuture()
            }
            .bind(host: "127.0.0.1", port: port).get()
        for await _ in calls { break }
        try await node.leave(force: true)
        await #expect(throws: (any Error).self) { try await joining.value }
        try await manager.close()
    }

    private func initialize(_ node: ClusterNode, locksManagers: Bool = false) async throws {
        let address = "127.0.0.1:\(Int.random(in: 20_000..<30_000))"
        let request = Data(
            #"{"ListenAddr":"\#(address)","AdvertiseAddr":"\#(address)","AutoLockManagers":\#(locksManagers)}"#.utf8)
        _ = try await node.initialize(try JSONDecoder().decode(SwarmInitRequest.self, from: request))
    }

    @Test func `requests wait for a manager that is starting`() async throws {
        var node = fixture.start()
        await node.resume()
        try await initialize(node)
        await node.stop()
        node = fixture.start()
        await node.resume()
        // Refusals need not wait.
        await #expect(throws: APIError.self) { try await node.leave(force: false) }
        #expect(try await node.control().nodes().count == 1)
        try await node.leave(force: true)
        #expect(try fixture.isErased)
    }

    @Test func `requests wait for a manager that was unlocked`() async throws {
        var node = fixture.start()
        await node.resume()
        try await initialize(node, locksManagers: true)
        let key = try await node.control().unlockKey()
        await node.stop()
        node = fixture.start()
        await node.resume()
        #expect(await node.information().localNodeState == "locked")
        try await node.unlock(key)
        #expect(try await node.control().nodes().count == 1)
        try await node.leave(force: true)
    }

    @Test func `a manager refuses to manage a later version's swarm`() async throws {
        var node = fixture.start()
        await node.resume()
        try await initialize(node)
        let store = try #require(await node.state.node?.runningManager?.store)
        let later = Data(#"{"number":99,"release":"7.0.0"}"#.utf8)
        try await store.commit(Transaction(operations: [.put(key: StoreKey.version, value: later)]))
        await node.stop()
        node = fixture.start()
        await node.resume()
        let reason = "the swarmd of this node is too old for the swarm: install release 7.0.0 or a later one"
        while await !node.information().error.hasPrefix(reason) { try await Task.sleep(for: .milliseconds(10)) }
        let refusal = await #expect(throws: APIError.self) { try await node.control() }
        #expect(refusal?.message.contains(reason) == true)
        try await node.leave(force: true)
        #expect(try fixture.isErased)
    }
}

extension ClusterNode {
    fileprivate func renewCertificate() async throws { try await state.node?.certificate.renew() }
}

/// A swarm of which only one node's files exist.
private final class NodeFixture: Sendable {
    let nodeID = "node1"
    let files: NodeFiles
    private let folder: String
    private let plan: SwarmPlan

    init() throws {
        folder = NSTemporaryDirectory() + "node-" + UUID().uuidString
        files = NodeFiles(stateDirectory: folder + "/state", runDirectory: folder + "/run")
        plan = try SwarmPlan(
            try JSONDecoder().decode(SwarmInitRequest.self, from: Data("{}".utf8)), now: Timestamp(nanoseconds: 1))
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// Saves the state of a node that is in the swarm, and not a member of the store.
    func save(role: NodeRole, unlockKey: UnlockKey? = nil, issued: Date = Date()) throws {
        let key = NodeKey()
        let chain = try plan.root.issue(
            signingRequest: try key.signingRequest(), nodeID: nodeID, role: role, clusterID: plan.cluster.id, now: issued)
        let roots = try TrustRoots(plan.root)
        let identity = try NodeIdentity(certificateChainPEM: chain, key: key, roots: roots)
        try files.credentialFolder.save(NodeCredentials(identity: identity, roots: roots), unlockKey: unlockKey)
        try files.save(
            Membership(
                listenAddress: "127.0.0.1:2377", advertiseAddress: "127.0.0.1:2377", dataPathAddress: "127.0.0.1",
                managers: ["manager": "127.0.0.1:1"], hasStore: false, interface: nil))
    }

    var rootCertificate: String { plan.root.certificatePEM }

    var isErased: Bool {
        get throws { try files.membership() == nil && !FileManager.default.fileExists(atPath: files.credentials) }
    }

    func joinRequest(port: Int) throws -> SwarmJoinRequest {
        let text = """
            {"ListenAddr":"127.0.0.1:2377","AdvertiseAddr":"127.0.0.1:2377","RemoteAddrs":["127.0.0.1:\(port)"],\
            "JoinToken":"\(plan.cluster.joinTokens.worker)"}
            """
        return try JSONDecoder().decode(SwarmJoinRequest.self, from: Data(text.utf8))
    }

    func start(_ limits: JoinLimits = JoinLimits()) -> ClusterNode {
        var configuration = ClusterNode.Configuration(
            stateDirectory: files.stateDirectory, runDirectory: files.runDirectory, engineSocket: folder + "/engine.sock")
        configuration.hasOverlayNetworks = false
        configuration.joinLimits = limits
        return ClusterNode(
            configuration, group: .singleton, logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
            now: { Timestamp(nanoseconds: 1) }
        ) { SwarmNode.Description(hostname: "host") }
    }
}
