import Foundation
import LabFile
import Yams

/// Compose files as people have them, converted to what `docker stack deploy` accepts.
public struct Stack: Sendable {
    /// The name in the file, or that of its folder, as with `docker compose`.
    public let name: String
    /// Parts that a swarm cannot have.
    package private(set) var remarks: [String]
    /// Folders and files of this computer that services mount.
    package private(set) var mounts: [URL] = []
    /// The contents of configs and secrets, by the names of their files beside the stack file.
    package private(set) var attachments: [String: Data] = [:]
    private(set) var root: ComposeValue

    /// The machines' folder with the copies of ``mounts``. Each has the path there that the original has on this computer.
    package static let mountFolder = "/srv/lab"
    /// In bytes. No swarm accepts a larger config or secret.
    private static let maxAttachmentSize = 1 << 20

    /// - Parameters:
    ///   - files: at least one. Later ones override earlier ones.
    ///   - environment: the variables of the shell.
    /// - Throws: ``LabError`` if a file is missing or invalid.
    public init(_ files: [URL], environment: [String: String]) throws {
        let project = try ComposeProject(files, environment: environment)
        let words = project.name.prefix(40).split { $0 == "_" || $0 == "-" }
        name = words.isEmpty ? "stack" : words.joined(separator: "-")
        remarks = project.remarks.sorted()
        // Without a version, the newest schema counts.
        root = .mapping(project.root.dictionary.filter { !["name", "version", "models"].contains($0.key) && $0.value != .null })
        guard !services.isEmpty else {
            throw LabError((["\(files[0].path) has no service to run"] + remarks).joined(separator: "\n"))
        }
        letPreparationsEnd()
        for (name, service) in services { try convert(service, name, of: project.name) }
        for key in ["attachable", "external", "internal"] { root.update("*.*.\(key)", \.asLiteral) }
        convertNetworks()
        for kind in ["configs", "secrets"] { try attach(kind) }
    }

    /// The stack file.
    package func text() throws -> String { try Yams.serialize(node: root.node) }

    /// The images of all services.
    package var images: [String] { Set(services.compactMap { $0.value["image"]?.string }).sorted() }

    /// The names of networks that exist outside of the stack.
    package var externalNetworks: [String] {
        (root["networks"]?.entries ?? []).compactMap { key, network in
            guard let external = network["external"], !external.isFalse else { return nil }
            return (network["name"] ?? external["name"])?.string ?? key
        }
    }

    private var services: [(key: String, value: ComposeValue)] { root["services"]?.entries ?? [] }

    /// Keeps the swarm from repeating services for whose end others wait, such as the migration of a database.
    private mutating func letPreparationsEnd() {
        for (name, dependency) in services.flatMap({ $0.value["depends_on"]?.entries ?? [] }) {
            guard dependency["condition"]?.string == "service_completed_successfully", let service = root["services", name],
                service["deploy", "restart_policy"] == nil
            else { continue }
            root["services", name, "deploy", "restart_policy", "condition"] = .text("on-failure")
        }
    }

    private mutating func convert(_ service: ComposeValue, _ name: String, of project: String) throws {
        var service = service
        if service["image"]?.string ?? "" == "" {
            guard service["build"] != nil else {
                throw LabError("service \"\(name)\" has neither \"image\" nor \"build\": add one")
            }
            service["image"] = .text("\(project)-\(name)")
        }
        let converted = StackService(service)
        root["services", name] = converted.value
        remarks += converted.remarks.map { "\(name): \($0)" }
        mounts += converted.mounts
    }

    private mutating func convertNetworks() {
        // Services can only use networks of the whole swarm.
        root.update("networks.*.driver") { $0.string == "bridge" ? .text("overlay") : $0 }
        let ignored = [
            "enable_ipv4", "enable_ipv6", "ipam.options", "ipam.config.*.aux_addresses", "ipam.config.*.gateway",
            "ipam.config.*.ip_range",
        ]
        for pattern in ignored where root.remove("networks.*.\(pattern)") {
            remarks.append("networks: a swarm ignores \"\(pattern.replacing(".*", with: ""))\"")
        }
    }

    /// Puts the configs or secrets that services use into files, which are the only source that stacks know.
    private mutating func attach(_ kind: String) throws {
        let used = Set(services.flatMap { $0.value[kind]?.items ?? [] }.compactMap { ($0["source"] ?? $0).string })
        root.update(kind) { .mapping($0.dictionary.filter { used.contains($0.key) }) }
        for (name, source) in root[kind]?.entries ?? [] {
            guard let content = try Self.content(of: source, "\(kind.dropLast()) \"\(name)\"") else { continue }
            let file = "\(kind)-\(attachments.count)"
            attachments[file] = content
            root[kind, name] = .mapping(source.dictionary.filter { !["content", "environment"].contains($0.key) })
            root[kind, name, "file"] = .text(file)
        }
    }

    /// - Returns: nil if the swarm has the content.
    private static func content(of source: ComposeValue, _ subject: String) throws -> Data? {
        guard source["external"]?.isFalse ?? true else { return nil }
        if let text = source["content"]?.string { return Data(text.utf8) }
        if let variable = source["environment"]?.string {
            throw LabError("\(subject) needs the variable \(variable): set it in your shell or in .env")
        }
        guard let path = source["file"]?.string else { return nil }
        guard URL(filePath: path).isFile, let file = FileHandle(forReadingAtPath: path) else {
            throw LabError("\(subject) needs the file \(path), which is missing or not readable")
        }
        defer { try? file.close() }
        let content = try file.read(upToCount: maxAttachmentSize + 1) ?? Data()
        guard content.count <= maxAttachmentSize else {
            throw LabError("\(subject) has more than 1 MiB, which is too much for a swarm: mount \(path) instead")
        }
        return content
    }
}
