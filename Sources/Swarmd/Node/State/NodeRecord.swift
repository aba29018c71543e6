import SwarmModel
import SwarmRPC
import SwarmSecurity

/// The data that a node in a swarm keeps on disk.
struct NodeRecord: Sendable {
    var credentials: NodeCredentials
    var membership: Membership
    /// Seals the private keys on disk. Only managers have one, while autolock is on.
    var unlockKey: UnlockKey?

    var nodeID: String { credentials.identity.nodeID }
    var role: NodeRole { credentials.identity.role }

    /// True if the swarm has a manager besides this node. The leader does not list a node that it has removed from the store.
    var knowsOtherManagers: Bool { membership.managers.keys.contains { $0 != nodeID } }

    /// Erases the store and its keys on a node that is no member of the store any more.
    ///
    /// Then the node holds none of the swarm's secrets, so autolock does not apply to it, and its own key is saved in clear.
    mutating func eraseStore(in files: NodeFiles) throws {
        try files.eraseStore()
        try files.credentialFolder.eraseManagerKeys()
        guard unlockKey != nil else { return }
        try files.credentialFolder.save(credentials)
        unlockKey = nil
    }
}
