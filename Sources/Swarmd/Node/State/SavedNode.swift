import SwarmSecurity

/// The record of a node in a swarm. Each change goes to disk first, so a restart never finds an older one than the node has used.
@NodeActor
final class SavedNode {
    enum Standing {
        case active
        /// A manager has removed the node from the swarm.
        case removed
        /// The node has left or stopped. The files may be another membership's by now, so late tasks must not change them.
        case closed
    }

    private(set) var record: NodeRecord
    private(set) var standing = Standing.active
    private let files: NodeFiles

    /// - Parameter record: as it is in `files`.
    init(_ record: NodeRecord, in files: NodeFiles) {
        self.record = record
        self.files = files
    }

    var isActive: Bool { standing == .active }
    var isClosed: Bool { standing == .closed }

    func markRemoved() { standing = .removed }
    func close() { standing = .closed }

    func updateMembership(_ change: (inout Membership) -> Void) throws {
        guard !isClosed else { return }
        var membership = record.membership
        change(&membership)
        try files.save(membership)
        record.membership = membership
    }

    func save(_ credentials: NodeCredentials) throws {
        guard !isClosed else { return }
        try files.credentialFolder.save(credentials, unlockKey: record.unlockKey)
        record.credentials = credentials
    }

    /// Seals the private keys with another unlock key, or with none.
    func seal(with key: UnlockKey?) throws {
        guard !isClosed else { return }
        if let keys = try managerKeys() { try files.credentialFolder.save(keys, unlockKey: key) }
        try files.credentialFolder.save(record.credentials, unlockKey: key)
        record.unlockKey = key
    }

    // MARK: The node's part in the store

    /// - Parameter unlockKey: the key with which the join has sealed the node's keys.
    func markStoreJoined(unlockKey: UnlockKey?) throws {
        try updateMembership { $0.hasStore = true }
        record.unlockKey = unlockKey
    }

    func eraseStore() throws {
        guard !isClosed else { return }
        try record.eraseStore(in: files)
    }

    /// - Returns: nil if the node has none.
    func managerKeys() throws -> ManagerKeys? {
        isClosed ? nil : try files.credentialFolder.managerKeys(unlockKey: record.unlockKey)
    }

    /// Saves the keys, and writes etcd's copy of the member's certificate.
    func save(_ keys: ManagerKeys) throws {
        guard !isClosed else { return }
        try files.credentialFolder.save(keys, unlockKey: record.unlockKey)
        try keys.peer.write(to: files)
    }

    /// Saves the member's certificate, and writes etcd's copy.
    func save(_ peer: PeerCredentials) throws {
        guard !isClosed else { return }
        try files.credentialFolder.save(peer, unlockKey: record.unlockKey)
        try peer.write(to: files)
    }
}
