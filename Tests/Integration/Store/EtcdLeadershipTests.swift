import FoundationEssentials
import Glibc
import Logging
import Testing

@testable import SwarmStore
@testable import SwarmStoreTests

@Suite(.serialized, .timeLimit(.minutes(5))) struct EtcdLeadershipTests {
    @Test func `all managers know the leader`() async throws {
        try await TestCluster.with(3) { cluster in
            let leader = try await cluster.leader()
            let watchers = await Self.watchers(of: cluster)
            let fence = try await watchers[leader].fence()
            for (index, watcher) in watchers.enumerated() where index != leader {
                let known = try await watcher.leader()
                #expect(known.nodeID == "node\(leader)")
                #expect(known.address == "127.0.0.1:\(leader)")
            }
            try await cluster.members[leader].store.commit(Transaction().fenced(by: fence))
            watchers.forEach { $0.stop() }
        }
    }

    @Test func `a new leader fences off a killed one`() async throws {
        try await TestCluster.with(3) { cluster in
            let old = try await cluster.leader()
            let watchers = await Self.watchers(of: cluster)
            let fence = try await watchers[old].fence()
            watchers[old].stop()
            await cluster.kill(old)
            let (new, newFence) = try await Self.firstToLead(watchers.enumerated().filter { $0.offset != old }.map { $0 })
            #expect(newFence.modRevision > fence.modRevision)
            let store = await cluster.members[new].store
            let conflict = await #expect(throws: StoreConflict.self) {
                try await store.commit(Transaction(operations: [.put(key: "late", value: Data())]).fenced(by: fence))
            }
            #expect(conflict?.isFencedOff == true)
            #expect(try await store.read(key: "late") == nil)
            try await store.commit(Transaction().fenced(by: newFence))
            watchers.forEach { $0.stop() }
        }
    }

    @Test func `a leader becomes a follower after a handover`() async throws {
        try await TestCluster.with(3) { cluster in
            let old = try await cluster.leader()
            let new = (old + 1) % 3
            let watchers = await Self.watchers(of: cluster)
            _ = try await watchers[old].fence()
            try await cluster.members[old].members.moveLeader(to: cluster.members[new].id)
            _ = try await watchers[new].fence()
            try await watchers[old].wait { $0.leader?.nodeID == "node\(new)" }
            watchers.forEach { $0.stop() }
        }
    }

    @Test func `no manager leads without a majority`() async throws {
        try await TestCluster.with(3) { cluster in
            let leader = try await cluster.leader()
            let watchers = await Self.watchers(of: cluster)
            _ = try await watchers[leader].fence()
            await cluster.kill((leader + 1) % 3)
            await cluster.kill((leader + 2) % 3)
            try await watchers[leader].wait { $0 == .noLeader }
            watchers.forEach { $0.stop() }
        }
    }

    /// Simulates an overloaded host.
    @Test func `a leader survives a slow etcd`() async throws {
        try await TestCluster.with(1) { cluster in
            let member = await cluster.members[0]
            let watcher = LeadershipWatcher(member, index: 0)
            let fence = try await watcher.fence()
            let etcd = try #require(await member.process.processID)
            defer { Glibc.kill(etcd, SIGCONT) }
            Glibc.kill(etcd, SIGSTOP)
            try await Task.sleep(for: .seconds(2))
            Glibc.kill(etcd, SIGCONT)
            _ = try await member.members.status(within: .seconds(10))
            #expect(await watcher.seen == [.leader(fence: fence)])
            // The other members replace a leader that stops responding.
            Glibc.kill(etcd, SIGSTOP)
            try await watcher.wait { $0 == .noLeader }
            Glibc.kill(etcd, SIGCONT)
            #expect(try await watcher.fence() == fence)
            watcher.stop()
        }
    }

    @Test func `a manager starts and leads although every answer of etcd is late`() async throws {
        try await TestCluster.with(1) { cluster in
            var member = await cluster.members[0]
            var relayed = member.configuration
            relayed.socketDirectory = cluster.folder.path
            try await SlowSocket.with(at: relayed.socket, to: member.configuration.socket, delay: .milliseconds(1100)) {
                member.process = try await cluster.process(relayed)
                try await member.process.waitUntilReady(within: .seconds(30))
                let watcher = LeadershipWatcher(member, index: 0)
                defer { watcher.stop() }
                try await member.store.commit(Transaction().fenced(by: watcher.fence()))
            }
        }
    }

    @Test func `the leader record of another cluster is replaced`() async throws {
        try await TestCluster.with(1) { cluster in
            let watchers = await Self.watchers(of: cluster)
            let fence = try await watchers[0].fence()
            watchers[0].stop()
            // Such a record can come from a restored backup, with a higher term than this cluster's.
            let claimed = try #require(try await cluster.members[0].store.read(key: Leader.key))
            var record = try JSONDecoder().decode(Leader.self, from: claimed.value)
            record.term += 100
            record.clusterID ^= 1
            var transaction = Transaction()
            transaction.put(Leader.key, try JSONEncoder().encode(record))
            let foreign = try await cluster.members[0].store.commit(transaction)
            let watcher = await LeadershipWatcher(cluster.members[0], index: 0)
            #expect(foreign > fence.modRevision)
            #expect(try await watcher.fence().modRevision > foreign)
            watcher.stop()
        }
    }

    private static func watchers(of cluster: TestCluster) async -> [LeadershipWatcher] {
        await cluster.members.enumerated().map { LeadershipWatcher($0.element, index: $0.offset) }
    }

    private static func firstToLead(_ watchers: [(offset: Int, element: LeadershipWatcher)]) async throws -> (Int, Fence) {
        try await withThrowingTaskGroup(of: (Int, Fence).self) { group in
            for (index, watcher) in watchers { group.addTask { (index, try await watcher.fence()) } }
            defer { group.cancelAll() }
            return try #require(try await group.next())
        }
    }
}

/// Records the leadership states seen by one manager.
private final class LeadershipWatcher: Sendable {
    private let newest: Newest
    private let task: Task<Void, Never>

    private actor Newest {
        var state: LeadershipState? { seen.last }
        var seen: [LeadershipState] = []
        func set(_ state: LeadershipState) { seen.append(state) }
    }

    init(_ member: TestCluster.Member, index: Int) {
        let newest = Newest()
        self.newest = newest
        let leadership = Leadership(
            members: member.members, store: member.store, nodeID: "node\(index)", address: "127.0.0.1:\(index)",
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        task = Task {
            for await state in leadership.states() { await newest.set(state) }
        }
    }

    deinit { task.cancel() }

    func stop() { task.cancel() }

    var seen: [LeadershipState] { get async { await newest.seen } }

    func wait(until holds: (LeadershipState) -> Bool) async throws {
        for _ in 0..<3000 {
            if let state = await newest.state, holds(state) { return }
            try await Task.sleep(for: .milliseconds(5))
        }
        throw StoreError.timedOut
    }

    func fence() async throws -> Fence {
        try await wait { $0.fence != nil }
        return try #require(await newest.state?.fence)
    }

    func leader() async throws -> Leader {
        try await wait { $0.leader != nil }
        return try #require(await newest.state?.leader)
    }
}

extension LeadershipState {
    fileprivate var fence: Fence? {
        if case .leader(let fence) = self { fence } else { nil }
    }
    fileprivate var leader: Leader? {
        if case .follower(let leader) = self { leader } else { nil }
    }
}
