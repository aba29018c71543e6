import DockerAPI
import FoundationEssentials
import SwarmManager
import SwarmModel
import SwarmSecurity
import SwarmStore

/// The swarm in a backup, opened with the unlock key if it has one.
struct RestoredSwarm: Sendable {
    /// For the restored store.
    let dataKeys: DataKeys
    let cluster: Cluster
    private let keys: StoreKeys?
    /// Decrypts the backup's values.
    private let seal: Seal
    private let nodeID: String
    private let path: String

    /// Reads the whole backup.
    ///
    /// - Throws: `SecurityError` with code `locked` or `wrongUnlockKey`; `BackupError` if the backup is damaged or incomplete.
    init(path: String, unlockKey: UnlockKey?) throws {
        let reader = try BackupReader(path: path)
        let bytes = try KeyFile.secret(in: reader.manifest.dataKey, purpose: ManagerKeys.dataKeyName, unlockKey: unlockKey)
        guard let dataKeys = DataKeys(bytes: bytes) else { throw BackupError("the backup \(path) has no key of the store") }
        nodeID = reader.manifest.nodeID
        var cluster: Data?
        var keys: Data?
        var hasNode = false
        while let entry = try reader.next() {
            if entry.key == StoreKey.cluster { cluster = entry.value }
            if entry.key == StoreKey.keys { keys = entry.value }
            hasNode = hasNode || entry.key == StoreKey.node(nodeID)
        }
        guard let cluster, hasNode else { throw BackupError("the backup \(path) has no swarm in it, or not its node \(nodeID)") }
        seal = Seal(dataKeys)
        self.cluster = try JSONDecoder().decode(Cluster.self, from: try seal.open(cluster, key: StoreKey.cluster))
        self.keys = try keys.map { [seal] in
            try JSONDecoder().decode(StoreKeys.self, from: try seal.open($0, key: StoreKey.keys))
        }
        self.dataKeys = self.keys?.dataKeys ?? dataKeys
        self.path = path
    }

    /// Issues a new certificate for the node. The former one may have expired, and its key is not in the backup.
    func credentials(now: Date) throws -> NodeCredentials {
        let key = NodeKey()
        let chain = try RootAuthority(cluster.signingRoot).issue(
            signingRequest: try key.signingRequest(), nodeID: nodeID, role: .manager, clusterID: cluster.id,
            lifetime: .nanoseconds(cluster.spec.withDefaults.authority?.nodeCertificateExpiry ?? 0), now: now)
        let roots = try TrustRoots(pem: cluster.trustedRoots)
        return NodeCredentials(
            identity: try NodeIdentity(certificateChainPEM: chain, key: key, roots: roots), roots: roots)
    }

    /// Issues a certificate for the node's store member at its present address.
    func peer(at address: String, now: Date) throws -> PeerCredentials {
        let issuer = keys?.issuer ?? cluster.peerAuthority
        var peer = try PeerCredentials(
            PeerAuthority(certificatePEM: issuer.certificate, keyPEM: issuer.key), nodeID: nodeID, address: address, now: now)
        if let keys { peer.authority = keys.trustedAuthorities }
        return peer
    }

    /// Copies all entries into an empty store.
    func fill(_ store: any Store) async throws {
        let reader = try BackupReader(path: path)
        var batch = Transaction()
        var size = 0
        while let entry = try reader.next() {
            batch.put(entry.key, try seal.open(entry.value, key: entry.key))
            size += entry.key.utf8.count + entry.value.count
            // Well below the limits of one request.
            guard batch.operations.count >= 512 || size >= 1 << 19 else { continue }
            try await store.commit(batch)
            batch = Transaction()
            size = 0
        }
        if !batch.operations.isEmpty { try await store.commit(batch) }
    }
}

extension NodeFiles {
    /// Returns the data key in the form that a backup of these entries needs; nil if the node has none.
    ///
    /// The key on disk has that form already, except for a moment after autolock was turned on.
    func sealedDataKey(for entries: [BackupEntry]) throws -> String? {
        let name = ManagerKeys.dataKeyName
        guard let text = try CredentialFolder(path: credentials).text(ofSecret: name) else { return nil }
        guard !KeyFile.isSealed(text) else { return text }
        guard let entry = entries.first(where: { $0.key == StoreKey.cluster }),
            let keys = DataKeys(bytes: try KeyFile.secret(in: text, purpose: name, unlockKey: nil))
        else { return nil }
        let cluster = try JSONDecoder().decode(Cluster.self, from: Seal(keys).open(entry.value, key: entry.key))
        return try KeyFile.text(
            of: keys.bytes, purpose: name, sealedBy: cluster.unlockKey.map { try UnlockKey(parsing: $0) })
    }
}
