import DockerAPI
import FoundationEssentials
import IPAddresses
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

/// The first start after `swarmd restore`.
///
/// While `Membership.backup` names a backup, each start makes keys and store from it anew, whatever an earlier attempt has left. Once the
/// store is complete, the name is removed.
struct PendingRestore: Sendable {
    private let path: String
    private let host: String
    private let environment: NodeEnvironment

    /// - Returns: nil if there is nothing to restore.
    init?(of membership: Membership, in environment: NodeEnvironment) {
        guard let name = membership.backup else { return nil }
        path = environment.files.backup(name)
        host = HostPort(membership.advertiseAddress)?.host ?? ""
        self.environment = environment
    }

    /// True if the backup opens only with the unlock key.
    var isSealed: Bool { get throws { try BackupReader(path: path).manifest.isSealed } }

    /// Issues the restored node's certificates, and saves its keys.
    func restoreKeys(unlockKey: UnlockKey?) throws {
        let swarm = try RestoredSwarm(path: path, unlockKey: unlockKey)
        let credentials = try swarm.credentials(now: Date())
        let peer = try swarm.peer(at: host, now: Date())
        let folder = environment.files.credentialFolder
        try folder.erase()
        try folder.save(credentials, unlockKey: unlockKey)
        try folder.save(ManagerKeys(dataKeys: swarm.dataKeys, peer: peer), unlockKey: unlockKey)
    }

    /// Starts the manager on a new store, filled from the backup.
    ///
    /// - Parameter onFilled: has to remove the backup's name from the saved membership.
    func startManager(
        _ parts: ManagerRuntime.Parts, unlockKey: UnlockKey?, within limit: Duration, onFilled: @NodeActor () throws -> Void
    ) async throws -> ManagerRuntime {
        let swarm = try RestoredSwarm(path: path, unlockKey: unlockKey)
        try environment.files.eraseStore()
        var parts = parts
        // Members of the old store may still run, and must not mistake this one for theirs.
        parts.storeToken = "\(swarm.cluster.id)-\(UUID().uuidString)"
        let identity = parts.credentials.identity
        let time = environment.now()
        let address = parts.advertise
        return try await ManagerRuntime.start(parts, .newCluster, within: limit, in: environment) { objects, status in
            try await swarm.fill(objects.store)
            try await objects.requireSupport()
            try await objects.makeOnlyManager(identity.nodeID, member: status.memberID, at: address, now: time)
            try await objects.changeNode(identity.nodeID) { node in
                var node = node
                node.certificateExpiry = Timestamp(identity.notAfter)
                return node
            }
            // From here on the store can change, so it must not be made from the backup again.
            try await onFilled()
            try environment.files.eraseBackups()
            environment.logger.notice("restored the swarm from its backup", metadata: ["cluster": "\(swarm.cluster.id)"])
        }
    }
}
