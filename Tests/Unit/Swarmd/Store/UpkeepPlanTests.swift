import Testing

@testable import SwarmStore

@Suite struct UpkeepPlanTests {
    private static let megabyte: UInt64 = 1 << 20

    /// A member and its plan, one second after the other.
    private struct Member {
        var plan = UpkeepPlan(quota: 1 << 30)
        var status = StoreStatus(
            clusterID: 1, memberID: 1, leaderID: 1, term: 1, index: 10, revision: 10, isLearner: false, size: 1 << 20,
            sizeInUse: 1 << 20, version: "3.4", errors: [])
        var rank = 0
        var now = ContinuousClock.now

        mutating func steps(_ change: (inout StoreStatus) -> Void = { _ in }) -> [UpkeepPlan.Step] {
            change(&status)
            now += .seconds(1)
            return plan.steps(for: status, rank: rank, now: now)
        }

        /// Writes values of a megabyte each.
        mutating func write(_ count: UInt64) -> [UpkeepPlan.Step] {
            steps {
                $0.sizeInUse += count * megabyte
                $0.size = max($0.size, $0.sizeInUse)
                $0.revision += count
                $0.index += count
            }
        }
    }

    @Test func `the length of the log depends on etcd's version`() {
        #expect(["3.4.23", "3.5.13"].allSatisfy { EtcdConfiguration.logLength(in: $0) == 6000 })
        #expect(["3.5.16", "3.6.0-rc.1", "3.10.2", "4.0"].allSatisfy { EtcdConfiguration.logLength(in: $0) == 2000 })
    }

    @Test func `the leader discards old values by their size`() {
        var member = Member()
        #expect(member.steps() == [])
        #expect(member.write(40) == [])
        #expect(member.write(23) == [])
        #expect(member.write(1) == [.compact(to: 73), .renewLog])
        #expect(member.write(1) == [])
        var follower = Member()
        follower.status.leaderID = 2
        #expect(follower.steps() == [])
        #expect(follower.write(100) == [])
    }

    /// Their own number keeps etcd's log short.
    @Test func `many small changes do not renew the log`() {
        var member = Member()
        #expect(member.steps() == [])
        let steps = member.steps {
            $0.sizeInUse += 64 * Self.megabyte
            $0.index += 20_000
        }
        #expect(steps == [.compact(to: 10)])
    }

    @Test func `a full store is emptied and accepts changes again`() {
        var member = Member()
        member.status.size = 1 << 30
        member.status.sizeInUse = 1000 * Self.megabyte
        #expect(member.steps() == [])
        let full = member.steps {
            $0.errors = ["memberID:1 alarm:NOSPACE "]
            $0.revision = 11
        }
        #expect(full == [.compact(to: 10)])
        // Compaction frees space inside the file only.
        #expect(member.steps { $0.sizeInUse = Self.megabyte } == [.compact(to: 11), .defragment])
        #expect(member.steps { $0.size = Self.megabyte } == [.compact(to: 11), .clearAlarm])
        #expect(member.steps { $0.errors = [] } == [])
    }

    /// etcd does not update the size in use while it refuses to write.
    @Test func `a full store is defragmented once after each deletion`() {
        var member = Member()
        member.status.size = 1 << 30
        member.status.sizeInUse = 1 << 30
        member.status.errors = ["memberID:1 alarm:NOSPACE "]
        #expect(member.steps() == [])
        #expect(member.steps() == [.compact(to: 10), .defragment])
        #expect(member.steps() == [.compact(to: 10)])
        #expect(member.steps { $0.revision = 11 } == [.compact(to: 10)])
        #expect(member.steps() == [.compact(to: 11), .defragment])
        #expect(member.steps() == [.compact(to: 11)])
    }

    @Test func `members defragment one after the other`() {
        let turns = (0..<3).map { rank in
            var member = Member(rank: rank)
            member.status.leaderID = 2
            member.status.size = 600 * Self.megabyte
            return (1...60).first { _ in member.steps().contains(.defragment) }
        }
        #expect(turns == [2, 11, 21])
    }
}
