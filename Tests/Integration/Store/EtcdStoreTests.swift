import EtcdRPC
import FoundationEssentials
import Glibc
import NIOPosix
import Testing

@testable import SwarmStore
@testable import SwarmStoreTests

@Suite(.serialized, .timeLimit(.minutes(3))) struct EtcdStoreTests {
    /// Uses a single etcd for all rules, because starting it takes most of the time.
    @Test func `etcd fulfils the store contract`() async throws {
        try await TestCluster.with(1) { cluster in
            let store = await cluster.members[0].store
            for rule in StoreContract.rules {
                do {
                    try await within(.seconds(15)) { try await rule.run(on: store) }
                } catch {
                    Issue.record("\(rule.testDescription): \(error)")
                }
            }
        }
    }

    /// The leader changes a service as soon as it is updated, often before the updating manager has its connection back.
    @Test func `a commit whose response was lost is recognized, also after later changes`() async throws {
        try await TestCluster.with(1) { cluster in
            let store = await cluster.members[0].store
            func repeated(_ transaction: Transaction) async throws -> UInt64 {
                try await store.commit(transaction, until: .now + .seconds(30), doubt: .timedOut)
            }
            func change(to value: String, if condition: Transaction.Condition) -> Transaction {
                Transaction(conditions: [condition], operations: [.put(key: "a", value: Data(value.utf8))])
            }
            let creation = change(to: "created", if: .absent(key: "a"))
            let created = try await store.commit(creation)
            let update = change(to: "updated", if: .modRevision(key: "a", is: created))
            let updated = try await store.commit(update)
            #expect(try await repeated(update) == updated)
            for value in ["later", "rival"] { try await store.put("a", value) }
            #expect(try await repeated(creation) == created)
            #expect(try await repeated(update) == updated)
            await #expect(throws: StoreConflict.self) { try await repeated(change(to: "rival", if: update.conditions[0])) }
            try await store.commit(Transaction(operations: [.delete(key: "a")]))
            await #expect(throws: StoreError.timedOut) { try await repeated(update) }
        }
    }

    /// etcd sends a ping with nearly every request, and SwiftNIO treats more than 200 pings as an attack.
    @Test func `a busy connection stays open`() async throws {
        try await TestCluster.with(1) { cluster in
            let store = await cluster.members[0].store
            for number in 0..<400 { try await store.put("a", "\(number)") }
        }
    }

    /// gRPC limits messages to 4 MiB by default.
    @Test func `large responses and watches work`() async throws {
        try await TestCluster.with(1) { cluster in
            let store = await cluster.members[0].store
            let value = Data(repeating: 1, count: 1 << 20)
            for number in 0..<12 {
                var transaction = Transaction()
                transaction.put("much/\(number)", value)
                try await store.commit(transaction)
            }
            let snapshot = try await store.read(prefix: "much/")
            #expect(snapshot.entries.count == 12 && snapshot.entries.allSatisfy { $0.value == value })
            let largest = Data(count: Transaction.byteLimit - 1)
            try await store.commit(Transaction(operations: [.put(key: "a", value: largest)]))
            var seen = 0
            for try await batch in store.watch(prefix: "much/", after: 1) {
                seen += batch.changes.count
                if seen == 12 { break }
            }
        }
    }

    @Test func `etcd and its data are accessible only to the owner`() async throws {
        try await TestCluster.with(1) { cluster in
            let configuration = await cluster.members[0].configuration
            for (path, mode) in [
                (configuration.socket, 0o700), (configuration.socketDirectory, 0o700), (configuration.dataDirectory, 0o700),
            ] {
                var information = stat()
                #expect(stat(path, &information) == 0)
                #expect(information.st_mode & 0o777 == mode, "\(path)")
            }
        }
    }

    @Test func `a watch continues without a gap after a crash of etcd`() async throws {
        try await TestCluster.with(1) { cluster in
            let member = await cluster.members[0]
            let start = try await member.store.put("a/start", "x")
            let watched = Task {
                var revisions: [UInt64] = []
                for try await batch in member.store.watch(prefix: "a/", after: start) {
                    revisions.append(batch.revision)
                    if batch.changes.contains(where: { $0.key == "a/end" }) { break }
                }
                return revisions
            }
            var written: [UInt64] = []
            for number in 0..<40 {
                if number % 15 == 10 {
                    let child = try #require(await member.process.processID)
                    kill(child, SIGKILL)
                }
                written.append(try await retrying { try await member.store.put("a/\(number)", "x") })
            }
            written.append(try await member.store.put("a/end", "x"))
            let seen = try await within(.seconds(30)) { try await watched.value }
            // A write that was retried after an unknown outcome appears twice.
            #expect(Set(written).isSubset(of: seen))
            #expect(seen == Array(Set(seen)).sorted())
        }
    }

    @Test func `etcd restarts after a crash with all data`() async throws {
        try await TestCluster.with(1) { cluster in
            let member = await cluster.members[0]
            var events = member.process.events.makeAsyncIterator()
            #expect(await events.next() == .ready)
            var acknowledged: [String: UInt64] = [:]
            for round in 0..<3 {
                let stop = Flag()
                let writer = Task {
                    var done: [String: UInt64] = [:]
                    var count = 0
                    while !stop.isRaised {
                        var transaction = Transaction()
                        let key = "k/\(round)-\(count)"
                        transaction.put(key, Data("x".utf8))
                        done[key] = try? await member.store.commit(transaction)
                        count += 1
                    }
                    return done
                }
                try await Task.sleep(for: .milliseconds(150))
                let child = try #require(await member.process.processID)
                kill(child, SIGKILL)
                let death = await events.next()
                let rebirth = await events.next()
                stop.raise()
                acknowledged.merge(await writer.value) { $1 }
                guard case .died = death, rebirth == .ready else {
                    Issue.record("told: \(String(describing: death)), \(String(describing: rebirth))")
                    return
                }
            }
            #expect(acknowledged.count > 3)
            let found = try await member.store.read(prefix: "k/").entries
            let revisions = Dictionary(uniqueKeysWithValues: found.map { ($0.key, $0.modRevision) })
            for (key, revision) in acknowledged { #expect(revisions[key] == revision) }
        }
    }

    @Test func `a slow observer starts over with a snapshot`() async throws {
        try await TestCluster.with(1) { cluster in
            let member = await cluster.members[0]
            let old = try await member.store.put("a", "1")
            var revision = old
            for number in 2..<10 { revision = try await member.store.put("a", "\(number)") }
            try await member.members.compact(to: revision)
            await #expect(throws: StoreError.compacted(oldest: revision)) {
                for try await _ in member.store.watch(prefix: "", after: old) {}
            }
            var observations = OutdatedStore(member.store, snapshotRevision: old).observe(prefix: "a").makeAsyncIterator()
            #expect(try await observations.next() == .snapshot(StoreSnapshot(entries: [], revision: old)))
            guard case .snapshot(let snapshot) = try await observations.next() else {
                Issue.record("no second snapshot")
                return
            }
            #expect(snapshot.entries.map(\.value) == [Data("9".utf8)])
        }
    }

    @Test func `a full store recovers by itself`() async throws {
        try await TestCluster.with(0) { cluster in
            var configuration = await cluster.configuration(named: "small", start: .newCluster)
            configuration.quota = 4 << 20
            let member = try await cluster.begin(configuration)
            try await member.store.put("kept", "x")
            let error = await #expect(throws: StoreError.self) {
                for number in 0..<100 {
                    var transaction = Transaction()
                    transaction.put("big/\(number)", Data(repeating: 1, count: 500_000))
                    try await member.store.commit(transaction)
                }
            }
            #expect(error == .noSpace)
            #expect(try await member.store.read(key: "kept") != nil)
            try await member.store.commit(Transaction(operations: [.deletePrefix("big/")]))
            try await within(.seconds(30)) {
                while true {
                    do {
                        try await member.store.put("again", "x")
                        break
                    } catch StoreError.noSpace {
                        try await Task.sleep(for: .milliseconds(100))
                    }
                }
            }
            #expect(try await member.members.status().size < 1 << 20)
        }
    }

    @Test func `renewing etcd's log changes no data`() async throws {
        try await TestCluster.with(1) { cluster in
            let member = await cluster.members[0]
            let revision = try await member.store.put("a", "x")
            let before = try await member.members.status().index
            try await member.members.renewLog(length: 100)
            #expect(try await member.members.status().index >= before + 100)
            #expect(try await member.store.revision() == revision)
        }
    }

    /// etcd 3.7 has other names for some flags.
    @Test func `etcd starts with the flags that it knows`() async throws {
        try await TestCluster.with(0) { cluster in
            var configuration = await cluster.configuration(named: "m0", start: .newCluster)
            let script = """
                #!/bin/sh
                for flag do
                    shift
                    case $flag in
                        --experimental-*) echo "flag provided but not defined: ${flag#-}" >&2; exit 2 ;;
                        --peer-skip-client-san-verification) set -- "$@" --experimental-peer-skip-client-san-verification ;;
                        --snapshot-catchup-entries=*) ;;
                        *) set -- "$@" "$flag" ;;
                    esac
                done
                exec \(configuration.executable) "$@"

                """
            configuration.executable = cluster.folder.path + "/newer-etcd"
            #expect(
                FileManager.default.createFile(
                    atPath: configuration.executable, contents: Data(script.utf8), attributes: [.posixPermissions: 0o755]))
            let member = try await cluster.begin(configuration)
            try await member.store.put("a", "x")
        }
    }

    @Test func `a damaged key does not hide others`() async throws {
        try await TestCluster.with(1) { cluster in
            let member = await cluster.members[0]
            var request = EtcdPutRequest()
            request.key = Data(EtcdStore.keyPrefix.utf8) + [0xff]
            _ = try await member.connection.keys.put(request)
            try await member.store.put("a", "x")
            #expect(try await member.store.read(prefix: "").entries.map(\.key) == ["a"])
            var batches = member.store.watch(prefix: "", after: 1).makeAsyncIterator()
            #expect(try await batches.next()?.changes.map(\.key) == ["a"])
        }
    }

    @Test func `requests to a closed or missing store fail`() async throws {
        try await within(.seconds(20)) {
            let absent = EtcdStore(
                try EtcdConnection(socket: "/tmp/swarmstore-none/client:0", group: .singletonMultiThreadedEventLoopGroup),
                leaderTimeout: .seconds(1))
            await #expect(throws: StoreError.timedOut) { try await absent.read(key: "a", within: .milliseconds(300)) }
            let watch = absent.watch(prefix: "", after: 1)
            absent.connection.close()
            await #expect(throws: StoreError.closed) { try await absent.read(key: "a") }
            await #expect(throws: StoreError.closed) { for try await _ in watch {} }
        }
    }

    @Test func `a missing etcd binary is reported`() async throws {
        try await TestCluster.with(0) { cluster in
            var configuration = await cluster.configuration(named: "none", start: .newCluster)
            configuration.executable = "/nowhere/etcd"
            let process = try await cluster.process(configuration)
            let error = await #expect(throws: EtcdProcess.StartError.self) { try await process.start() }
            #expect(error?.reason.contains("apt-get install etcd-server") == true)
        }
    }

    @Test func `the error explains why etcd does not start`() async throws {
        try await TestCluster.with(0) { cluster in
            var configuration = await cluster.configuration(named: "bad", start: .newCluster)
            configuration.peerIdentity.certificate = "/nowhere/peer.pem"
            let process = try await cluster.process(configuration)
            try await process.start()
            // Also while a new process has not failed yet.
            var events = process.events.makeAsyncIterator()
            _ = await events.next()
            for _ in 0..<100 {
                let error = await #expect(throws: EtcdProcess.StartError.self) {
                    try await process.waitUntilReady(within: .milliseconds(5))
                }
                try #require(error?.reason.contains("/nowhere/peer.pem") == true)
            }
        }
    }
}

/// Retries while the store is unavailable. Only for writes that may be applied twice.
func retrying<Result: Sendable>(_ body: @Sendable () async throws -> Result) async throws -> Result {
    while true {
        do {
            return try await body()
        } catch StoreError.unavailable, StoreError.noLeader, StoreError.timedOut {
            try await Task.sleep(for: .milliseconds(20))
        }
    }
}

/// A store whose first snapshot is outdated.
private struct OutdatedStore: Store {
    private let base: any Store
    private let first: First

    private actor First {
        var pending: StoreSnapshot?
        init(_ snapshot: StoreSnapshot) { pending = snapshot }
        func consume() -> StoreSnapshot? {
            defer { pending = nil }
            return pending
        }
    }

    init(_ base: any Store, snapshotRevision: UInt64) {
        self.base = base
        first = First(StoreSnapshot(entries: [], revision: snapshotRevision))
    }

    func read(prefix: String, within limit: Duration) async throws -> StoreSnapshot {
        if let snapshot = await first.consume() { return snapshot }
        return try await base.read(prefix: prefix, within: limit)
    }

    func read(key: String, within limit: Duration) async throws -> StoreEntry? { try await base.read(key: key, within: limit) }

    func revision(within limit: Duration) async throws -> UInt64 { try await base.revision(within: limit) }

    func commit(_ transaction: Transaction, within limit: Duration) async throws -> UInt64 {
        try await base.commit(transaction, within: limit)
    }

    func watch(prefix: String, after revision: UInt64) -> AsyncThrowingStream<WatchBatch, any Error> {
        base.watch(prefix: prefix, after: revision)
    }
}
