import FoundationEssentials
import IPAddresses
import SwarmRPC
import SwarmStore

extension ManagerRuntime.Parts {
    /// Reads the parts of a manager that has run on this node before.
    ///
    /// - Returns: nil if the node takes no part in the store.
    static func saved(for record: NodeRecord, in environment: NodeEnvironment) throws -> Self? {
        let membership = record.membership
        guard membership.hasStore, let listen = HostPort(membership.listenAddress),
            let advertise = HostPort(membership.advertiseAddress),
            var keys = try environment.files.credentialFolder.managerKeys(unlockKey: record.unlockKey)
        else { return nil }
        keys.peer = try validPeerCredentials(keys.peer, of: record, at: advertise.host, in: environment)
        return Self(
            credentials: record.credentials, keys: keys, listen: listen, advertise: advertise,
            electionSeconds: membership.electionSeconds, isAlone: Array(membership.managers.keys) == [record.nodeID])
    }

    /// Returns the saved credentials, or new ones if other members would refuse their certificate: it expired while the node was off, or
    /// the node's address has changed.
    private static func validPeerCredentials(
        _ peer: PeerCredentials, of record: NodeRecord, at address: String, in environment: NodeEnvironment
    ) throws -> PeerCredentials {
        let logger = environment.logger
        let now = Date()
        guard !peer.serves(address, at: now) else { return peer }
        guard let renewed = try peer.renewed(nodeID: record.nodeID, address: address, now: now) else {
            logger.warning("other managers will refuse the certificate of this node's store", metadata: ["address": "\(address)"])
            return peer
        }
        try environment.files.credentialFolder.save(renewed, unlockKey: record.unlockKey)
        logger.info("this node's store has a new certificate", metadata: ["address": "\(address)"])
        return renewed
    }
}
