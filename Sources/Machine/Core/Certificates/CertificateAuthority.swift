import Crypto
import CryptoExtras
import Foundation
import IPAddresses
import SwiftASN1
import X509

/// A certificate and its private key, as PEM text. An RSA key is in PKCS#1 (`RSA PRIVATE KEY`), an ECDSA key in PKCS#8.
struct KeyPair: Sendable {
    var certificate: String
    var key: String
}

/// The algorithm of a new key.
enum KeyAlgorithm: Sendable {
    /// RSA 2048, as in docker-machine. A key takes up to seconds to create.
    case rsa
    /// ECDSA with P-256. A key takes less than a millisecond.
    case ecdsa

    fileprivate func makeKey() throws -> (key: Certificate.PrivateKey, text: String) {
        guard self == .rsa else {
            let key = P256.Signing.PrivateKey()
            return (.init(key), key.pemRepresentation + "\n")
        }
        let key = try _RSA.Signing.PrivateKey(keySize: .bits2048)
        return (.init(key), key.pemRepresentation + "\n")
    }
}

/// The private CA that a user's machines and clients trust.
///
/// Certificates are like docker-machine's: valid for 1080 days, with an organisation as their subject. In addition, they
/// identify the CA's key, and server certificates contain the machine's name and 127.0.0.1.
struct CertificateAuthority: Sendable {
    let pair: KeyPair
    private let certificate: Certificate
    private let key: Certificate.PrivateKey

    /// Days.
    static let validity = 1080
    /// Days by which certificates are backdated, so that they stay valid if the host's clock was fast and is corrected.
    static let backdate = 1

    init(_ pair: KeyPair) throws {
        self.pair = pair
        self.certificate = try Certificate(pemEncoded: pair.certificate)
        self.key = try Certificate.PrivateKey(pemEncoded: pair.key)
    }

    static func create(organization: String, algorithm: KeyAlgorithm = .rsa, now: Date = Date()) throws -> CertificateAuthority {
        let (key, text) = try algorithm.makeKey()
        let certificate = try sign(
            organization: organization, publicKey: key.publicKey, issuer: nil, issuerKey: key, now: now,
            extensions: Certificate.Extensions {
                Critical(BasicConstraints.isCertificateAuthority(maxPathLength: nil))
                Critical(
                    KeyUsage(digitalSignature: true, keyEncipherment: algorithm == .rsa, keyAgreement: true, keyCertSign: true))
                SubjectKeyIdentifier(hash: key.publicKey)
            })
        return try CertificateAuthority(
            KeyPair(certificate: certificate.serializeAsPEM().pemString + "\n", key: text))
    }

    /// The same CA with a key identifier; nil if it has one already, or if another CA has signed it.
    ///
    /// docker-machine's CAs have none. Name and key do not change, so all certificates of the CA remain valid.
    func addingKeyIdentifier() throws -> CertificateAuthority? {
        guard !certificate.hasKeyIdentifier, certificate.issuer == certificate.subject else { return nil }
        var extensions = certificate.extensions
        try extensions.append(SubjectKeyIdentifier(hash: certificate.publicKey).makeCertificateExtension())
        let renewed = try Certificate(
            version: .v3, serialNumber: .init(), publicKey: certificate.publicKey, notValidBefore: certificate.notValidBefore,
            notValidAfter: certificate.notValidAfter, issuer: certificate.subject, subject: certificate.subject,
            extensions: extensions, issuerPrivateKey: key)
        return try CertificateAuthority(KeyPair(certificate: renewed.serializeAsPEM().pemString + "\n", key: pair.key))
    }

    /// Issues a certificate that authenticates a client to engines. Some client libraries read only RSA keys.
    func makeClientPair(organization: String, now: Date = Date()) throws -> KeyPair {
        try makePair(
            organization: organization, algorithm: .rsa, now: now,
            extensions: Certificate.Extensions {
                Critical(KeyUsage(digitalSignature: true))
                try ExtendedKeyUsage([.clientAuth])
                AuthorityKeyIdentifier(keyIdentifier: keyIdentifier)
            })
    }

    /// Issues a certificate for an engine with these names and addresses.
    ///
    /// - Parameter isClient: true to authenticate also a client to engines.
    func makeServerPair(
        organization: String, names: [String], isClient: Bool = false, algorithm: KeyAlgorithm = .rsa, now: Date = Date()
    ) throws -> KeyPair {
        try makePair(
            organization: organization, algorithm: algorithm, now: now,
            extensions: Certificate.Extensions {
                Critical(KeyUsage(digitalSignature: true, keyEncipherment: algorithm == .rsa, keyAgreement: true))
                try ExtendedKeyUsage(isClient ? [.serverAuth, .clientAuth] : [.serverAuth])
                SubjectAlternativeNames(names.map(Self.generalName))
                AuthorityKeyIdentifier(keyIdentifier: keyIdentifier)
            })
    }

    private var keyIdentifier: ArraySlice<UInt8> {
        let identifier = try? certificate.extensions.subjectKeyIdentifier
        return (identifier ?? SubjectKeyIdentifier(hash: certificate.publicKey)).keyIdentifier
    }

    private func makePair(organization: String, algorithm: KeyAlgorithm, now: Date, extensions: Certificate.Extensions) throws
        -> KeyPair
    {
        let (key, text) = try algorithm.makeKey()
        let certificate = try Self.sign(
            organization: organization, publicKey: key.publicKey, issuer: certificate.subject,
            issuerKey: self.key, now: now, extensions: extensions)
        return KeyPair(
            certificate: try certificate.serializeAsPEM().pemString + "\n", key: text)
    }

    private static func sign(
        organization: String, publicKey: Certificate.PublicKey, issuer: DistinguishedName?,
        issuerKey: Certificate.PrivateKey, now: Date, extensions: Certificate.Extensions
    ) throws -> Certificate {
        let subject = try DistinguishedName { OrganizationName(organization) }
        return try Certificate(
            version: .v3, serialNumber: .init(), publicKey: publicKey,
            notValidBefore: now.addingTimeInterval(Double(-backdate) * 86_400),
            notValidAfter: now.addingTimeInterval(Double(validity) * 86_400),
            issuer: issuer ?? subject, subject: subject,
            extensions: extensions, issuerPrivateKey: issuerKey)
    }

    private static func generalName(_ name: String) -> GeneralName {
        if let address = IPAddress(name) { return .ipAddress(ASN1OctetString(contentBytes: address.bytes[...])) }
        return .dnsName(name)
    }
}

extension Certificate {
    /// True if the certificate has the key identifier that RFC 5280 requires: a CA that of its own key (section 4.2.1.2), others that of
    /// the CA's (section 4.2.1.1). Python 3.13 and `openssl verify -x509_strict` refuse certificates without it.
    var hasKeyIdentifier: Bool {
        let isAuthority = if case .isCertificateAuthority = try? extensions.basicConstraints { true } else { false }
        return extensions[oid: isAuthority ? .X509ExtensionID.subjectKeyIdentifier : .X509ExtensionID.authorityKeyIdentifier]
            != nil
    }
}
