/// An error from the swarm's store.
public enum StoreError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The managers have no quorum. Nothing was changed.
    case noLeader
    /// The store did not answer in time. A transaction may or may not have been applied.
    case timedOut
    /// The store's quota is used up. Nothing was changed.
    case noSpace
    /// The transaction exceeds `Transaction.byteLimit`. Nothing was changed.
    case tooLarge(bytes: Int)
    case closed
    /// The requested changes have been discarded. `oldest` is the oldest revision still available.
    case compacted(oldest: UInt64)
    /// The local etcd cannot be reached, or the connection broke. A transaction may or may not have been applied.
    case unavailable(String)
    /// The request is malformed.
    case invalid(String)
    /// Any other error that etcd returned.
    case failed(String)

    /// True if a transaction may have been applied nevertheless.
    var leavesDoubt: Bool {
        switch self {
        case .timedOut, .unavailable: true
        default: false
        }
    }

    /// The text for `noLeader` is Docker's, word for word.
    public var description: String {
        switch self {
        case .noLeader:
            "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the "
                + "managers are online."
        case .timedOut: "the swarm's store did not answer in time"
        case .noSpace:
            "the swarm's store is full. It discards old changes by itself: try again in a minute. If this persists, remove configs "
                + "and secrets that are not in use"
        case .tooLarge(let bytes):
            "\(bytes) bytes are too much for one change to the swarm's store; the maximum is \(Transaction.byteLimit)"
        case .closed: "the swarm's store is closed"
        case .compacted(let oldest): "the swarm's store has discarded changes before revision \(oldest)"
        case .unavailable(let reason): "cannot reach the swarm's store on this node: \(reason)"
        case .invalid(let reason): "invalid request to the swarm's store: \(reason)"
        case .failed(let reason): "the swarm's store failed: \(reason)"
        }
    }

    /// True if the store will never accept the same transaction.
    public var isRefusal: Bool {
        switch self {
        case .tooLarge, .invalid: true
        default: false
        }
    }
}

/// A condition of a transaction does not hold, so nothing was changed.
public struct StoreConflict: Error, Sendable, Equatable, CustomStringConvertible {
    /// The first condition that does not hold.
    public var condition: Transaction.Condition
    /// The revision of the key's newest change, or nil if the key does not exist.
    public var modRevision: UInt64?

    public var description: String {
        let found = modRevision.map { "has revision \($0)" } ?? "is absent"
        return switch condition {
        case .absent(let key): "\(key) should be absent and \(found)"
        case .present(let key): "\(key) should be present and \(found)"
        case .modRevision(let key, let revision): "\(key) should have revision \(revision) and \(found)"
        }
    }
}
