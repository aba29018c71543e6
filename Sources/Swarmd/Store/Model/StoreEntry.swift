import FoundationEssentials

/// A value in the store, with its key and revisions.
public struct StoreEntry: Sendable, Equatable {
    /// For example `nodes/<id>`.
    public var key: String
    public var value: Data
    /// The revision that created the key. Deleting a key and creating it again gives it a new one.
    public var createRevision: UInt64
    /// The revision of the newest change, used as `Version.Index` in the Engine API.
    public var modRevision: UInt64
    /// The reason why the value cannot be decrypted; `value` is then empty.
    public var damage: String?

    public init(key: String, value: Data, createRevision: UInt64, modRevision: UInt64) {
        self.key = key
        self.value = value
        self.createRevision = createRevision
        self.modRevision = modRevision
    }
}

/// Entries as of a single revision.
public struct StoreSnapshot: Sendable, Equatable {
    /// Sorted by the bytes of their keys.
    public var entries: [StoreEntry]
    /// The store's revision when the snapshot was made. A watch after this revision continues without a gap.
    public var revision: UInt64
}
