import DockerAPI
import Logging
import SwarmModel
import SwarmRPC
import SwarmSecurity
import Synchronization
import Testing

@testable import SwarmManager
@testable import SwarmStore

/// The leader's maintenance on an in-memory store.
@Suite struct LeaderLoopsTests {
    /// Members 1 and 2, of which removals are recorded.
    private final class Members: StoreMembers {
        let removed = Mutex<[UInt64]>([])
        let successors = Mutex<[UInt64]>([])
        func add(peerURL: String, node: String) async throws -> (id: UInt64, all: [UInt64: String]) { (1, [1: peerURL]) }
        func confirm(_ id: UInt64) async throws -> Bool { true }
        func remove(_ id: UInt64) async throws { removed.withLock { $0.append(id) } }
        func move(_ id: UInt64, to peerURL: (String?) -> String) async throws {}
        func voters() async throws -> Set<UInt64> { [1, 2] }
        func transferLeadership(to id: UInt64) async throws { successors.withLock { $0.append(id) } }
        func hasSpace() async -> Bool { true }
    }

    private struct Leader {
        let objects = ClusterStore(ControlFixture.store())
        let members = Members()
        let sessions: Sessions
        /// Advances the clock of `sessions`.
        let delay: Delay
        let loops: LeaderLoops

        final class Delay: Sendable { let duration = Mutex(Duration.zero) }

        /// - Parameters:
        ///   - damaged: keys of objects that cannot be read.
        ///   - workers: the number of workers besides `w`.
        ///   - others: managers besides `a`.
        init(damaged: [String] = [], workers: Int = 0, others: [Node] = []) async throws {
            let delay = Delay()
            self.delay = delay
            sessions = Sessions(known: [], timeouts: .standard) { ContinuousClock.now + delay.duration.withLock { $0 } }
            var transaction = Transaction()
            transaction.put("leader", .init())
            transaction.put(StoreKey.networkAllocations, .init())
            try transaction.put(RolePlanTests.node("a", is: .manager, desired: .manager, member: 1))
            try transaction.put(RolePlanTests.node("w", is: .worker, desired: .worker))
            for other in others { try transaction.put(other) }
            for number in 0..<workers { try transaction.put(RolePlanTests.node("w\(number)", is: .worker, desired: .worker)) }
            for key in damaged { transaction.put(key, .init([0x7b])) }
            let fence = Fence(modRevision: try await objects.commit(transaction))
            let view = ControlFixture.view(of: objects.store)
            let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            let now: @Sendable () -> Timestamp = { ControlFixture.time }
            loops = LeaderLoops(
                nodeID: "a", fence: fence, objects: objects, members: members, view: view, sessions: sessions,
                orchestration: OrchestrationLoop(fence: fence, store: objects.store, view: view, now: now, logger: logger),
                dataKeys: DataKeyRing(DataKeys(DataKey())), now: now, logger: logger)
        }
    }

    private func report(_ hostname: String) -> NodeReport {
        NodeReport(description: SwarmNode.Description(hostname: hostname), isServing: false)
    }

    @Test func `one node's record does not stop the leader`() async throws {
        let leader = try await Leader(damaged: [StoreKey.node("b"), StoreKey.removed("c"), StoreKey.service("s")])
        let work = Task {
            async let view: Void = leader.loops.view.run()
            try await leader.loops.run()
            try await view
        }
        defer { work.cancel() }
        leader.sessions.recordReport(report("b"), from: "b", address: nil)
        // More than the store accepts.
        leader.sessions.recordReport(report(String(repeating: "x", count: 5_000_000)), from: "a", address: nil)
        leader.sessions.recordReport(report("worker"), from: "w", address: nil)
        try await within(seconds: 10) { try await leader.objects.node("w")?.value.description.hostname == "worker" }
        let refused = try #require(try await leader.objects.node("a")).value
        #expect(refused.state == .ready && refused.message.contains("maximum"))
    }

    @Test func `many nodes are written in few transactions`() async throws {
        let leader = try await Leader(workers: 1000)
        let before = try await leader.objects.store.revision()
        for number in 0..<1000 { leader.sessions.recordReport(report("host"), from: "w\(number)", address: nil) }
        let work = Task {
            async let view: Void = leader.loops.view.run()
            try await leader.loops.run()
            try await view
        }
        defer { work.cancel() }
        try await within(seconds: 30) { try await leader.objects.nodes().count { $0.value.state == .ready } == 1000 }
        #expect(try await leader.objects.store.revision() - before <= 20)
    }

    /// The leader's copy of the store may lag behind.
    @Test func `an old copy of a node hides no change`() async throws {
        let leader = try await Leader()
        let now = ControlFixture.time
        var copy = try #require(try await leader.objects.node("w"))
        func state(after state: NodeUpdate.State) async throws -> NodeState? {
            var updates = NodeUpdates()
            updates.add(state, of: "w")
            updates.add(.ready, of: "removed")
            _ = try await leader.objects.write(updates.next(limit: 2), copies: ["w": copy], fence: leader.loops.fence, now: now)
            return try await leader.objects.node("w")?.value.state
        }
        #expect(try await state(after: .ready) == .ready)
        copy = try #require(try await leader.objects.node("w"))
        #expect(try await state(after: .failed) == .down)
        #expect(try await state(after: .ready) == .ready)
        #expect(try await leader.objects.node("removed") == nil)
    }

    @Test func `a manager is reachable again after a pause`() async throws {
        let leader = try await Leader()
        let work = Task {
            async let view: Void = leader.loops.view.run()
            try await leader.loops.run()
            try await view
        }
        defer { work.cancel() }
        func reachability() async throws -> Reachability? {
            try await leader.objects.node("a")?.value.manager?.reachability
        }
        let session = leader.sessions.open("a", send: { _ in }, end: {})
        leader.delay.duration.withLock { $0 = .seconds(60) }
        leader.sessions.check(at: ControlFixture.time)
        try await within(seconds: 10) { try await reachability() == .unreachable }
        leader.sessions.recordMessage(from: "a", session: session)
        try await within(seconds: 10) { try await reachability() == .reachable }
    }

    @Test(arguments: [true, false])
    func `a leader without its engine lets a working manager lead`(isOtherWorking: Bool) async throws {
        let other = RolePlanTests.node("b", is: .manager, desired: .manager, member: 2, reachable: isOtherWorking)
        let leader = try await Leader(others: [other])
        let work = Task {
            async let view: Void = leader.loops.view.run()
            try await leader.loops.run()
            try await view
        }
        defer { work.cancel() }
        func connect(_ node: String, failure: String) -> UInt64 {
            let session = leader.sessions.open(node, send: { _ in }, end: {})
            let description = SwarmNode.Description(hostname: node)
            leader.sessions.recordReport(
                NodeReport(description: description, isServing: true, failure: failure), from: node, address: nil)
            return session
        }
        let session = connect("b", failure: isOtherWorking ? "" : "no engine")
        _ = connect("a", failure: "no engine")
        try await within(seconds: 10) { try await leader.objects.node("a")?.value.state == .down }
        if isOtherWorking {
            try await within(seconds: 10) {
                leader.sessions.recordMessage(from: "b", session: session)
                return leader.members.successors.withLock { $0 }.first == 2
            }
        } else {
            try await Task.sleep(for: .milliseconds(1500))
            #expect(leader.members.successors.withLock { $0 } == [])
        }
    }

    /// The member of a node that cannot be read looks like an orphan.
    @Test func `a damaged record costs no store member`() async throws {
        let damaged = try await Leader(damaged: [StoreKey.node("b")])
        try await damaged.loops.removeOrphan()
        #expect(damaged.members.removed.withLock { $0 } == [])
        let complete = try await Leader(damaged: [])
        try await complete.loops.removeOrphan()
        #expect(complete.members.removed.withLock { $0 } == [2])
    }

    @Test func `the leader's work starts again after an error`() async {
        struct Broken: Error {}
        var attempts = 0
        var errors = 0
        await repeating(Backoff(first: .milliseconds(1), limit: .milliseconds(1))) {
            attempts += 1
            if attempts < 3 { throw Broken() }
            throw StoreConflict(condition: .modRevision(key: SwarmStore.Leader.key, is: 1), modRevision: 2)
        } onError: { _ in
            errors += 1
        }
        #expect(attempts == 3 && errors == 2)
    }

    private func within(seconds: Int, _ isTrue: () async throws -> Bool) async throws {
        for _ in 0..<(seconds * 100) {
            if try await isTrue() { return }
            try await Task.sleep(for: .milliseconds(10))
        }
        Issue.record("the condition never came true")
    }
}
