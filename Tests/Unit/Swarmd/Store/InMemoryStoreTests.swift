import FoundationEssentials
import Testing

@testable import MemoryStore
@testable import SwarmStore

@Suite struct InMemoryStoreTests {
    @Test(arguments: StoreContract.rules) func `the in-memory store fulfils the store contract`(_ rule: StoreRule) async throws {
        try await within(.seconds(15)) { try await rule.run(on: InMemoryStore()) }
    }

    @Test(arguments: StoreContract.rules) func `a store with encrypted values fulfils the contract`(_ rule: StoreRule)
        async throws
    {
        try await within(.seconds(15)) { try await rule.run(on: SealedStore(InMemoryStore(), sealing: XORSealing())) }
    }

    @Test func `the underlying store contains no clear text`() async throws {
        let below = InMemoryStore()
        let store = SealedStore(below, sealing: XORSealing())
        try await store.put("a", "secret")
        #expect(try await below.read(key: "a")?.value != Data("secret".utf8))
        #expect(try await store.read(key: "a")?.value == Data("secret".utf8))
    }

    @Test func `a transaction with too much data is refused`() async throws {
        let store = InMemoryStore()
        let half = Data(count: Transaction.byteLimit / 2)
        let operations = ["a", "b"].map { Transaction.Operation.put(key: $0, value: half) }
        let error = await #expect(throws: StoreError.self) { try await store.commit(Transaction(operations: operations)) }
        #expect(error?.isRefusal == true)
        try await store.commit(Transaction(operations: [operations[0]]))
    }

    @Test func `an undecryptable value does not hide others`() async throws {
        let below = InMemoryStore()
        let store = SealedStore(below, sealing: XORSealing())
        try await below.put("a", "not sealed")
        try await store.put("b", "sealed")
        #expect(try await store.read(key: "a")?.damage != nil)
        let entries = try await store.read(prefix: "").entries
        #expect(entries.map(\.value) == [Data(), Data("sealed".utf8)])
        #expect(entries.map { $0.damage == nil } == [false, true])
        var batches = store.watch(prefix: "", after: 1).makeAsyncIterator()
        #expect(try await batches.next()?.changes == [.put(entries[0])])
        #expect(try await batches.next()?.changes == [.put(entries[1])])
    }

    @Test func `a watch reports discarded changes`() async throws {
        let store = InMemoryStore(historyLimit: 10)
        for number in 0..<30 { try await store.put("a", "\(number)") }
        await #expect(throws: StoreError.compacted(oldest: 13)) {
            for try await _ in store.watch(prefix: "a", after: 2) {}
        }
        var batches = store.watch(prefix: "a", after: 12).makeAsyncIterator()
        #expect(try await batches.next()?.revision == 13)
    }

    @Test func `an observer waits for the store`() async throws {
        let store = InMemoryStore()
        try await store.put("a", "1")
        store.fail(with: .noLeader)
        var observations = store.observe(prefix: "", retryDelay: .milliseconds(1)).makeAsyncIterator()
        store.fail(with: nil)
        guard case .snapshot(let snapshot) = try await observations.next() else {
            Issue.record("no snapshot")
            return
        }
        #expect(snapshot.entries.map(\.key) == ["a"])
    }

    @Test func `closing ends watches and requests`() async throws {
        let store = InMemoryStore()
        let watch = store.watch(prefix: "", after: 1)
        store.close()
        await #expect(throws: StoreError.closed) { for try await _ in watch {} }
        await #expect(throws: StoreError.closed) { try await store.read(prefix: "") }
        await #expect(throws: StoreError.closed) { for try await _ in store.observe(prefix: "") {} }
    }

    @Test func `the error without a leader has Docker's text`() {
        #expect(
            "\(StoreError.noLeader)"
                == "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of "
                + "the managers are online.")
    }
}

/// A stand-in for encryption that refuses values of other keys.
struct XORSealing: ValueSealing {
    struct Refused: Error {}

    func seal(_ value: Data, key: String, revision: UInt64?) -> Data { Data(key.utf8) + Data(value.map { $0 ^ 0x5a }) }

    func revision(in sealed: Data) -> UInt64? { nil }

    func open(_ sealed: Data, key: String) throws -> Data {
        guard sealed.starts(with: Data(key.utf8)) else { throw Refused() }
        return Data(sealed.dropFirst(key.utf8.count).map { $0 ^ 0x5a })
    }
}
