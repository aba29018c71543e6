import Foundation
import LabFile
import Yams

/// Compose files as people have them, converted to what `docker stack deploy` accepts.
public struct Stack: Sendable {
    /// The name in the file, or that of its folder, as with `docker compose`.
    public let name: String
    private var conversionRemarks: [String]
    /// Folders and files of this computer that services mount.
    package private(set) var mounts: [URL] = []
    /// The contents of configs and secrets, by the names of their files beside the stack file.
    package private(set) var attachments: [String: Data] = [:]
    package var original: Original
    /// The images that have yet to be built, by their names.
    package var builds: [String: ServiceBuild] = [:]
    /// True if the files describe a build.
    private(set) var hasBuilds = false
    /// The key `version`, which `docker stack deploy` wants to be the same in all files.
    package let version: String?
    /// The extension `x-swarmlab`.
    package let ownSettings: ComposeValue?
    private(set) var root: ComposeValue
    private let places: ServicePlaces
    private let projectSources: Set<URL>
    /// The variables of the shell and of `.env`.
    package let variables: [String: String]
    /// The paths on this computer of those ``attachments`` that are files.
    private var attachmentPaths: [String: String] = [:]

    /// The attachments that stand for external secrets and configs.
    private var suppliedFiles: Set<String> = []

    /// The major version of the `docker` client that deploys the stack.
    package var clientVersion = 26

    /// Keys of services that only newer clients know, with their first major versions.
    private static let newKeys = ["networks.*.driver_opts": 27, "volumes.*.volume.subpath": 28]

    /// Parts that a swarm cannot have, or that the client does not know.
    package var remarks: [String] {
        conversionRemarks
            + services.flatMap { name, service in
                var service = service
                return Self.newKeys.sorted { $0.key < $1.key }.filter { $0.value > clientVersion && service.remove($0.key) }
                    .map { "\(name): a swarm ignores \"\($0.key.replacing(".*", with: ""))\" before Docker \($0.value)" }
            }
    }

    /// True if a newer client would deploy more of the stack.
    package var dependsOnClient: Bool { remarks.count > conversionRemarks.count }

    /// The files as `docker stack deploy` would get them without a conversion.
    package struct Original: Sendable {
        let files: [URL]
        package let texts: [String]
        /// The variables of the shell to which they refer.
        package let variables: [String: String]
        /// The variables that only `.env` has, which that command does not read.
        let variablesOfFile: [String]
        /// The reasons for a refusal.
        package var obstacles: [String] = []
    }

    /// The machines' folder with the copies of ``mounts``. Each has the path there that the original has on this computer.
    package static let mountFolder = "/srv/lab"
    /// In bytes. No swarm accepts a larger config or secret.
    private static let maxAttachmentSize = 1 << 20

    /// - Parameters:
    ///   - files: at least one. Later ones override earlier ones.
    ///   - name: replaces the stack's own.
    ///   - environment: the variables of the shell.
    /// - Throws: ``LabError`` if a file is missing or invalid.
    public init(_ files: [URL], name: String? = nil, environment: [String: String]) throws {
        guard name.map({ $0.wholeMatch(of: #/[A-Za-z0-9][A-Za-z0-9_-]{0,39}/#) != nil }) ?? true else {
            throw LabError("\"\(name ?? "")\" is no name for a stack: use up to 40 letters, digits, hyphens and underscores")
        }
        let project = try ComposeProject(files, environment: environment)
        let words = project.name.prefix(40).split { $0 == "_" || $0 == "-" }
        self.name = name ?? (words.isEmpty ? "stack" : words.joined(separator: "-"))
        let texts = try files.map(ComposeFile.text)
        let used = Self.variables(in: texts)
        original = Original(
            files: files, texts: texts, variables: environment.filter { used.contains($0.key) },
            variablesOfFile: used.filter { environment[$0] == nil && project.variables[$0] != nil }.sorted())
        conversionRemarks = project.remarks.sorted()
        projectSources = project.sources
        variables = project.variables
        (version, places, ownSettings) = (project.root["version"]?.string, project.places, project.ownSettings)
        // Without a version, the newest schema counts.
        root = .mapping(project.root.dictionary.filter { !["name", "version", "models"].contains($0.key) && $0.value != .null })
        guard !services.isEmpty else {
            throw LabError((["\(files[0].path) has no service to run"] + conversionRemarks).joined(separator: "\n"))
        }
        letPreparationsEnd()
        root["services"] = .mapping(
            Dictionary(uniqueKeysWithValues: try services.map { ($0, try convert($1, $0, of: project.name)) }))
        for key in ["attachable", "external", "internal"] { root.update("*.*.\(key)", \.asLiteral) }
        convertNetworks()
        bindCopies()
        for kind in ["configs", "secrets"] { try attach(kind) }
        try SwarmRules(stack: self).check()
    }

    /// Returns the stack file.
    ///
    /// - Parameter forPeople: names the files of configs and secrets on this computer, instead of the ``attachments``.
    package func text(forPeople: Bool = false) throws -> String {
        var root = root
        for (key, version) in Self.newKeys where version > clientVersion { root.remove("services.*.\(key)") }
        for kind in forPeople ? ["configs", "secrets"] : [] {
            root.update("\(kind).*.file") { $0.string.flatMap { attachmentPaths[$0] }.map(ComposeValue.text) ?? $0 }
        }
        return try Yams.serialize(node: root.node)
    }

    /// - Parameter references: by the names of images.
    package mutating func replaceImages(with references: [String: String]) {
        root.update("services.*.image") { $0.string.flatMap { references[$0] }.map(ComposeValue.text) ?? $0 }
    }

    /// The stack with other names for its builds, so that they do not replace those of a later release.
    package var withBuildsApart: Stack {
        var stack = self
        let names = builds.keys.map { ($0, $0 + ($0.split(separator: "/").last?.contains(":") == true ? "-former" : ":former")) }
        stack.builds = Dictionary(uniqueKeysWithValues: names.compactMap { old, new in builds[old].map { (new, $0) } })
        stack.replaceImages(with: Dictionary(uniqueKeysWithValues: names))
        return stack
    }

    /// True if a config or secret has its content in the Compose file or in a variable.
    var hasInlineContent: Bool { attachments.keys.contains { attachmentPaths[$0] == nil && !suppliedFiles.contains($0) } }

    /// The files and folders of this computer that the stack is made of, except for its builds. An optional one may not exist.
    package var sources: [URL] {
        projectSources.union(mounts + attachmentPaths.values.map { URL(filePath: $0) }).sorted { $0.path < $1.path }
    }

    /// The images of all services.
    package var images: [String] { Set(services.compactMap { $0.value["image"]?.string }).sorted() }

    /// The names of networks that exist outside of the stack.
    package var externalNetworks: [String] {
        (root["networks"]?.entries ?? []).compactMap { key, network in
            guard let external = network["external"], !external.isFalse else { return nil }
            return (network["name"] ?? external["name"])?.string ?? key
        }
    }

    /// The secrets and configs that services use, and that exist outside of the stack.
    package var externalData: [ExternalData] {
        ExternalData.Kind.allCases.flatMap { kind in
            (root[kind.section]?.entries ?? []).compactMap { key, source in
                guard let external = source["external"], !external.isFalse else { return nil }
                return ExternalData(kind: kind, key: key, name: (source["name"] ?? external["name"])?.string ?? key)
            }
        }
    }

    /// Lets the stack bring an external secret or config itself.
    package mutating func supply(_ data: ExternalData, with content: Data) {
        let file = "\(data.kind.section)-\(attachments.count)"
        attachments[file] = content
        suppliedFiles.insert(file)
        root[data.kind.section, data.key] = .mapping(["name": .text(data.name), "file": .text(file)])
    }

    /// Returns the definition of a named volume.
    package func volume(_ name: String) -> ComposeValue? { root["volumes", name] }

    /// Returns the names of the variables that texts refer to.
    static func variables(in texts: [String]) -> Set<String> {
        Set(texts.flatMap { $0.matches(of: #/\$\{?([A-Za-z_][A-Za-z0-9_]*)/#).map { String($0.1) } })
    }

    /// The converted services, in the order of their names.
    package var services: [(key: String, value: ComposeValue)] { root["services"]?.entries ?? [] }

    /// Returns the line of a service's key, such as `deploy.replicas`. For a missing key, it is that of the nearest one around it.
    package func place(of key: String, in service: String) -> ComposePlace? {
        let keys = key.components(separatedBy: ".")
        return (0...keys.count).reversed().lazy.map { keys.prefix($0) }
            .filter { root[path: ["services", service] + $0] != nil }.compactMap { places[service]?[Array($0)] }.first
    }

    /// Adds settings as a further file does, but no services.
    package mutating func apply(_ override: StackOverride) {
        var added = override.root
        added.update("services") { .mapping($0.dictionary.filter { root["services", $0.key] != nil }) }
        root = ComposeMerge.merge(root, added, resets: override.resets)
    }

    /// Keeps the swarm from repeating services for whose end others wait, such as the migration of a database.
    private mutating func letPreparationsEnd() {
        for (name, dependency) in services.flatMap({ $0.value["depends_on"]?.entries ?? [] }) {
            guard dependency["condition"]?.string == "service_completed_successfully", let service = root["services", name],
                service["deploy", "restart_policy"] == nil
            else { continue }
            root["services", name, "deploy", "restart_policy", "condition"] = .text("on-failure")
        }
    }

    private mutating func convert(_ service: ComposeValue, _ name: String, of project: String) throws -> ComposeValue {
        var service = service
        if service["provider"] != nil || (service["volumes"]?.items ?? []).contains(where: { $0["type"]?.string == "image" }) {
            throw LabError(
                "service \"\(name)\" has a \"provider\" or mounts an image, which a swarm cannot do: leave it out with a profile")
        }
        if service["image"]?.string ?? "" == "" {
            guard service["build"] != nil else {
                throw LabError("service \"\(name)\" has neither \"image\" nor \"build\": add one")
            }
            service["image"] = .text("\(project)-\(name)")
            original.obstacles.append("\(name) has no \"image\"")
        }
        if let build = service["build"], let image = service["image"]?.string {
            builds[image] = try ServiceBuild(build, of: name, variables: variables, secrets: root["secrets"])
            hasBuilds = true
        }
        let converted = StackService(service)
        if converted.repeatsPort { original.obstacles.append("\(name) publishes a port twice") }
        conversionRemarks += converted.remarks.map { "\(name): \($0)" }
        mounts += converted.mounts
        return converted.value
    }

    /// Lets volumes that stand for a folder of the project use each machine's copy.
    private mutating func bindCopies() {
        for (name, volume) in root["volumes"]?.entries ?? [] {
            guard volume["driver_opts", ComposeLongSyntax.localSource] != nil, let path = volume["driver_opts", "device"]?.string
            else { continue }
            mounts.append(URL(filePath: path))
            root["volumes", name, "driver_opts", ComposeLongSyntax.localSource] = nil
            root["volumes", name, "driver_opts", "device"] = .text(Self.mountFolder + path)
        }
    }

    private mutating func convertNetworks() {
        for (name, network) in root["networks"]?.entries ?? [] {
            // Services can only use networks of the whole swarm.
            if network["driver"]?.string == "bridge" { root["networks", name, "driver"] = .text("overlay") }
            let pools = network["ipam", "config"]?.items ?? []
            let kept = pools.filter { $0["subnet"]?.string?.contains(":") == false }.prefix(1)
            guard kept.count < pools.count else { continue }
            root["networks", name, "ipam", "config"] = .list(Array(kept))
            conversionRemarks.append("network \(name): only one IPv4 subnet is used")
        }
        let ignored = [
            "enable_ipv4", "enable_ipv6", "ipam.options", "ipam.config.*.aux_addresses", "ipam.config.*.gateway",
            "ipam.config.*.ip_range",
        ]
        for pattern in ignored where root.remove("networks.*.\(pattern)") {
            conversionRemarks.append("networks: a swarm ignores \"\(pattern.replacing(".*", with: ""))\"")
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
            attachmentPaths[file] = source["file"]?.string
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
        return try content(ofFile: path, for: subject)
    }

    /// Reads the file of a secret or config.
    package static func content(ofFile path: String, for subject: String) throws -> Data {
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
