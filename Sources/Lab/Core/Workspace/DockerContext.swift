import Crypto
import DockerAPI
import Foundation
import LabFile

/// The lab in the list of `docker context ls`. With `docker --context lab-NAME`, the client reaches a manager at its current address.
///
/// Writes the files of the client's own store, because the client may be missing: `contexts/meta/ID/meta.json` and `contexts/tls/ID`.
struct DockerContext: Sendable {
    let name: String
    /// The folder with the client's settings.
    private let settings: URL
    /// The lab's state file, which marks the context as its own.
    private let owner: String

    /// - Returns: nil if the fleet has no client.
    init?(_ lab: String, _ fleet: any Fleet, _ store: LabStore) {
        guard let settings = fleet.host.dockerConfiguration else { return nil }
        self.settings = settings
        name = "lab-\(lab)" + (store.instance.map { ".\($0)" } ?? "")
        owner = store.file(lab).path
    }

    /// Creates the context or corrects it. A user's context with the same name stays.
    ///
    /// - Parameter lab: receives a note if the context cannot be written.
    static func update(for lab: Workspace) async {
        guard let context = DockerContext(lab.name, lab.fleet, lab.store), let manager = await manager(of: lab) else { return }
        do {
            try context.write(await lab.fleet.engines.environment(of: manager))
        } catch {
            guard !Task.isCancelled else { return }
            lab.events(
                .note("No Docker context \"\(context.name)\": \((error as? LabError)?.description ?? error.localizedDescription)")
            )
        }
    }

    /// Removes the context if it belongs to the lab.
    func remove() throws {
        guard exists, isOwn else { return }
        try leave()
        // Without this file, the client ignores the rest.
        try FileManager.default.removeItem(at: metadata)
        for folder in [metadata.deletingLastPathComponent(), certificates.deletingLastPathComponent()]
        where FileManager.default.fileExists(atPath: folder.path) {
            try FileManager.default.removeItem(at: folder)
        }
    }

    /// The first machine that is a manager now. Before a step has formed the swarm, the first machine that runs and has Docker.
    ///
    /// Unlike ``ManagerSearch``, it keeps to the order of the lab file and needs no quorum, so that the context stays with one machine.
    static func manager(of lab: Workspace) async -> String? {
        let running = ((try? await lab.machines()) ?? []).filter { $0.state == .running && $0.system?.hasEngine != false }.map(
            \.name)
        let managers = Set(lab.topology.managers.map(\.name))
        for name in running.filter(managers.contains) + running.filter({ !managers.contains($0) }) {
            let fleet = lab.fleet
            let state = try? await withTimeout(.seconds(5)) { try await fleet.engines.swarm(of: name).availability() }
            if state == "active/manager" { return name }
        }
        return running.first
    }

    // MARK: Files

    private struct Content: Codable {
        struct Metadata: Codable {
            var description: String?
            /// The client keeps additional keys.
            var owner: String?

            enum CodingKeys: String, CodingKey {
                case description = "Description"
                case owner = "Swarmlab"
            }
        }
        struct Endpoint: Codable {
            var host: String
            var skipsVerification = false

            enum CodingKeys: String, CodingKey {
                case host = "Host"
                case skipsVerification = "SkipTLSVerify"
            }
        }
        var name: String
        var metadata: Metadata
        var endpoints: [String: Endpoint]

        enum CodingKeys: String, CodingKey {
            case name = "Name"
            case metadata = "Metadata"
            case endpoints = "Endpoints"
        }
    }

    private var id: String { SHA256.hash(data: Data(name.utf8)).hexadecimal }
    private var metadata: URL { settings.appending(path: "contexts/meta/\(id)/meta.json") }
    private var certificates: URL { settings.appending(path: "contexts/tls/\(id)/docker") }

    private var exists: Bool { FileManager.default.fileExists(atPath: metadata.path) }

    /// False for a context of the user, or of a lab with the same name that is up in another store.
    private var isOwn: Bool {
        guard let data = try? Data(contentsOf: metadata), let content = try? JSONDecoder().decode(Content.self, from: data),
            let mark = content.metadata.owner
        else { return false }
        return mark == owner || !FileManager.default.fileExists(atPath: mark)
    }

    /// - Parameter environment: the variables that point the client at the manager.
    private func write(_ environment: [String: String]) throws {
        guard !exists || isOwn else { throw LabError("Docker has another context with this name, which stays as it is") }
        guard let host = environment["DOCKER_HOST"], let source = environment["DOCKER_CERT_PATH"] else { return }
        let files = FileManager.default
        try files.createDirectory(at: certificates, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        for name in ["ca.pem", "cert.pem", "key.pem"] {
            let file = certificates.appending(path: name)
            try replace(file, with: Data(contentsOf: URL(filePath: source).appending(path: name)))
            try files.setAttributes([.posixPermissions: 0o600], ofItemAtPath: file.path)
        }
        try files.createDirectory(at: metadata.deletingLastPathComponent(), withIntermediateDirectories: true)
        let content = Content(
            name: name, metadata: .init(description: "Swarmlab", owner: owner), endpoints: ["docker": .init(host: host)])
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        try replace(metadata, with: encoder.encode(content))
    }

    private func replace(_ file: URL, with data: Data) throws {
        if (try? Data(contentsOf: file)) != data { try data.write(to: file, options: .atomic) }
    }

    /// Returns the client to its default context if it uses this one, because all its commands would fail otherwise. Changes nothing else
    /// in its settings.
    private func leave() throws {
        let file = settings.appending(path: "config.json").resolvingSymlinksInPath()
        guard let text = try? String(contentsOf: file, encoding: .utf8) else { return }
        let pattern = try Regex(#"("currentContext"\s*:\s*)"\#(NSRegularExpression.escapedPattern(for: name))""#)
        guard let match = text.firstMatch(of: pattern), let key = match.output[1].substring else { return }
        let permissions = try FileManager.default.attributesOfItem(atPath: file.path)[.posixPermissions]
        try Data(text.replacingCharacters(in: match.range, with: key + "\"\"").utf8).write(to: file, options: .atomic)
        if let permissions { try FileManager.default.setAttributes([.posixPermissions: permissions], ofItemAtPath: file.path) }
    }
}

extension Workspace {
    /// Returns the ``environment`` for tests, in which Docker's client reaches the first manager.
    public func testEnvironment() async throws -> LabEnvironment {
        try await NetworkClosure(self).isolate()
        guard let manager = await DockerContext.manager(of: self) else { return environment }
        return environment.adding(try await fleet.engines.environment(of: manager))
    }
}
