import ClassicDiscovery
import DockerAPI
import IPAddresses
import InMemoryLogging
import Logging
import NIOPosix
import Testing

@testable import ClassicManager

@Suite struct ManagerTests {
    @Test func `a manager that ends reports no errors`() async throws {
        let (calls, continuation) = AsyncStream<Void>.makeStream()
        let discovery = Discovery.store(SilentStore(calls: continuation), prefix: "", path: "nodes")
        var manager = Manager(discovery: discovery, addresses: [])
        manager.replication = Manager.Replication(
            lock: try #require(discovery.leaderLock), address: try #require(HostPort("10.0.0.1:4000")), ttl: .seconds(20))
        let log = InMemoryLogHandler()
        let running = Task { [manager] in
            try await manager.run(
                on: .singletonMultiThreadedEventLoopGroup, logger: Logger(label: "test") { _ in log },
                now: { Timestamp(nanoseconds: 0) })
        }
        // It waits for the list of engines and for the lock.
        var iterator = calls.makeAsyncIterator()
        for _ in 1...2 { await iterator.next() }
        running.cancel()
        try await running.value
        #expect(log.entries == [])
    }

    /// Only the primary can lose the leadership.
    @Test func `a replica without a store reports no lost leadership`() async throws {
        let lock = try #require(Discovery.store(FailingStore(), prefix: "", path: "nodes").leaderLock)
        let log = InMemoryLogHandler()
        let election = Election(
            lock: lock, address: try #require(HostPort("10.0.0.1:4000")), ttl: .milliseconds(40),
            logger: Logger(label: "test") { _ in log })
        let (roles, continuation) = AsyncStream<Election.Role>.makeStream()
        let running = Task { await election.run { continuation.yield($0) } }
        var iterator = roles.makeAsyncIterator()
        #expect(await iterator.next() == .replica(primary: HostPort("10.0.0.2:4000")))
        #expect(await iterator.next() == .replica(primary: nil))
        running.cancel()
        await running.value
        #expect(!log.entries.contains { $0.message == "Leader Election: Cluster leadership lost" })
    }
}

/// A store that never responds.
private struct SilentStore: KeyValueStore {
    let calls: AsyncStream<Void>.Continuation

    private func wait() async throws {
        calls.yield()
        try await Task.sleep(for: .seconds(3600))
    }

    func values(under folder: String) async throws -> [String] {
        try await wait()
        return []
    }

    func publish(_ value: String, at key: String, ttl: Duration) async throws -> Duration {
        try await wait()
        return ttl
    }

    func acquire(_ key: String, value: String, ttl: Duration) async throws -> Bool {
        try await wait()
        return true
    }

    func release(_ key: String) async throws { try await wait() }

    func value(at key: String) async throws -> String? {
        try await wait()
        return nil
    }
}

/// Names another primary manager once, then fails.
private actor FailingStore: KeyValueStore {
    private struct Failure: Error {}
    private var calls = 0

    func values(under folder: String) throws -> [String] { throw Failure() }
    func publish(_ value: String, at key: String, ttl: Duration) throws -> Duration { throw Failure() }
    func release(_ key: String) throws { throw Failure() }
    func value(at key: String) -> String? { "10.0.0.2:4000" }

    func acquire(_ key: String, value: String, ttl: Duration) throws -> Bool {
        calls += 1
        guard calls == 1 else { throw Failure() }
        return false
    }
}
