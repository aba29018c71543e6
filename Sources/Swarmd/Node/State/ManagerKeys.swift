import FoundationEssentials
import SwarmManager
import SwarmRPC
import SwarmSecurity

/// A manager's secrets besides its certificate.
struct ManagerKeys: Sendable {
    static let dataKeyName = "data-key"
    fileprivate static let peerName = "store-peer"

    /// The keys for the values in the store.
    var dataKeys: DataKeys
    var peer: PeerCredentials
}

extension ManagerKeys {
    /// The keys that another manager sent.
    init(_ response: WireJoinResponse) throws {
        guard let dataKeys = DataKeys(bytes: response.dataKey) else {
            throw SecurityError(.invalidRequest, "the manager sent no key of the store")
        }
        self.dataKeys = dataKeys
        peer = PeerCredentials(
            authority: String(decoding: response.peerAuthority, as: UTF8.self), authorityKey: nil,
            certificate: String(decoding: response.peerCertificate, as: UTF8.self),
            key: String(decoding: response.peerKey, as: UTF8.self))
    }

    /// Returns the keys that the swarm's record names, with a new certificate if its issuer is new.
    func following(_ keys: StoreKeys, nodeID: String, address: String, now: Date) throws -> ManagerKeys {
        guard let dataKeys = keys.dataKeys else { throw SecurityError(.malformedSeal, "the keys in the store are damaged") }
        var peer = peer
        if !peer.authority.hasPrefix(keys.issuer.certificate) {
            let authority = try PeerAuthority(certificatePEM: keys.issuer.certificate, keyPEM: keys.issuer.key)
            peer = try PeerCredentials(authority, nodeID: nodeID, address: address, now: now)
        }
        peer.authority = keys.trustedAuthorities
        peer.authorityKey = keys.issuer.key
        return ManagerKeys(dataKeys: dataKeys, peer: peer)
    }
}

extension CredentialFolder {
    /// - Returns: nil if the node has never been a manager.
    /// - Throws: `SecurityError` with code `locked` or `wrongUnlockKey` if the keys are sealed with another unlock key.
    func managerKeys(unlockKey: UnlockKey?) throws -> ManagerKeys? {
        guard let bytes = try secret(name: ManagerKeys.dataKeyName, unlockKey: unlockKey), let dataKeys = DataKeys(bytes: bytes),
            let peer = try secret(name: ManagerKeys.peerName, unlockKey: unlockKey)
        else { return nil }
        return ManagerKeys(dataKeys: dataKeys, peer: try JSONDecoder().decode(PeerCredentials.self, from: peer))
    }

    func save(_ keys: ManagerKeys, unlockKey: UnlockKey?) throws {
        try save(secret: keys.dataKeys.bytes, name: ManagerKeys.dataKeyName, unlockKey: unlockKey)
        try save(keys.peer, unlockKey: unlockKey)
    }

    func save(_ peer: PeerCredentials, unlockKey: UnlockKey?) throws {
        try save(secret: try JSONEncoder().encode(peer), name: ManagerKeys.peerName, unlockKey: unlockKey)
    }

    /// Deletes the keys of a node that is no manager any more.
    func eraseManagerKeys() throws { for name in [ManagerKeys.dataKeyName, ManagerKeys.peerName] { try erase(secret: name) } }
}
