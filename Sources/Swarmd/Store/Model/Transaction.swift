import FoundationEssentials

/// A set of changes to the store, applied atomically if all conditions hold.
public struct Transaction: Sendable, Equatable {
    public enum Condition: Sendable, Equatable {
        /// The key does not exist.
        case absent(key: String)
        /// The key exists.
        case present(key: String)
        /// The key exists and was last changed at this revision.
        case modRevision(key: String, is: UInt64)

        public var key: String {
            switch self {
            case .absent(let key), .present(let key), .modRevision(let key, _): key
            }
        }

        /// Returns true if the condition holds for a key last changed at `revision`, or for a missing key if `revision` is nil.
        func holds(at revision: UInt64?) -> Bool {
            switch self {
            case .absent: revision == nil
            case .present: revision != nil
            case .modRevision(_, let wanted): revision == wanted
            }
        }
    }

    /// A single change. A transaction must not put the same key twice, or both put and delete it.
    public enum Operation: Sendable, Equatable {
        /// Creates the key or replaces its value.
        case put(key: String, value: Data)
        /// Deletes the key if it exists.
        case delete(key: String)
        /// Deletes all keys that begin with the prefix.
        case deletePrefix(String)
    }

    /// Checked in order.
    public var conditions: [Condition]
    /// Applied in order.
    public var operations: [Operation]
    /// The revisions that the keys of ``reencrypt(_:)`` keep.
    private(set) var retainedRevisions: [String: UInt64] = [:]

    public init(conditions: [Condition] = [], operations: [Operation] = []) {
        self.conditions = conditions
        self.operations = operations
    }

    public mutating func require(absent key: String) { conditions.append(.absent(key: key)) }

    public mutating func require(present key: String) { conditions.append(.present(key: key)) }

    public mutating func require(_ key: String, modRevision: UInt64) {
        conditions.append(.modRevision(key: key, is: modRevision))
    }

    /// Requires that `key` has not changed since it was read as `entry`, or still does not exist if `entry` is nil.
    public mutating func require(_ key: String, as entry: StoreEntry?) {
        if let entry { require(key, modRevision: entry.modRevision) } else { require(absent: key) }
    }

    public mutating func put(_ key: String, _ value: Data) { operations.append(.put(key: key, value: value)) }

    /// Writes an unchanged entry again, so that a `SealedStore` encrypts it with its newest key. The entry keeps its `modRevision`.
    public mutating func reencrypt(_ entry: StoreEntry) {
        require(entry.key, modRevision: entry.modRevision)
        put(entry.key, entry.value)
        retainedRevisions[entry.key] = entry.modRevision
    }

    public mutating func delete(_ key: String) { operations.append(.delete(key: key)) }

    public mutating func deletePrefix(_ prefix: String) { operations.append(.deletePrefix(prefix)) }

    /// Throws `StoreError.invalid` for ambiguous or oversized transactions, so that all stores refuse the same ones.
    func validate() throws(StoreError) {
        let count = max(conditions.count, operations.count)
        guard count <= Self.sizeLimit else {
            throw .invalid("a transaction has \(count) parts; the maximum is \(Self.sizeLimit)")
        }
        guard byteCount <= Self.byteLimit else { throw .tooLarge(bytes: byteCount) }
        var puts: Set<OrderedKey> = []
        for operation in operations {
            if case .put(let key, _) = operation, !puts.insert(OrderedKey(key)).inserted {
                throw .invalid("a transaction puts \(key) twice")
            }
        }
        for operation in operations {
            switch operation {
            case .put: continue
            case .delete(let key):
                if puts.contains(OrderedKey(key)) { throw .invalid("a transaction puts and deletes \(key)") }
            case .deletePrefix(let prefix):
                if let key = puts.first(where: { $0.begins(with: prefix) }) {
                    throw .invalid("a transaction puts and deletes \(key.text)")
                }
            }
        }
    }

    /// The maximum number of conditions, and of operations, in one transaction.
    public static let sizeLimit = 4096

    /// The maximum size of all keys and values in one transaction.
    public static let byteLimit = 4 << 20

    /// The size of all keys and values in bytes.
    public var byteCount: Int {
        conditions.reduce(0) { $0 + $1.key.utf8.count }
            + operations.reduce(0) { sum, operation in
                switch operation {
                case .put(let key, let value): sum + key.utf8.count + value.count
                case .delete(let key), .deletePrefix(let key): sum + key.utf8.count
                }
            }
    }
}
