import FoundationEssentials
import SwarmSecurity
import SwarmStore

/// The PEM certificate and key of the node's store member, and the authorities that sign all members.
///
/// A manager also saves the authority's key, so that it can issue its own certificate before its store runs: its certificate may
/// have expired while all managers were off, or its address may have changed. This reveals nothing more to a thief of the disk,
/// where the store is too, with the key that opens it. With autolock, all of them are sealed.
struct PeerCredentials: Sendable, Codable, Equatable {
    /// The trusted authorities: the issuer of the certificate first, and another one while it is replaced.
    var authority: String
    /// Nil until the manager has read the key from the store.
    var authorityKey: String?
    var certificate: String
    var key: String

    /// Issues a new certificate.
    init(_ authority: PeerAuthority, nodeID: String, address: String, now: Date) throws {
        let issued = try authority.issue(nodeID: nodeID, addresses: [address], now: now)
        self.init(
            authority: authority.certificatePEM, authorityKey: authority.keyPEM, certificate: issued.certificatePEM,
            key: issued.keyPEM)
    }

    init(authority: String, authorityKey: String?, certificate: String, key: String) {
        self.authority = authority
        self.authorityKey = authorityKey
        self.certificate = certificate
        self.key = key
    }

    /// Returns true if other members accept the certificate from a member at this address.
    func serves(_ address: String, at now: Date) -> Bool {
        (try? PeerCertificate(pem: certificate))?.serves(address, at: now) ?? false
    }

    /// Returns the credentials with a new certificate; nil if the authority's key is unknown.
    func renewed(nodeID: String, address: String, now: Date) throws -> PeerCredentials? {
        guard let authorityKey, let issuer = authorities.first else { return nil }
        var renewed = try PeerCredentials(
            PeerAuthority(certificatePEM: issuer, keyPEM: authorityKey), nodeID: nodeID, address: address, now: now)
        renewed.authority = authority
        return renewed
    }

    private var authorities: [String] {
        let end = "-----END CERTIFICATE-----\n"
        return authority.split(separator: end).map { $0 + end }
    }

    /// Writes the files for etcd. A handshake while certificate and key are replaced fails, and etcd retries it.
    @discardableResult
    func write(to files: NodeFiles) throws -> EtcdConfiguration.PeerIdentity {
        let paths = EtcdConfiguration.PeerIdentity(
            certificate: files.peer + "/peer.crt", key: files.peer + "/peer.key", authority: files.peer + "/ca.crt")
        try files.makeDirectory(files.peer)
        // Sorted, because etcd has to restart if this file changes.
        try files.write(Data(authorities.sorted().joined().utf8), to: paths.authority)
        try files.write(Data(key.utf8), to: paths.key)
        try files.write(Data(certificate.utf8), to: paths.certificate)
        return paths
    }
}
