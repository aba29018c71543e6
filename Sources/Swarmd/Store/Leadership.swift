import FoundationEssentials
import Logging
import SwarmSupport

/// The current leader's record in the store, under the key `leader`.
public struct Leader: Sendable, Equatable, Codable {
    public var nodeID: String
    /// `host:port` of the management port.
    public var address: String
    /// ID of the leader's etcd member.
    public var memberID: UInt64
    /// ID of the etcd cluster.
    public var clusterID: UInt64
    /// The raft term in which the manager became leader.
    public var term: UInt64

    public static let key = "leader"
}

/// A fencing token that invalidates the writes of a deposed leader: the revision of the leader record it wrote when it was
/// elected.
public struct Fence: Sendable, Hashable {
    /// The revision of the key `leader`.
    public var modRevision: UInt64
}

extension Transaction {
    /// Returns the same transaction with the additional condition that the owner of `fence` is still the leader. Otherwise the
    /// commit throws a `StoreConflict` on the key `leader`.
    public func fenced(by fence: Fence) -> Transaction {
        var fenced = self
        fenced.conditions.insert(.modRevision(key: Leader.key, is: fence.modRevision), at: 0)
        return fenced
    }
}

extension StoreConflict {
    /// True if the transaction failed because another manager has become the leader.
    public var isFencedOff: Bool { condition.key == Leader.key }
}

/// The swarm's leadership as seen from this manager. The leader of the swarm is the manager whose etcd member leads the store.
public enum LeadershipState: Sendable, Equatable {
    /// This manager leads. Its control loops must fence their transactions.
    case leader(fence: Fence)
    /// Another manager leads. `leader` is nil until that manager has written its record.
    case follower(leader: Leader?)
    case noLeader

    fileprivate var isSettled: Bool { self != .noLeader && self != .follower(leader: nil) }
}

/// Follows etcd's leader election and writes the leader record when this manager wins.
///
/// Each term has one leader, and terms only increase. A record is replaced only by one of a later term or by its own author, so a
/// deposed leader cannot fence off its successor.
public struct Leadership: Sendable {
    private let members: EtcdMembers
    private let store: any Store
    private let nodeID: String
    private let address: String
    private let interval: Duration
    private let statusTimeout: Duration
    private let logger: Logger

    /// The timeout of requests for the leader record. Another member may lead by then.
    private static let recordTimeout = Timeouts.ofThisHost.election * 2

    /// - Parameters:
    ///   - store: The store behind `members`, which holds the leader record.
    ///   - address: `host:port` of this manager's management port.
    ///   - interval: The interval between status requests to the local etcd.
    ///   - statusTimeout: The time without an answer from the local etcd after which the leader counts as unknown. A busy host
    ///   answers late; giving up leadership for that would make all nodes look for a new leader and add to the load. Waiting is
    ///   safe, because the store refuses the writes of a deposed leader.
    public init(
        members: EtcdMembers, store: any Store, nodeID: String, address: String,
        interval: Duration = Timeouts.ofThisHost.leaderCheck,
        statusTimeout: Duration = Timeouts.ofThisHost.session, logger: Logger
    ) {
        self.members = members
        self.store = store
        self.nodeID = nodeID
        self.address = address
        self.interval = interval
        self.statusTimeout = statusTimeout
        self.logger = logger
    }

    /// Streams the current state and every change until the task is cancelled. A slow consumer receives only the newest state.
    public func states() -> AsyncStream<LeadershipState> {
        let (stream, continuation) = AsyncStream<LeadershipState>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let task = Task(executorPreference: Task.executor) {
            var last: LeadershipState?
            var settled: SettledTerm?
            while !Task.isCancelled {
                let state = await currentState(&settled)
                if state != last, !Task.isCancelled {
                    continuation.yield(state)
                    last = state
                }
                try? await Task.sleep(for: state.isSettled ? interval : min(interval, .milliseconds(400)))
            }
            continuation.finish()
        }
        continuation.onTermination = { _ in task.cancel() }
        return stream
    }

    /// The settled state of a term, cached so that the store is read once per term.
    private struct SettledTerm {
        var clusterID: UInt64
        var term: UInt64
        var leaderID: UInt64
        var state: LeadershipState
    }

    private func currentState(_ settled: inout SettledTerm?) async -> LeadershipState {
        do {
            let status = try await members.status(within: statusTimeout)
            guard let leaderID = status.leaderID else { return .noLeader }
            if let settled, settled.clusterID == status.clusterID, settled.term == status.term, settled.leaderID == leaderID {
                return settled.state
            }
            let state = status.isLeader ? try await claimLeadership(status) : try await findLeader(status, leaderID: leaderID)
            if state.isSettled {
                settled = SettledTerm(clusterID: status.clusterID, term: status.term, leaderID: leaderID, state: state)
            }
            return state
        } catch {
            logger.debug("cannot determine the leader: \(error)")
            return .noLeader
        }
    }

    private func claimLeadership(_ status: StoreStatus) async throws -> LeadershipState {
        let record = try await store.read(key: Leader.key, within: Self.recordTimeout)
        let before = record.flatMap { try? JSONDecoder().decode(Leader.self, from: $0.value) }
        if let before, before.clusterID == status.clusterID {
            guard before.term <= status.term else { return .noLeader }
        }
        let leader = Leader(
            nodeID: nodeID, address: address, memberID: status.memberID, clusterID: status.clusterID, term: status.term)
        var claim = Transaction()
        claim.require(Leader.key, as: record)
        claim.put(Leader.key, try JSONEncoder().encode(leader))
        let revision = try await store.commit(claim, within: Self.recordTimeout)
        logger.notice("this manager is now the leader", metadata: ["term": "\(status.term)"])
        return .leader(fence: Fence(modRevision: revision))
    }

    private func findLeader(_ status: StoreStatus, leaderID: UInt64) async throws -> LeadershipState {
        guard !status.isLearner else { return .follower(leader: nil) }
        let record = try await store.read(key: Leader.key, within: Self.recordTimeout)
        guard let record, let leader = try? JSONDecoder().decode(Leader.self, from: record.value),
            leader.memberID == leaderID, leader.clusterID == status.clusterID
        else { return .follower(leader: nil) }
        return .follower(leader: leader)
    }
}
