import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// A node's part in a swarm. Each case holds what exists in that state, and nothing else.
enum MembershipState: Sendable {
    /// In no swarm.
    case inactive
    /// Waiting for a manager to admit the node.
    case joining(JoinAttempt)
    /// A manager whose keys are sealed, waiting for `docker swarm unlock`.
    case locked(Membership)
    /// In a swarm.
    case active(ActiveNode)
    /// Removed from the swarm by a manager. Its worker keeps the networks of standalone containers until the node leaves.
    case removed(ActiveNode)
    /// Unable to use its saved state, for the reason given. Nothing runs.
    case failed(String, Membership?)
    /// Waiting for the engine to start, and then resuming from its files. Nothing runs.
    case stopped(Membership?)
}

extension MembershipState {
    private static let removedText = "this node was removed from the swarm: leave it (docker swarm leave --force)"

    /// The state's name in the Engine API.
    var name: String {
        switch self {
        case .inactive: "inactive"
        case .joining: "pending"
        case .locked: "locked"
        case .active: "active"
        case .removed, .failed, .stopped: "error"
        }
    }

    /// The reason why the node is not active, for `docker info`; empty if there is none to tell.
    var error: String {
        switch self {
        case .inactive, .locked, .active: ""
        case .joining(let attempt): attempt.lastError
        case .removed: Self.removedText
        case .failed(let reason, _): reason
        case .stopped: ClusterNode.engineFailure
        }
    }

    /// The node whose worker runs; nil in the states without one.
    var node: ActiveNode? {
        switch self {
        case .active(let node), .removed(let node): node
        case .inactive, .joining, .locked, .failed, .stopped: nil
        }
    }

    /// The node's certificate and membership, in the states that have both.
    var record: NodeRecord? {
        switch self {
        case .active(let node), .removed(let node): node.record
        case .joining(let attempt): attempt.record
        case .inactive, .locked, .failed, .stopped: nil
        }
    }

    var membership: Membership? {
        switch self {
        case .locked(let membership): membership
        case .failed(_, let membership), .stopped(let membership): membership
        case .inactive, .joining, .active, .removed: record?.membership
        }
    }

    /// True if the node has a session with the leader.
    var hasSession: Bool { if case .active(let node) = self { node.isConnected } else { false } }

    /// Changes the node whose worker runs.
    ///
    /// - Returns: nil, without calling `change`, in the states without one.
    /// - Throws: what `change` throws; the state is unchanged then.
    @discardableResult
    mutating func updateNode<Result>(_ change: (inout ActiveNode) throws -> Result) rethrows -> Result? {
        guard var node else { return nil }
        let result = try change(&node)
        if case .removed = self { self = .removed(node) } else { self = .active(node) }
        return result
    }
}

/// An attempt to join a swarm, which may take longer than the request that began it.
struct JoinAttempt: Sendable {
    let task: Task<Void, any Error>
    /// The last reason why no manager admitted the node.
    var lastError = ""
    /// Set once a manager has issued the node's certificate.
    var record: NodeRecord?
}

/// The data that a node in a swarm keeps on disk.
struct NodeRecord: Sendable {
    var credentials: NodeCredentials
    var membership: Membership
    /// Seals the private keys on disk. Only managers have one, while autolock is on.
    var unlockKey: UnlockKey?

    var nodeID: String { credentials.identity.nodeID }
    var role: NodeRole { credentials.identity.role }
}

/// A node in a swarm: its saved data, and what runs for it.
struct ActiveNode: Sendable {
    var record: NodeRecord
    /// The node's key for encrypted networks; nil if it could not be made.
    let tunnelKey: TunnelKey?
    let agent: RunningAgent
    var manager = ManagerState.stopped
    /// The reason why the last attempt to renew the node's certificate failed.
    var renewalError: String?
    /// True while the agent has a session with the leader.
    var isConnected = false
    /// The time of the first one.
    var firstSession: ContinuousClock.Instant?
    /// The reason why the leader refuses a session.
    var refusal: String?
    /// The ID of a leader that has stopped answering without closing its connections, until it answers again.
    var silentLeader: String?
    /// The last result of the `GossipProbe`.
    var isGossipBlocked = false
    /// The state that the leader asked for last.
    var desired: DesiredNodeState?
    /// The reason why the last attempt to bring the node into the desired state failed.
    var roleError: String?
    /// Brings the node into the desired state.
    var roleChange: Task<Void, Never>?

    init(_ record: NodeRecord, tunnelKey: TunnelKey?, agent: RunningAgent) {
        self.record = record
        self.tunnelKey = tunnelKey
        self.agent = agent
    }

    var runningManager: ManagerRuntime? { if case .running(let runtime) = manager { runtime } else { nil } }
}

/// The manager on a node.
enum ManagerState: Sendable {
    /// The node is a worker, or an operation has stopped its manager for the moment.
    case stopped
    /// The task repeats attempts to start the manager until one succeeds.
    case starting(Task<Void, Never>)
    case running(ManagerRuntime)
    /// This swarmd does not support the swarm's version.
    case unsupported(UnsupportedVersion)
}
