import DockerAPI
import SwarmSecurity
import SwarmStore

/// The way from a saved membership back into its swarm, after a restart. With autolock, it leads through `docker swarm unlock`.
struct Resumption: Sendable {
    private let membership: Membership
    private let restore: PendingRestore?
    private let environment: NodeEnvironment

    init(of membership: Membership, in environment: NodeEnvironment) {
        self.membership = membership
        restore = PendingRestore(of: membership, in: environment)
        self.environment = environment
    }

    /// True if the node needs the unlock key to resume.
    var isLocked: Bool { get throws { try restore?.isSealed ?? environment.files.credentialFolder.isLocked() } }

    /// Reads the node's record. Its certificate may have expired.
    ///
    /// - Throws: if the saved keys cannot be used.
    func record(unlockKey: UnlockKey? = nil) throws -> NodeRecord {
        let files = environment.files
        try restore?.restoreKeys(unlockKey: unlockKey)
        guard let credentials = try files.credentialFolder.load(unlockKey: unlockKey) else {
            throw APIError(500, "the node's certificate is missing from \(files.credentials): leave the swarm and join it again")
        }
        var record = NodeRecord(credentials: credentials, membership: membership, unlockKey: unlockKey)
        // swarmd may have ended while the node became a worker.
        if !membership.hasStore { try record.eraseStore(in: files) }
        return record
    }

    /// Reads the record with the key that a user has entered, and passes it to `activate`.
    ///
    /// - Throws: Docker's refusal of a wrong key.
    @NodeActor
    func unlock(with text: String, activate: @NodeActor (NodeRecord) async throws -> Void) async throws {
        let key: UnlockKey
        do { key = try UnlockKey(parsing: text) } catch { throw APIError(400, "invalid key string") }
        do {
            try await activate(try record(unlockKey: key))
        } catch is EtcdProcess.StartError {
            environment.logger.info("the manager waits for the other managers")
        } catch let error as SecurityError where error.code == .wrongUnlockKey {
            throw APIError(401, "swarm could not be unlocked: invalid key provided")
        }
    }
}
