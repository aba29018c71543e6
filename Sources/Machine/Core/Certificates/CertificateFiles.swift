import Basics
import Foundation
import MachineHost
import MachineModel
import MachineRegistry
import X509

/// The certificates in the store: a CA and a client certificate for all machines, and a server certificate for each machine.
public struct CertificateFiles: Sendable {
    /// Paths of the shared files. Global options can override each of them.
    public struct Paths: Sendable {
        public var authority: URL
        public var authorityKey: URL
        public var client: URL
        public var clientKey: URL

        public init(folder: URL) {
            authority = folder.appending(path: "ca.pem")
            authorityKey = folder.appending(path: "ca-key.pem")
            client = folder.appending(path: "cert.pem")
            clientKey = folder.appending(path: "key.pem")
        }
    }

    public let paths: Paths
    private let store: MachineStore
    private let lock: URL

    public init(store: MachineStore, paths: Paths? = nil) {
        self.paths = paths ?? Paths(folder: store.certificates)
        self.store = store
        self.lock = store.root.appending(path: ".certs.lock")
    }

    /// The organisation in certificates.
    static var user: String {
        ProcessInfo.processInfo.environment["USER"].flatMap { $0.isEmpty ? nil : $0 } ?? "unknown"
    }

    /// Creates the CA and the client certificate if they are missing or expired, and copies new ones to all machines. Certificates of
    /// the store without key identifiers are replaced, too; the CA keeps its key then.
    func ensure(log: (String) -> Void) async throws {
        let held = try await FileLock.acquire(lock)
        defer { withExtendedLifetime(held) {} }
        try checkOwnership()
        let isNewAuthority =
            try !isValid(paths.authority) || !FileManager.default.fileExists(atPath: paths.authorityKey.path)
        if isNewAuthority {
            log("Creating CA: \(paths.authority.path)")
            // Each test and each student has an instance, and waits for its keys.
            let authority = try CertificateAuthority.create(
                organization: Self.user, algorithm: store.instanceName == nil ? .rsa : .ecdsa)
            try write(authority.pair, paths.authority, paths.authorityKey)
            // Engines refuse client certificates of another CA.
            try? FileManager.default.removeItem(at: paths.client)
        } else if isOwn(paths.authority), let authority = try loadAuthority().addingKeyIdentifier() {
            log("Adding the key identifier to the CA certificate: \(paths.authority.path)")
            try Data(authority.pair.certificate.utf8).writePrivately(to: paths.authority)
        }
        if try !isValid(paths.client) || !FileManager.default.fileExists(atPath: paths.clientKey.path)
            || (isOwn(paths.client) && !Self.load(paths.client).hasKeyIdentifier)
        {
            log("Creating client certificate: \(paths.client.path)")
            let authority = try loadAuthority()
            let pair = try authority.makeClientPair(organization: Self.user + ".<bootstrap>")
            // Update the copies first. If this process is killed in between, the old pair is still expired and the next one
            // starts again.
            let machines = replaceCopies(
                authority: authority.pair.certificate, client: pair, isNewAuthority: isNewAuthority, log: log)
            try write(pair, paths.client, paths.clientKey)
            if isNewAuthority, !machines.isEmpty {
                log(
                    "The CA is new. Run \"\(Program.name) regenerate-certs\" for the machines that have certificates of the old one: "
                        + machines.sorted().joined(separator: ", "))
            }
        }
    }

    /// Throws if a new CA would replace the user's own files, which only have the usual names.
    private func checkOwnership() throws {
        guard paths.authority.modificationDate == nil || paths.authorityKey.modificationDate == nil,
            let firstUse = lock.modificationDate
        else { return }
        for file in [paths.authority, paths.authorityKey, paths.client, paths.clientKey] where isOwn(file) {
            guard let written = file.modificationDate, written < firstUse else { continue }
            throw MachineError.failed(
                "cannot create a CA, because it would replace \(file.path), which Swarmlab did not create: "
                    + "move that file, or choose another store with --storage-path")
        }
    }

    /// Copies the client's files into a machine's folder, to which `DOCKER_CERT_PATH` points.
    func copyClientFiles(to folder: URL) throws {
        for (source, name) in [(paths.authority, "ca.pem"), (paths.client, "cert.pem"), (paths.clientKey, "key.pem")] {
            try Data(contentsOf: source).writePrivately(to: folder.appending(path: name))
        }
    }

    /// Copies a new client certificate to every machine that has a copy of the old one.
    ///
    /// Logs machines that cannot be updated, and continues with the others.
    /// - Returns: the names of the updated machines.
    private func replaceCopies(
        authority: String, client: KeyPair, isNewAuthority: Bool, log: (String) -> Void
    ) -> [String] {
        store.names().filter { name in
            let folder = store.folder(of: name)
            guard FileManager.default.fileExists(atPath: folder.appending(path: "cert.pem").path), isOurs(name),
                // Engines of machines that cannot be provisioned will never know a new CA.
                !isNewAuthority || (try? store.load(name))?.isForeign != true
            else { return false }
            do {
                for (text, file) in [(authority, "ca.pem"), (client.key, "key.pem"), (client.certificate, "cert.pem")] {
                    try Data(text.utf8).writePrivately(to: folder.appending(path: file))
                }
                log("(\(name)) Copying certs to the local machine directory...")
                return true
            } catch {
                log("(\(name)) The new client certificate could not be copied: \(error)")
                return false
            }
        }
    }

    /// Returns true if the machine uses the store's client certificate, and not one that was set with `--tls-client-cert`.
    private func isOurs(_ name: String) -> Bool {
        guard let path = try? store.load(name).options.auth.clientCertificatePath, !path.isEmpty else { return true }
        let other = URL(fileURLWithPath: path).standardizedFileURL
        // The path is outdated if the store was moved.
        return other == paths.client.standardizedFileURL || !FileManager.default.fileExists(atPath: other.path)
    }

    /// Issues a server certificate and writes it into a machine's folder.
    ///
    /// - Parameter isClient: true if the machine also controls the engines of other machines.
    func makeServerFiles(in folder: URL, machine: String, names: [String], isClient: Bool = false, algorithm: KeyAlgorithm = .rsa)
        throws
    {
        let pair = try loadAuthority().makeServerPair(
            organization: "\(Self.user).\(machine)", names: names, isClient: isClient, algorithm: algorithm)
        try write(pair, folder.appending(path: "server.pem"), folder.appending(path: "server-key.pem"))
    }

    /// Issues a certificate for a web page of this computer.
    ///
    /// - Parameter names: names and addresses of this computer.
    /// - Returns: PEM files in the folder.
    public func makePageFiles(in folder: URL, names: [String]) async throws -> (certificate: URL, key: URL) {
        try await ensure { _ in }
        try makeServerFiles(in: folder, machine: "page", names: names)
        return (folder.appending(path: "server.pem"), folder.appending(path: "server-key.pem"))
    }

    /// The expiry date of a certificate in a PEM file.
    public static func expiry(of url: URL) throws -> Date { try load(url).notValidAfter }

    /// Returns the DNS names of the first certificate in a text.
    public static func hostNames(inPEM text: String) -> [String] {
        guard let first = text.firstMatch(of: #/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/#),
            let names = try? Certificate(pemEncoded: String(first.0)).extensions.subjectAlternativeNames
        else { return [] }
        return names.compactMap { if case .dnsName(let name) = $0 { name } else { nil } }
    }

    private static func load(_ url: URL) throws -> Certificate {
        try Certificate(pemEncoded: String(contentsOf: url, encoding: .utf8))
    }

    /// Returns true if a machine's server certificate or CA certificate lacks the key identifier that some clients require.
    static func lackKeyIdentifiers(in folder: URL) -> Bool {
        guard let server = try? load(folder.appending(path: "server.pem")) else { return false }
        return !server.hasKeyIdentifier || (try? load(folder.appending(path: "ca.pem")))?.hasKeyIdentifier == false
    }

    /// Returns true for a file of the store, and false for one that the user has chosen.
    private func isOwn(_ file: URL) -> Bool {
        file.deletingLastPathComponent().standardizedFileURL.path == store.certificates.standardizedFileURL.path
    }

    private func isValid(_ url: URL) throws -> Bool {
        guard FileManager.default.fileExists(atPath: url.path) else { return false }
        return try Self.expiry(of: url) > Date()
    }

    private func loadAuthority() throws -> CertificateAuthority {
        try CertificateAuthority(
            KeyPair(
                certificate: String(contentsOf: paths.authority, encoding: .utf8),
                key: String(contentsOf: paths.authorityKey, encoding: .utf8)))
    }

    private func write(_ pair: KeyPair, _ certificate: URL, _ key: URL) throws {
        try MachineStore.makeFolder(certificate.deletingLastPathComponent())
        try MachineStore.makeFolder(key.deletingLastPathComponent())
        // The key first: a certificate implies that its key is complete.
        try Data(pair.key.utf8).writePrivately(to: key)
        try Data(pair.certificate.utf8).writePrivately(to: certificate)
    }
}
