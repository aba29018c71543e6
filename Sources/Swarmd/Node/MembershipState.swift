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

@NodeActor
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
        case .stopped: EngineMonitor.failureText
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
}
