import DockerAPI
import Foundation
import Logging
import SeededRandom
import SwarmModel
import SwarmSecurity
import Testing

@testable import MemoryStore
@testable import SwarmManager
@testable import SwarmNodeRuntime
@testable import SwarmStore

/// The replacement of the store's keys, by the real leader's and managers' steps on an in-memory store.
@Suite struct StoreKeysTests {
    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `managers understand each other at each step`(_ seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let swarm = try await KeySwarm(managers: ["a", "b", "c", "d"])
        try await swarm.settle(using: &random)
        let first = swarm.keys
        try await swarm.demote("d")
        // It misses some steps, or all of them.
        try await swarm.settle(steps: Int.random(in: 0...6, using: &random), using: &random)
        try await swarm.switchOff("b")
        try await swarm.settle(using: &random)
        try await swarm.switchOn("b")
        try await swarm.settle(using: &random)

        let former = try #require(first["d"])
        for (name, keys) in swarm.keys {
            #expect(!keys.peer.authority.contains(former.peer.authority), "\(name) trusts the former authority")
            #expect(keys.peer.authorityKey != former.peer.authorityKey)
            #expect(keys.dataKeys.newest != former.dataKeys.newest)
        }
        #expect(try await swarm.values(readableWith: former.dataKeys) == [])
    }

    /// Returns a swarm of the managers a and b in which b has just been demoted, and b's keys.
    private static func afterDemotion() async throws -> (swarm: KeySwarm, former: ManagerKeys) {
        var random = SeededRandom(seed: 1)
        let swarm = try await KeySwarm(managers: ["a", "b"])
        try await swarm.settle(using: &random)
        let former = try #require(swarm.keys["b"])
        try await swarm.demote("b")
        return (swarm, former)
    }

    @Test func `new keys change no version, and an update from before them succeeds`() async throws {
        var random = SeededRandom(seed: 1)
        let (swarm, former) = try await Self.afterDemotion()
        let objects = swarm.objects(of: "a")
        let key = StoreKey.node("worker")
        let before = try await objects.nodes().map(\.version)
        let read = try #require(try await objects.store.read(key: key))
        let cluster = try await objects.cluster()
        try await swarm.settle(using: &random)
        // The second time starts from values that were only encrypted again.
        try await swarm.rotateRoot()
        try await swarm.settle(using: &random)
        #expect(try await swarm.values(readableWith: former.dataKeys) == [])
        #expect(try await objects.nodes().map(\.version) == before)

        var update = Transaction()
        for node in try await objects.nodes() { update.require(StoreKey.node(node.value.id), modRevision: node.version) }
        update.put(key, read.value)
        var stale = update
        stale.require(StoreKey.cluster, modRevision: cluster.version)
        #expect(try await objects.attempt(stale)?.condition == stale.conditions.last)
        let version = try await objects.commit(update)
        #expect(try await objects.node("worker")?.version == version)
        #expect(try await objects.attempt(update)?.condition == .modRevision(key: key, is: read.modRevision))
    }

    @Test func `the revision of a value is authenticated`() throws {
        let seal = Seal(key: DataKey())
        var sealed = try seal.seal(Data("x".utf8), storeKey: "k", revision: 7)
        #expect(try Seal.revision(in: sealed) == 7 && seal.open(sealed, storeKey: "k") == Data("x".utf8))
        sealed[12] = 8
        #expect(throws: SecurityError.self) { try seal.open(sealed, storeKey: "k") }
    }

    @Test func `a leader encrypts values only with the new keys`() async throws {
        let (swarm, former) = try await Self.afterDemotion()
        // Its host pauses, so that it counts as unreachable.
        try await swarm.switchOff("a")
        for _ in 1...3 { try await swarm.lead() }
        try await swarm.follow("a")
        for _ in 1...3 { try await swarm.lead() }
        #expect(try await swarm.values(readableWith: former.dataKeys) == [])
    }

    @Test func `a single manager replaces its keys in one step`() async throws {
        let (swarm, former) = try await Self.afterDemotion()
        try await swarm.lead()
        try await swarm.follow("a")
        let own = try #require(swarm.keys["a"])
        #expect(!own.peer.authority.contains(former.peer.authority) && own.dataKeys.newest != former.dataKeys.newest)
    }

    /// The store would not trust the new manager's certificate, and the leader would wait for it.
    @Test func `keys are not replaced while a manager joins`() async throws {
        var random = SeededRandom(seed: 1)
        let swarm = try await KeySwarm(managers: ["a", "b"])
        try await swarm.settle(using: &random)
        #expect(try await !swarm.isReplacingKeys)
        try await swarm.demote("b")
        try await swarm.promote("b")
        try await swarm.lead()
        #expect(try await !swarm.isReplacingKeys)
        try await swarm.demote("b")
        try await swarm.lead()
        // Now the new manager has to wait.
        #expect(try await swarm.isReplacingKeys)
        try await swarm.follow("a")
        #expect(try await !swarm.isReplacingKeys)
    }

    /// Its manager does not serve yet, so the node reports it as unreachable. The replacement would go on without it.
    @Test(arguments: [(NodeState.ready, false), (.unknown, false), (.down, true)])
    func `keys are not replaced while a new member catches up`(state: NodeState, isReplaced: Bool) async throws {
        let (swarm, former) = try await Self.afterDemotion()
        try await swarm.promote("worker")
        try await swarm.admit("worker", as: .unreachable, state: state)
        try await swarm.lead()
        try await swarm.follow("a")
        #expect((swarm.keys["a"]?.peer.authority != former.peer.authority) == isReplaced)
    }

    /// Something else may use its port, for example.
    @Test func `a manager that cannot join does not hold up the replacement for long`() async throws {
        var random = SeededRandom(seed: 1)
        let swarm = try await KeySwarm(managers: ["a", "b"])
        try await swarm.settle(using: &random)
        try await swarm.promote("worker")
        try await swarm.demote("b")
        try await swarm.lead()
        #expect(try await !swarm.isReplacingKeys)
        try await swarm.lead(after: .seconds(600))
        #expect(try await swarm.isReplacingKeys)
    }

    @Test func `a new root certificate replaces the keys`() async throws {
        var random = SeededRandom(seed: 1)
        let swarm = try await KeySwarm(managers: ["a"])
        try await swarm.settle(using: &random)
        let before = try #require(swarm.keys["a"])
        try await swarm.settle(using: &random)
        #expect(swarm.keys["a"]?.peer == before.peer)
        try await swarm.rotateRoot()
        try await swarm.settle(using: &random)
        #expect(swarm.keys["a"]?.peer.authority != before.peer.authority)
    }
}

/// Managers with their keys, which share a store.
private final class KeySwarm {
    let base = InMemoryStore()
    private(set) var keys: [String: ManagerKeys] = [:]
    private var off: Set<String> = []
    private var rings: [String: DataKeyRing] = [:]
    private let fence: Fence
    private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    private static let now = Timestamp(Date())

    /// The manager `a` leads.
    init(managers: [String]) async throws {
        let plan = try SwarmPlan(SwarmInitRequest(), now: Self.now)
        let ring = DataKeyRing(DataKeys(DataKey()))
        let objects = ClusterStore(SealedStore(base, sealing: ring))
        var transaction = Transaction()
        transaction.put(Leader.key, Data(#"{"nodeID":"a","address":"","memberID":1,"clusterID":1,"term":1}"#.utf8))
        fence = Fence(modRevision: try await objects.commit(transaction))
        try await objects.initialize(plan.cluster, with: RolePlanTests.node("worker", is: .worker, desired: .worker))
        for (index, name) in managers.enumerated() {
            var transaction = Transaction()
            try transaction.put(RolePlanTests.node(name, is: .manager, desired: .manager, member: UInt64(index + 1)))
            try await objects.commit(transaction)
            rings[name] = DataKeyRing(ring.keys)
            keys[name] = ManagerKeys(
                dataKeys: ring.keys,
                peer: try PeerCredentials(plan.peerAuthority, nodeID: name, address: "10.0.0.1", now: Date()))
        }
    }

    /// Returns the keys of all values that the data keys can decrypt, except for the leader's record.
    func values(readableWith keys: DataKeys) async throws -> [String] {
        try await base.read(prefix: "").entries.filter { entry in
            entry.key != Leader.key && (try? Seal(keys).open(entry.value, key: entry.key)) != nil
        }.map(\.key)
    }

    func objects(of name: String) -> ClusterStore {
        ClusterStore(SealedStore(base, sealing: rings[name] ?? DataKeyRing(DataKeys(DataKey()))))
    }

    private var leader: String { "a" }

    private func state(at name: String) async throws -> ClusterState {
        try await ClusterView(objects(of: name).store, logger: logger).latest().state
    }

    /// Lets the leader and the managers act in any order, until nothing changes any more.
    ///
    /// - Parameter steps: the maximum number of changes.
    func settle(steps: Int = .max, using random: inout SeededRandom) async throws {
        var changes = 0
        while changes < steps {
            let revision = try await base.revision()
            for name in (keys.keys.filter { !off.contains($0) } + ["leader"]).sorted().shuffled(using: &random) {
                if name == "leader" { try await lead() } else { try await follow(name) }
                if try await base.revision() != revision { break }
            }
            guard try await base.revision() != revision else { return }
            changes += 1
            try await check()
        }
    }

    /// - Parameter delay: the time since the last change of a node.
    func lead(after delay: Duration = .zero) async throws {
        let objects = objects(of: leader)
        let view = ClusterView(objects.store, logger: logger)
        let now: @Sendable () -> Timestamp = { Self.now + delay }
        let voters = try await state(at: leader).managers.filter { keys[$0.id] != nil }.compactMap(\.manager?.member)
        let loops = LeaderLoops(
            nodeID: leader, fence: fence, objects: objects, members: ControlFixture.NoMembers(voting: Set(voters)), view: view,
            sessions: Sessions(known: [], timeouts: .standard) { ContinuousClock.now },
            orchestration: OrchestrationLoop(fence: fence, store: objects.store, view: view, now: now, logger: logger),
            dataKeys: rings[leader] ?? DataKeyRing(DataKeys(DataKey())), now: now, logger: logger)
        try await loops.replaceStoreKeys(try await state(at: leader))
    }

    func follow(_ name: String) async throws {
        let state = try await state(at: name)
        guard state.mayFollowStoreKeys(name), let record = state.storeKeys?.value else { return }
        keys[name] = try keys[name]?.following(record, nodeID: name, address: "10.0.0.1", now: Date())
        if let new = keys[name] { rings[name]?.keys = new.dataKeys }
        var transaction = Transaction()
        transaction.put(StoreKey.keyStep(name), Data("\(record.step)".utf8))
        try await objects(of: name).commit(transaction)
    }

    /// Checks that each manager accepts the others' certificates and can read their values.
    private func check() async throws {
        let running = keys.filter { !off.contains($0.key) }
        for (name, own) in running {
            _ = try await objects(of: name).cluster()
            for (other, theirs) in running {
                let issuer = try #require(theirs.peer.authority.split(separator: "-----END").first)
                #expect(own.peer.authority.contains(issuer), "\(name) refuses the certificate of \(other)")
                let value = try Seal(theirs.dataKeys).seal(Data("x".utf8), storeKey: "k")
                #expect(throws: Never.self) { try Seal(own.dataKeys).open(value, storeKey: "k") }
            }
        }
    }

    private func change(_ name: String, _ body: @Sendable (inout Node) -> Void) async throws {
        try await objects(of: leader).changeNode(name) { node in
            var node = node
            body(&node)
            return node
        }
    }

    func demote(_ name: String) async throws {
        try await change(name) { ($0.manager, $0.role, $0.spec.role) = (nil, .worker, "worker") }
        keys[name] = nil
    }

    /// Lets a node be a manager that has not joined the store yet.
    func promote(_ name: String) async throws {
        try await change(name) { node in
            (node.role, node.spec.role, node.state) = (.manager, "manager", .ready)
            node.touch(Self.now)
        }
    }

    /// Gives a promoted node a member without a vote, and what its last report or a change of the leader has left.
    func admit(_ name: String, as reachability: Reachability, state: NodeState) async throws {
        try await change(name) { node in
            node.manager = Node.ManagerPart(address: "10.0.0.9:2377", member: 9, reachability: reachability)
            node.state = state
        }
    }

    var isReplacingKeys: Bool { get async throws { try await state(at: leader).isReplacingStoreKeys } }

    func switchOff(_ name: String) async throws {
        off.insert(name)
        try await change(name) { $0.manager?.reachability = .unreachable }
    }

    /// A returning manager asks another one for the keys.
    func switchOn(_ name: String) async throws {
        let objects = objects(of: leader)
        let service = MembershipService(
            objects: objects, members: ControlFixture.NoMembers(), view: ControlFixture.view(of: objects.store), now: { Self.now }
        )
        let node = try #require(try await objects.node(name)?.value)
        let new = try ManagerKeys(try await service.keys(for: node, at: "10.0.0.1"))
        keys[name] = new
        rings[name]?.keys = new.dataKeys
        off.remove(name)
        try await change(name) { $0.manager?.reachability = .reachable }
    }

    func rotateRoot() async throws {
        let objects = objects(of: leader)
        let control = ControlFixture.control(objects, at: Self.now)
        let present = try await objects.cluster()
        var spec = present.value.spec
        spec.authority?.forceRotate = 1
        try await control.update(version: present.version, spec: spec, flags: SwarmUpdateFlags())
    }
}
