import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmSecurity
import SwarmStore
import Testing

@testable import MemoryStore
@testable import SwarmManager

/// Nodes and cluster settings through the control API.
@Suite struct ControlTests {
    private static let time = Timestamp(nanoseconds: 1_795_252_502_000_000_000)

    private func swarm(_ nodes: [Node]) async throws -> (control: Control, store: ClusterStore) {
        let store = ClusterStore(InMemoryStore())
        let root = try RootAuthority.create(now: Date(timeIntervalSince1970: 1_795_252_502))
        var generator = SystemRandomNumberGenerator()
        let token = JoinToken(rootDigest: root.digest, using: &generator).text
        let cluster = Cluster(
            id: Identifier.make(using: &generator), now: Self.time, spec: SwarmSpec().withDefaults,
            root: Cluster.Root(pair: Cluster.KeyPair(certificate: root.certificatePEM, key: root.keyPEM)),
            joinTokens: Swarm.JoinTokens(worker: token, manager: token), unlockKey: nil,
            peerAuthority: Cluster.KeyPair(certificate: "", key: ""), defaultAddressPool: ["10.0.0.0/8"], subnetSize: 24,
            dataPathPort: 4789)
        try await store.initialize(cluster, with: nodes[0])
        for node in nodes.dropFirst() {
            var transaction = Transaction()
            try transaction.put(node)
            try await store.commit(transaction)
        }
        return (ControlFixture.control(store, at: Self.time), store)
    }

    private let manager = named("a", RolePlanTests.node("aaa1", is: .manager, desired: .manager, member: 1))
    private let worker = named("b", RolePlanTests.node("aab2", is: .worker, desired: .worker))

    private static func named(_ name: String, _ node: Node) -> Node {
        var node = node
        node.description.hostname = name
        return node
    }

    @Test func `nodes are found by ID, name or ID prefix`() async throws {
        let (control, _) = try await swarm([manager, worker])
        #expect(try await control.node("aaa1").id == "aaa1")
        #expect(try await control.node("b").id == "aab2")
        #expect(try await control.node("aab").id == "aab2")
        #expect(await refusal { _ = try await control.node("aa") } == APIError(400, "node aa is ambiguous (2 matches found)"))
        #expect(await refusal { _ = try await control.node("x") } == APIError(404, "node x not found"))
        #expect(await refusal { _ = try await control.node("") } == APIError(404, "node  not found"))
    }

    @Test func `external certificate authorities are refused`() async throws {
        let (control, _) = try await swarm([manager])
        let current = try await control.swarm().cluster
        var spec = current.spec
        spec.authority?.externalAuthorities = try JSONDecoder().decode(
            [SwarmSpec.ExternalAuthority].self, from: Data(#"[{"Protocol":"cfssl","URL":"https://ca.example/sign"}]"#.utf8))
        let version = current.version.index
        let refused = await refusal { try await control.update(version: version, spec: spec, flags: SwarmUpdateFlags()) }
        #expect(refused?.status == 501 && refused?.message.contains("--external-ca") == true)
        // A former release may have stored the setting.
        #expect(spec.validationError(changing: spec) == nil)
    }

    @Test func `a node update must name the current version`() async throws {
        let (control, _) = try await swarm([manager, worker])
        let before = try await control.node("b")
        var spec = before.spec
        spec.availability = "drain"
        try await control.updateNode("b", version: before.version.index, spec: spec)
        let after = try await control.node("b")
        #expect(after.spec.availability == "drain" && after.version.index > before.version.index)
        #expect(
            await refusal { try await control.updateNode("b", version: before.version.index, spec: spec) }
                == APIError(500, "rpc error: code = Unknown desc = update out of sequence"))
    }

    /// Scripts promote or label a node right after it has joined.
    @Test func `a node's reports do not refuse an update`() async throws {
        let (control, store) = try await swarm([manager, worker])
        let before = try await control.node("b")
        try await store.changeNode("b") { node in
            var node = node
            node.message = "reported meanwhile"
            return node
        }
        var spec = before.spec
        spec.role = "manager"
        let early = before.version.index - 1
        #expect(await refusal { try await control.updateNode("b", version: early, spec: spec) } == .outOfSequence)
        try await control.updateNode("b", version: before.version.index, spec: spec)
        #expect(try await control.node("b").spec.role == "manager")
    }

    @Test func `a node's timestamps never go back`() async throws {
        let (control, store) = try await swarm([manager, worker])
        let late = ControlFixture.control(store, at: Self.time + .seconds(86_400))
        for (control, expected) in [(late, Self.time + .seconds(86_400)), (control, Self.time + .seconds(86_400))] {
            let node = try await control.node("b")
            var spec = node.spec
            spec.labels = ["by": "\(node.version.index)"]
            try await control.updateNode("b", version: node.version.index, spec: spec)
            #expect(try await control.node("b").updatedAt == expected)
        }
    }

    @Test func `invalid roles and availabilities are refused`() async throws {
        let (control, _) = try await swarm([manager, worker])
        let node = try await control.node("b")
        for spec in [SwarmNode.Spec(role: "king", availability: "active"), SwarmNode.Spec(role: "worker", availability: "")] {
            #expect(await refusal { try await control.updateNode("b", version: node.version.index, spec: spec) }?.status == 400)
        }
        #expect(try await control.node("b") == node)
    }

    @Test func `the last manager cannot be demoted`() async throws {
        let (control, _) = try await swarm([manager, worker])
        let node = try await control.node("a")
        let spec = SwarmNode.Spec(role: "worker", availability: "active")
        #expect(
            await refusal { try await control.updateNode("a", version: node.version.index, spec: spec) }
                == APIError(
                    400,
                    "rpc error: code = FailedPrecondition desc = attempting to demote the last manager of the swarm"))
    }

    @Test func `only workers that are down can be removed`() async throws {
        var ready = worker
        ready.state = .ready
        let (control, store) = try await swarm([manager, ready])
        #expect(
            await refusal { try await control.removeNode("a", force: true) }?.message.contains("is a cluster manager") == true)
        #expect(
            await refusal { try await control.removeNode("b", force: false) }?.message
                == "rpc error: code = FailedPrecondition desc = node aab2 is not down and can't be removed")
        try await control.removeNode("b", force: true)
        #expect(try await control.nodes().map(\.id) == ["aaa1"])
        // Its certificate is refused from now on.
        #expect(try await store.removed().map(\.id) == ["aab2"])
    }

    @Test func `a node with a damaged record can be removed`() async throws {
        let (control, store) = try await swarm([manager])
        var transaction = Transaction()
        transaction.put(StoreKey.node("aab2"), .init([0x7b]))
        try await store.commit(transaction)
        #expect(await refusal { try await control.removeNode("aab2", force: false) }?.message.contains("--force") == true)
        #expect(try await store.entry(StoreKey.node("aab2")) != nil)
        try await control.removeNode("aab2", force: true)
        #expect(try await store.entry(StoreKey.node("aab2")) == nil)
        // Its certificate may still be valid.
        let removed = try #require(try await store.removed().first)
        #expect(removed.id == "aab2" && removed.certificateExpiry > Self.time)
    }

    @Test func `rotating one token changes only that token`() async throws {
        let (control, _) = try await swarm([manager])
        let before = try await control.swarm()
        try await control.update(
            version: before.cluster.version.index, spec: before.cluster.spec, flags: SwarmUpdateFlags(rotateWorkerToken: true))
        let after = try await control.swarm()
        #expect(after.joinTokens.manager == before.joinTokens.manager)
        #expect(after.joinTokens.worker != before.joinTokens.worker)
        #expect(after.joinTokens.worker.dropLast(25) == before.joinTokens.worker.dropLast(25))
    }

    @Test func `autolock creates an unlock key`() async throws {
        let (control, _) = try await swarm([manager])
        var present = try await control.swarm().cluster
        #expect(try await control.unlockKey() == "")
        present.spec.encryption = SwarmSpec.Encryption(autoLockManagers: true)
        try await control.update(version: present.version.index, spec: present.spec, flags: SwarmUpdateFlags())
        let key = try await control.unlockKey()
        #expect(key.hasPrefix("SWMKEY-1-"))
        present = try await control.swarm().cluster
        try await control.update(
            version: present.version.index, spec: present.spec, flags: SwarmUpdateFlags(rotateManagerUnlockKey: true))
        #expect(try await control.unlockKey() != key)
        present = try await control.swarm().cluster
        present.spec.encryption = SwarmSpec.Encryption(autoLockManagers: false)
        try await control.update(version: present.version.index, spec: present.spec, flags: SwarmUpdateFlags())
        #expect(try await control.unlockKey() == "")
    }

    @Test func `signing keys are never returned`() async throws {
        let (control, _) = try await swarm([manager])
        var present = try await control.swarm().cluster
        let own = try RootAuthority.create(now: Date(timeIntervalSince1970: 1_795_252_502))
        present.spec.authority?.signingCertificate = own.certificatePEM
        present.spec.authority?.signingKey = own.keyPEM
        try await control.update(version: present.version.index, spec: present.spec, flags: SwarmUpdateFlags())
        let shown = try await control.swarm().cluster
        #expect(shown.rootRotationInProgress)
        #expect(shown.spec.authority?.signingKey == nil && shown.spec.authority?.signingCertificate == nil)
        let text = String(decoding: try JSONEncoder().encode(shown), as: UTF8.self)
        #expect(!text.contains("PRIVATE KEY"))
    }

    @Test func `without a leader the message is Docker's`() async throws {
        let memory = InMemoryStore()
        let control = ControlFixture.control(ClusterStore(memory), at: Self.time)
        memory.fail(with: .noLeader)
        let refused = await refusal { _ = try await control.nodes() }
        #expect(refused?.status == 500)
        #expect(refused?.message.hasPrefix("rpc error: code = Unknown desc = The swarm does not have a leader.") == true)
    }
}
