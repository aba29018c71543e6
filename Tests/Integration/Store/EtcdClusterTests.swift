import FoundationEssentials
import Glibc
import Testing

@testable import SwarmStore
@testable import SwarmStoreTests

@Suite(.serialized, .timeLimit(.minutes(3))) struct EtcdClusterTests {
    @Test func `a new member is a learner until it is promoted`() async throws {
        try await TestCluster.with(1) { cluster in
            let first = await cluster.members[0]
            try await first.store.put("before", "x")
            var configuration = await cluster.configuration(named: "m1", start: .newCluster)
            let (added, all) = try await first.members.addLearner(peerURL: configuration.peerAdvertiseURL)
            #expect(added.isLearner && added.name.isEmpty)
            #expect(all.count == 2)
            // A learner does not count towards the quorum.
            try await first.store.put("meanwhile", "x")
            await #expect(throws: MembershipError.notInSync) { try await first.members.promote(added.id) }
            await #expect(throws: MembershipError.anotherLearnerExists) {
                try await first.members.addLearner(peerURL: "https://127.0.0.1:\(freePort())")
            }
            await #expect(throws: MembershipError.alreadyExists) {
                try await first.members.addLearner(peerURL: configuration.peerAdvertiseURL)
            }

            configuration.start = .join([
                .init(name: "m0", url: first.configuration.peerAdvertiseURL),
                .init(name: "m1", url: configuration.peerAdvertiseURL),
            ])
            let second = try await cluster.begin(configuration)
            #expect(second.id == added.id)
            #expect(try await second.members.status().isLearner)
            try await first.members.promoteWhenInSync(added.id, within: .seconds(20))
            // Promoting a member again has no effect.
            try await first.members.promoteWhenInSync(added.id, within: .seconds(20))
            let members = try await first.members.members()
            #expect(members.map(\.name).sorted() == ["m0", "m1"])
            #expect(members.allSatisfy { !$0.isLearner })
            #expect(try await second.store.read(prefix: "").entries.map(\.key) == ["before", "meanwhile"])
            let revision = try await second.store.put("by-second", "x")
            #expect(try await first.store.read(key: "by-second")?.modRevision == revision)
        }
    }

    @Test func `the first member does not wait for an election`() async throws {
        try await TestCluster.with(0) { cluster in
            var configuration = await cluster.configuration(named: "m0", start: .newCluster)
            // By itself, etcd would begin an election after one to five heartbeats.
            configuration.timeouts.heartbeat = .seconds(10)
            configuration.timeouts.election = .seconds(50)
            let process = try await cluster.process(configuration)
            try await process.start()
            try await process.waitUntilReady(within: .seconds(9))
        }
    }

    @Test func `a member of an old cluster registers again after its first snapshot`() async throws {
        try await TestCluster.with(1) { cluster in
            // After a restart, a member only has the log since its last snapshot.
            try await cluster.members[0].members.renewLog(length: 2000)
            await cluster.stop(0)
            try await cluster.restart(0)
            let first = await cluster.members[0]
            var configuration = await cluster.configuration(named: "m1", start: .newCluster)
            let (_, all) = try await first.members.addLearner(peerURL: configuration.peerAdvertiseURL)
            configuration.start = .join(all.map { .init(name: $0.name.isEmpty ? "m1" : $0.name, url: $0.peerURLs[0]) })
            // By itself, etcd would try again after 5 s and two elections: longer than `begin` waits.
            configuration.timeouts.election = .seconds(30)
            try await cluster.begin(configuration)
        }
    }

    @Test func `members can be removed`() async throws {
        try await TestCluster.with(3) { cluster in
            let (first, third) = (await cluster.members[0], await cluster.members[2])
            let leader = await cluster.members[try await cluster.leader()]
            let next = await cluster.members.first { $0.id != leader.id }
            let successor = try #require(next)
            try await leader.members.moveLeader(to: successor.id)
            #expect(await cluster.members[try await cluster.leader()].id == successor.id)

            var events = third.process.events.makeAsyncIterator()
            #expect(await events.next() == .ready)
            try await first.members.remove(third.id)
            #expect(await events.next() == .removed)
            #expect(try await first.members.members().count == 2)
            await #expect(throws: MembershipError.notFound) { try await first.members.remove(third.id) }
            try await first.store.put("after", "x")
        }
    }

    @Test func `killing the leader loses no acknowledged write`() async throws {
        try await TestCluster.with(3) { cluster in
            let leader = try await cluster.leader()
            let others = await cluster.members.enumerated().filter { $0.offset != leader }.map(\.element)
            let stop = Flag()
            let writers = others.enumerated().map { number, member in
                Task {
                    var acknowledged: [String: UInt64] = [:]
                    var count = 0
                    while !stop.isRaised {
                        let key = "k/\(number)-\(count)"
                        count += 1
                        // Only acknowledged writes matter, so there is no need to wait longer.
                        let transaction = Transaction(operations: [.put(key: key, value: Data("x".utf8))])
                        if let revision = try? await member.store.commit(transaction, within: .seconds(1)) {
                            acknowledged[key] = revision
                        }
                    }
                    return acknowledged
                }
            }
            try await Task.sleep(for: .milliseconds(300))
            await cluster.kill(leader)
            let before = try await retrying { try await others[0].store.read(prefix: "k/").entries.count }
            try await Task.sleep(for: .milliseconds(300))
            stop.raise()
            var acknowledged: [String: UInt64] = [:]
            for writer in writers { acknowledged.merge(await writer.value) { $1 } }
            #expect(acknowledged.count > before / 2)

            try await cluster.restart(leader)
            for member in await cluster.members {
                let found = try await retrying { try await member.store.read(prefix: "k/").entries }
                let revisions = Dictionary(uniqueKeysWithValues: found.map { ($0.key, $0.modRevision) })
                // The revision can be higher if a write was retried after the killed leader had already replicated it.
                let lost = acknowledged.filter { key, revision in revisions[key].map { $0 < revision } ?? true }
                #expect(lost.isEmpty, "\(lost.count) of \(acknowledged.count)")
            }
        }
    }

    /// With Docker's election timeout, etcd would report the lost write only after the deadline of the request.
    @Test func `a write that the leader drops during a handover is repeated`() async throws {
        try await TestCluster.with(3, election: .seconds(10)) { cluster in
            let (members, index) = (await cluster.members, try await cluster.leader())
            let (leader, successor, writer) = (members[index], members[(index + 1) % 3], members[(index + 2) % 3])
            // The handover lasts as long as the successor is paused.
            let process = try #require(await successor.process.processID)
            kill(process, SIGSTOP)
            async let handover: Void = leader.members.moveLeader(to: successor.id)
            try await Task.sleep(for: .milliseconds(500))
            var change = Transaction()
            change.require(absent: "k")
            change.put("k", Data())
            async let revision = writer.store.commit(change)
            try await Task.sleep(for: .milliseconds(500))
            kill(process, SIGCONT)
            try await handover
            let written = try await revision
            #expect(try await successor.store.read(key: "k")?.modRevision == written)
        }
    }

    @Test func `all data survives killing all members at once`() async throws {
        try await TestCluster.with(3) { cluster in
            var revision: UInt64 = 0
            for number in 0..<50 { revision = try await cluster.members[number % 3].store.put("k/\(number)", "x") }
            await withTaskGroup { group in
                for index in 0..<3 { group.addTask { await cluster.kill(index) } }
            }
            // A single member has no quorum, so the test must not wait for it.
            for index in 0..<3 { try await cluster.restart(index, wait: false) }
            for member in await cluster.members { try await member.process.waitUntilReady(within: .seconds(30)) }
            for member in await cluster.members {
                let snapshot = try await member.store.read(prefix: "k/")
                #expect(snapshot.entries.count == 50)
                #expect(snapshot.revision == revision)
            }
        }
    }

    @Test func `a restored majority elects a leader again`() async throws {
        try await TestCluster.with(3) { cluster in
            let survivor = await cluster.members[0]
            try await survivor.store.put("a", "1")
            await cluster.kill(1)
            await cluster.kill(2)
            try await within(.seconds(40)) {
                // The outcome of a write is unknown if the quorum is lost while it is under way.
                while true {
                    do {
                        try await survivor.store.put("a", "2")
                    } catch StoreError.timedOut {
                        continue
                    } catch {
                        #expect(error as? StoreError == .noLeader)
                        break
                    }
                }
            }
            await #expect(throws: StoreError.noLeader) { try await survivor.store.read(key: "a") }
            await #expect(throws: StoreError.noLeader) { try await survivor.members.members() }
            #expect(try await survivor.members.status().leaderID == nil)
            try await cluster.restart(1)
            try await survivor.store.put("a", "3")
            #expect(try await survivor.store.read(key: "a")?.value == Data("3".utf8))
        }
    }

    /// etcd abandons such requests after seven seconds without reporting their outcome.
    @Test func `requests survive a temporary loss of quorum`() async throws {
        try await TestCluster.with(2) { cluster in
            let leader = try await cluster.leader()
            let store = await cluster.members[leader].store
            let before = try await store.put("a", "1")
            let other = try #require(await cluster.members[1 - leader].process.processID)
            defer { kill(other, SIGCONT) }
            kill(other, SIGSTOP)
            async let read = store.read(key: "a")
            async let revision = store.revision()
            var change = Transaction(operations: [.put(key: "a", value: Data("2".utf8)), .put(key: "b", value: Data("2".utf8))])
            change.require("a", modRevision: before)
            change.require(absent: "b")
            async let committed = store.commit(change)
            var another = Transaction(operations: [.put(key: "a", value: Data("3".utf8))])
            another.require("a", modRevision: before)
            try await Task.sleep(for: .milliseconds(50))
            let late = Task { [another] in try await store.commit(another) }

            try await Task.sleep(for: .milliseconds(7500))
            kill(other, SIGCONT)
            #expect(try await read?.key == "a")
            #expect(try await revision >= before)
            let after = try await committed
            #expect(after > before)
            let found = try await store.read(prefix: "").entries
            #expect(found.map(\.modRevision) == [after, after])
            #expect(found.map { String(decoding: $0.value, as: UTF8.self) } == ["2", "2"])
            await #expect(throws: StoreConflict(condition: another.conditions[0], modRevision: after)) { try await late.value }
        }
    }

    @Test func `a single member can form a new cluster with all data`() async throws {
        try await TestCluster.with(3) { cluster in
            for number in 0..<20 { try await cluster.members[0].store.put("k/\(number)", "x") }
            // An acknowledged write may have reached only the other two members. This read waits until it has reached this one.
            _ = try await cluster.members[2].store.read(prefix: "k/")
            let before = try await cluster.members[2].members.status()
            await cluster.kill(0)
            await cluster.kill(1)
            await cluster.stop(2)
            try await cluster.restart(2, forceNewCluster: true)
            let survivor = await cluster.members[2]
            #expect(try await survivor.store.read(prefix: "k/").entries.count == 20)
            #expect(try await survivor.members.members().map(\.id) == [survivor.id])
            #expect(try await survivor.members.status().clusterID == before.clusterID)
            try await survivor.store.put("after", "x")
            // `forceNewCluster` does not apply to restarts after a crash.
            let added = try await survivor.members.addLearner(peerURL: "https://127.0.0.1:\(freePort())")
            let child = try #require(await survivor.process.processID)
            kill(child, SIGKILL)
            let members = try await retrying { try await survivor.members.members() }
            #expect(members.map(\.id).sorted() == [survivor.id, added.added.id].sorted())
            #expect(try await survivor.store.read(key: "after") != nil)
        }
    }

    @Test func `a member with a certificate of another CA is refused`() async throws {
        try await TestCluster.with(1) { cluster in
            let first = await cluster.members[0]
            var configuration = await cluster.configuration(named: "rogue", start: .newCluster)
            configuration.peerIdentity = try await TestCertificates(in: cluster.folder, name: "rogue").identity
            _ = try await first.members.addLearner(peerURL: configuration.peerAdvertiseURL)
            configuration.start = .join([
                .init(name: "m0", url: first.configuration.peerAdvertiseURL),
                .init(name: "rogue", url: configuration.peerAdvertiseURL),
            ])
            let process = try await cluster.process(configuration)
            try await process.start()
            await #expect(throws: EtcdProcess.StartError.self) { try await process.waitUntilReady(within: .seconds(3)) }
            // Trusting the right CA is not enough without a certificate from it.
            await process.stop()
            try? FileManager.default.removeItem(atPath: configuration.dataDirectory)
            configuration.peerIdentity.authority = first.configuration.peerIdentity.authority
            let second = try await cluster.process(configuration)
            try await second.start()
            await #expect(throws: EtcdProcess.StartError.self) { try await second.waitUntilReady(within: .seconds(3)) }
            #expect(try await first.members.members().filter { !$0.name.isEmpty }.map(\.name) == ["m0"])
        }
    }

    @Test func `a member can move to another address`() async throws {
        try await TestCluster.with(3) { cluster in
            let moved = await cluster.members[2]
            await cluster.stop(2)
            let url = "https://127.0.0.1:\(freePort())"
            try await cluster.members[0].members.updatePeerURL(moved.id, to: url)
            try await cluster.relocate(2, to: url)
            let members = try await cluster.members[2].members.members()
            #expect(members.first { $0.id == moved.id }?.peerURLs == [url])
            let revision = try await cluster.members[0].store.put("a", "x")
            #expect(try await cluster.members[2].store.read(key: "a")?.modRevision == revision)
        }
    }
}
