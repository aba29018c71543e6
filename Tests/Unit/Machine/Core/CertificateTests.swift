import Foundation
import Processes
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

/// Verifies certificates with OpenSSL.
@Suite struct CertificateTests {
    @Test func `server certificates are valid for their names only`() async throws {
        let folder = try TemporaryFolder()
        try write(try CertificateAuthority.create(organization: "me"), in: folder)
        for name in ["n1", "localhost"] {
            #expect(try await verify(folder, ["-verify_hostname", name]))
        }
        for address in ["192.168.99.100", "127.0.0.1"] {
            #expect(try await verify(folder, ["-verify_ip", address]))
        }
        #expect(try await !verify(folder, ["-verify_hostname", "n2"]))
        #expect(try await !verify(folder, ["-verify_ip", "192.168.99.101"]))
    }

    @Test func `client and server certificates are not interchangeable`() async throws {
        let folder = try TemporaryFolder()
        try write(try CertificateAuthority.create(organization: "me"), in: folder)
        #expect(try await verify(folder, ["-purpose", "sslserver"]))
        #expect(try await !verify(folder, ["-purpose", "sslclient"]))
        #expect(try await verify(folder, ["-purpose", "sslclient"], file: "cert.pem"))
        #expect(try await !verify(folder, ["-purpose", "sslserver"], file: "cert.pem"))
    }

    @Test func `strict clients accept all certificates`() async throws {
        let folder = try TemporaryFolder()
        try write(try CertificateAuthority.create(organization: "me"), in: folder)
        for file in ["server.pem", "cert.pem"] { #expect(try await verify(folder, ["-x509_strict"], file: file), "\(file)") }
    }

    @Test(arguments: [KeyAlgorithm.rsa, .ecdsa])
    func `strict clients accept an ECDSA server certificate of either kind of CA`(algorithm: KeyAlgorithm) async throws {
        let folder = try TemporaryFolder()
        // As it is read from the store.
        let authority = try CertificateAuthority(CertificateAuthority.create(organization: "me", algorithm: algorithm).pair)
        try write(authority, in: folder)
        let server = try authority.makeServerPair(organization: "me.n1", names: ["n1"], algorithm: .ecdsa)
        try server.certificate.write(to: folder.url.appending(path: "server.pem"), atomically: true, encoding: .utf8)
        #expect(try await verify(folder, ["-x509_strict", "-purpose", "sslserver", "-verify_hostname", "n1"]))
        #expect(try await verify(folder, ["-x509_strict", "-purpose", "sslclient"], file: "cert.pem"))
    }

    @Test func `the CA of a former docker-machine keeps its key and gets an identifier`() async throws {
        let folder = try TemporaryFolder()
        let files = CertificateFiles(store: MachineStore(root: folder.url))
        try FileManager.default.createDirectory(at: folder.url.appending(path: "certs"), withIntermediateDirectories: true)
        let configuration = folder.url.appending(path: "ca.conf")
        try Data(
            """
            [req]
            distinguished_name=name
            x509_extensions=ca
            prompt=no
            [name]
            O=me
            [ca]
            keyUsage=critical,digitalSignature,keyEncipherment,keyAgreement,keyCertSign
            basicConstraints=critical,CA:TRUE
            subjectKeyIdentifier=none
            authorityKeyIdentifier=none
            """.utf8
        ).write(to: configuration)
        try await Command(
            "openssl",
            [
                "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "1000", "-config", configuration.path, "-keyout",
                files.paths.authorityKey.path, "-out", files.paths.authority.path,
            ]
        ).output()
        let former = try CertificateAuthority(
            KeyPair(
                certificate: String(contentsOf: files.paths.authority, encoding: .utf8),
                key: String(contentsOf: files.paths.authorityKey, encoding: .utf8)))
        try write(former, in: folder)
        #expect(try await !verify(folder, ["-x509_strict"]))
        #expect(CertificateFiles.lackKeyIdentifiers(in: folder.url))

        try await files.ensure { _ in }
        try files.copyClientFiles(to: folder.url)
        #expect(try await verify(folder, []), "the engine's old certificate must stay valid")
        try files.makeServerFiles(in: folder.url, machine: "n1", names: ["n1"])
        for file in ["server.pem", "cert.pem"] { #expect(try await verify(folder, ["-x509_strict"], file: file), "\(file)") }
        #expect(!CertificateFiles.lackKeyIdentifiers(in: folder.url))
    }

    @Test func `certificates of another CA are rejected`() async throws {
        let folder = try TemporaryFolder()
        try write(try CertificateAuthority.create(organization: "me"), in: folder)
        let stranger = try CertificateAuthority.create(organization: "me")
        try stranger.pair.certificate.write(to: folder.url.appending(path: "ca.pem"), atomically: true, encoding: .utf8)
        #expect(try await !verify(folder, []))
    }

    @Test func `keys have the same format as docker-machine's`() throws {
        let authority = try CertificateAuthority.create(organization: "me")
        #expect(authority.pair.key.hasPrefix("-----BEGIN RSA PRIVATE KEY-----\n"))
    }

    @Test func `certificates are created once, with private keys`() async throws {
        let folder = try TemporaryFolder()
        let files = CertificateFiles(store: MachineStore(root: folder.url))
        var lines: [String] = []
        try await files.ensure { lines.append($0) }
        #expect(lines.count == 2)
        let first = try Data(contentsOf: files.paths.authority)
        lines = []
        try await files.ensure { lines.append($0) }
        #expect(lines.isEmpty)
        #expect(try Data(contentsOf: files.paths.authority) == first)
        #expect(try folder.mode("certs/ca-key.pem") == 0o600)
        #expect(try folder.mode("certs/key.pem") == 0o600)
        #expect(try folder.mode("certs") == 0o700)
    }

    @Test func `an expired CA is replaced with its client certificate`() async throws {
        let folder = try TemporaryFolder()
        let files = CertificateFiles(store: MachineStore(root: folder.url))
        try await files.ensure { _ in }
        let long = Date().addingTimeInterval(-2000 * 86_400)
        let old = try CertificateAuthority.create(organization: "me", now: long)
        try Data(old.pair.certificate.utf8).write(to: files.paths.authority)
        var lines: [String] = []
        try await files.ensure { lines.append($0) }
        #expect(lines.count == 2)
        #expect(try CertificateFiles.expiry(of: files.paths.authority) > Date())
    }

    private func write(_ authority: CertificateAuthority, in folder: TemporaryFolder) throws {
        let server = try authority.makeServerPair(
            organization: "me.n1", names: ["192.168.99.100", "n1", "localhost", "127.0.0.1"])
        let client = try authority.makeClientPair(organization: "me.client")
        for (name, text) in [
            ("ca.pem", authority.pair.certificate), ("server.pem", server.certificate), ("cert.pem", client.certificate),
        ] { try text.write(to: folder.url.appending(path: name), atomically: true, encoding: .utf8) }
    }

    private func verify(_ folder: TemporaryFolder, _ words: [String], file: String = "server.pem") async throws -> Bool {
        let authority = folder.url.appending(path: "ca.pem").path
        return try await Command(
            "openssl", ["verify", "-CAfile", authority] + words + [folder.url.appending(path: file).path]
        ).run().succeeded
    }
}
