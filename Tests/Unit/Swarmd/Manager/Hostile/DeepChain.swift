import Foundation
import NIOSSL
import SwarmModel
import SwarmSecurity
import X509

/// A certificate chain of no swarm, whose certificates of authorities can be tried in every order.
enum DeepChain {
    /// Returns the settings of a client that presents the chain.
    static func client(authorities count: Int) throws -> TLSConfiguration {
        let (root, key) = (try RootAuthority.create(now: Date()), NodeKey())
        let leaf = try root.issue(
            signingRequest: key.signingRequest(), nodeID: "node", role: .worker, clusterID: "swarm", now: Date())
        let issuer = try Certificate.PrivateKey(pemEncoded: root.keyPEM)
        let name = try Certificate(pemEncoded: root.certificatePEM).subject
        let authorities = try (0..<count).map { number in
            try Certificate(
                version: .v3, serialNumber: .init(), publicKey: issuer.publicKey, notValidBefore: Date() - 60,
                notValidAfter: Date() + 3600, issuer: name, subject: name,
                extensions: Certificate.Extensions {
                    Critical(BasicConstraints.isCertificateAuthority(maxPathLength: nil))
                    Critical(KeyUsage(keyCertSign: true))
                    // Certificates with the same names would count as one.
                    SubjectAlternativeNames([.dnsName("authority-\(number)")])
                },
                issuerPrivateKey: issuer
            ).serializeAsPEM().pemString + "\n"
        }
        var configuration = SwarmTLS.unverifiedClient()
        configuration.certificateChain = try NIOSSLCertificate.fromPEMBytes(Array((leaf + authorities.joined()).utf8)).map {
            .certificate($0)
        }
        configuration.privateKey = .privateKey(try NIOSSLPrivateKey(bytes: Array(key.pem.utf8), format: .pem))
        return configuration
    }
}
