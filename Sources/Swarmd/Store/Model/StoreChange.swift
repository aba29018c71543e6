/// A change to a single key.
public enum StoreChange: Sendable, Equatable {
    /// The key was created or its value replaced.
    case put(StoreEntry)
    case delete(key: String)

    public var key: String {
        switch self {
        case .put(let entry): entry.key
        case .delete(let key): key
        }
    }
}

/// The changes that one transaction made to the watched keys. A transaction is never split across batches.
public struct WatchBatch: Sendable, Equatable {
    public var revision: UInt64
    /// Not empty; in the order of the transaction's operations.
    public var changes: [StoreChange]
}

/// An element of the stream that `Store.observe` returns.
public enum Observation: Sendable, Equatable {
    /// The complete current state, which replaces everything received before. Sent first, and again if the store has discarded
    /// changes that the observer has not received.
    case snapshot(StoreSnapshot)
    case batch(WatchBatch)
}
