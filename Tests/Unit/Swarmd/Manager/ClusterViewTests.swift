import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmSecurity
import SwarmStore
import Synchronization
import Testing

@testable import MemoryStore
@testable import SwarmManager

@Suite struct ClusterViewTests {
    private let store = ControlFixture.store()

    private func view() -> ClusterView { ControlFixture.view(of: store) }

    private func node(_ state: NodeState) -> Node {
        var node = RolePlanTests.node("n1", is: .worker, desired: .worker)
        node.state = state
        return node
    }

    /// Creates a service with a task on node `n1`, then lists the service's tasks at once.
    private func makeAndAsk(_ fixture: ControlFixture, _ name: String) async throws -> [SwarmTask] {
        let id = try await fixture.create(name)
        let service = try #require(try await fixture.objects.service(id)).value
        var task = TaskRecord(
            id: "t-\(name)", now: ControlFixture.time, service: service, slot: 1, nodeID: "n1", desiredState: .running)
        task.status.state = .running
        try await fixture.put(task)
        return try await fixture.control.tasks(try Filters(#"{"service":["\#(name)"]}"#))
    }

    @Test func `reads include all earlier writes`() async throws {
        let view = view()
        let following = Task { try await view.run() }
        defer { following.cancel() }
        let fixture = ControlFixture(store, view: view)
        try await fixture.put(node(.ready))
        for number in 0..<50 {
            #expect(try await makeAndAsk(fixture, "s\(number)").map(\.id) == ["t-s\(number)"])
            try await fixture.put(node(.down))
            #expect(try await fixture.control.task("t-s\(number)").status.state == "running")
            #expect(try await fixture.control.nodes().map(\.status.state) == ["down"])
            try await fixture.put(node(.ready))
            #expect(try await fixture.control.task("s\(number).1.t-s\(number)").status.state == "running")
        }
    }

    @Test func `removed tasks are not listed`() async throws {
        let view = view()
        let following = Task { try await view.run() }
        defer { following.cancel() }
        let fixture = ControlFixture(store, view: view)
        try await fixture.put(node(.ready))
        for number in 0..<20 {
            let name = "s\(number)"
            let id = try #require(try await makeAndAsk(fixture, name).first?.id)
            try await fixture.objects.commit(Transaction(operations: [.delete(key: StoreKey.task(id))]))
            #expect(try await fixture.control.tasks(Filters()).isEmpty)
            #expect(await refusal { _ = try await fixture.control.task(id) }?.status == 404)
        }
    }

    @Test func `objects that cannot be read are left out`() async throws {
        let view = view()
        let following = Task { try await view.run() }
        defer { following.cancel() }
        let fixture = ControlFixture(store, view: view)
        try await fixture.put(node(.ready))
        #expect(try await makeAndAsk(fixture, "web").count == 1)
        // A later version knows more states.
        let later = Data(#"{"state": "hibernating"}"#.utf8)
        let keys = [StoreKey.node("n1"), StoreKey.service("later"), StoreKey.task("later"), StoreKey.networkAllocations]
        try await store.commit(Transaction(operations: keys.map { .put(key: $0, value: later) }))
        #expect(try await fixture.control.nodes().isEmpty)
        #expect(try await fixture.control.tasks(Filters()).map(\.id) == ["t-web"])
        #expect(try await fixture.control.services(counting: true).map(\.spec.name) == ["web"])
        let warnings = try #require(view.current).warnings
        #expect(warnings.count == 1 && warnings[0].contains("nodes/n1, services/later"))
        try await fixture.put(node(.ready))
        try await store.commit(Transaction(operations: [.delete(key: StoreKey.service("later"))]))
        #expect(try await fixture.control.nodes().count == 1)
        #expect(view.current?.warnings == [])
    }

    @Test func `a new key makes objects readable`() async throws {
        let (missing, ring) = (DataKey(), DataKeyRing(DataKeys(DataKey())))
        try await ControlFixture(SealedStore(store, sealing: DataKeyRing(DataKeys(missing))), view: view()).put(node(.ready))
        let view = ControlFixture.view(of: SealedStore(store, sealing: ring))
        let following = Task { try await view.run() }
        defer { following.cancel() }
        let states = view.states()
        #expect(await states.first { _ in true }?.hasUnreadableNodes == true)
        ring.keys = DataKeys(ring.keys.newest, older: [missing])
        view.reload()
        #expect(await states.first { !$0.hasUnreadableNodes }?.nodes.keys.sorted() == ["n1"])
    }

    /// Otherwise requests add to the load that made the copy lag.
    @Test func `requests without a copy share one read of the store`() async throws {
        let slow = SlowStore(store)
        let control = ControlFixture(slow, view: ControlFixture.view(of: slow)).control
        let requests = (0..<20).map { _ in Task { try await control.nodes() } }
        // All requests have asked for the revision.
        while slow.revisions.withLock({ $0 }) < 20 { await Task.yield() }
        slow.gate.continuation.finish()
        for request in requests { #expect(try await request.value.isEmpty) }
        #expect((1...3).contains(slow.reads.withLock { $0 }))
    }

    @Test func `an outdated copy is not used`() async throws {
        let view = view()
        let following = Task { try await view.run() }
        for await _ in view.states() { break }
        let fixture = ControlFixture(store, view: view)
        // The store continues without the copy.
        following.cancel()
        _ = await following.result
        try await fixture.put(node(.ready))
        #expect(try await makeAndAsk(fixture, "late").map(\.id) == ["t-late"])
        // A copy that was never completed is not used either.
        #expect(try await makeAndAsk(ControlFixture(store, view: self.view()), "never").map(\.status.state) == ["running"])
    }
}

/// A store that answers reads of everything only once its gate is open, and counts them.
private final class SlowStore: Store {
    let reads = Mutex(0)
    let revisions = Mutex(0)
    let gate = AsyncStream<Void>.makeStream()
    private let base: InMemoryStore

    init(_ base: InMemoryStore) { self.base = base }

    func read(prefix: String, within limit: Duration) async throws -> StoreSnapshot {
        reads.withLock { $0 += 1 }
        for await _ in gate.stream {}
        return try await base.read(prefix: prefix, within: limit)
    }
    func read(key: String, within limit: Duration) async throws -> StoreEntry? { try await base.read(key: key, within: limit) }
    func revision(within limit: Duration) async throws -> UInt64 {
        defer { revisions.withLock { $0 += 1 } }
        return try await base.revision(within: limit)
    }
    func commit(_ transaction: Transaction, within limit: Duration) async throws -> UInt64 {
        try await base.commit(transaction, within: limit)
    }
    func watch(prefix: String, after revision: UInt64) -> AsyncThrowingStream<WatchBatch, any Error> {
        base.watch(prefix: prefix, after: revision)
    }
}
