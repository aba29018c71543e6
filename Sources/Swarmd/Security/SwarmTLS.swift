import NIOSSL
import SwarmModel

/// TLS settings for connections between nodes: TLS 1.3, HTTP/2 and certificates from the swarm's root CA.
///
/// Both ends are always swarmd, so no older protocol is supported.
public enum SwarmTLS {
    /// The server name that clients verify. Only certificates of managers have it, so a worker cannot impersonate a manager.
    public static let managerServerName = NodeRole.manager.certificateName
    /// The ALPN identifier of HTTP/2 (RFC 9113).
    public static let applicationProtocols = ["h2"]

    /// Returns the settings for a manager's server.
    ///
    /// A client may connect without a certificate in order to join. If it presents one, the handshake fails unless `roots` verify
    /// it.
    public static func server(_ identity: NodeIdentity, roots: TrustRoots) throws -> TLSConfiguration {
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: try chain(identity), privateKey: try key(identity))
        configuration.trustRoots = .certificates(try roots.nioCertificates)
        configuration.certificateVerification = .optionalVerification
        return common(configuration)
    }

    /// Returns the settings for a node that connects to a manager. Use `managerServerName`.
    public static func client(_ identity: NodeIdentity, roots: TrustRoots) throws -> TLSConfiguration {
        var configuration = try joiningClient(roots: roots)
        configuration.certificateChain = try chain(identity)
        configuration.privateKey = try key(identity)
        return configuration
    }

    /// Returns the settings for a joining node that knows the root certificate but has no certificate of its own yet. Use
    /// `RootAuthority.commonName`.
    public static func joiningClient(roots: TrustRoots) throws -> TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.trustRoots = .certificates(try roots.nioCertificates)
        configuration.certificateVerification = .fullVerification
        return common(configuration)
    }

    /// Returns the settings for a joining node that does not know the root certificate yet. It may only fetch the root
    /// certificate, and must check it with `JoinToken.verify`.
    public static func unverifiedClient() -> TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.certificateVerification = .none
        return common(configuration)
    }

    private static func common(_ base: TLSConfiguration) -> TLSConfiguration {
        var configuration = base
        configuration.minimumTLSVersion = .tlsv13
        configuration.applicationProtocols = applicationProtocols
        // A dead leader never confirms the end of a connection, and its successor gives nodes only seconds to arrive.
        configuration.shutdownTimeout = .milliseconds(100)
        return configuration
    }

    private static func chain(_ identity: NodeIdentity) throws -> [NIOSSLCertificateSource] {
        try NIOSSLCertificate.fromPEMBytes(Array(identity.certificateChainPEM.utf8)).map { .certificate($0) }
    }

    private static func key(_ identity: NodeIdentity) throws -> NIOSSLPrivateKeySource {
        .privateKey(try NIOSSLPrivateKey(bytes: Array(identity.keyPEM.utf8), format: .pem))
    }
}
