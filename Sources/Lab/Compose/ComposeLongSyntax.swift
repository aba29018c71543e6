import Foundation

/// Chooses one of the ways in which Compose files can say the same, and makes paths absolute, so that files can be merged.
struct ComposeLongSyntax {
    /// The key that marks a mount whose source comes with the Compose file. It has the path before links are resolved.
    static let localSource = "x-local"

    /// The folder to which paths are relative.
    let folder: URL
    /// The value of `PWD`.
    let workingFolder: String?

    func callAsFunction(_ root: ComposeValue) -> ComposeValue {
        var root = root
        root.update("services.*", service)
        for kind in ["networks", "volumes", "configs", "secrets"] { root.update("\(kind).*.labels", Self.assignments) }
        for kind in ["configs", "secrets"] { root.update("\(kind).*.file", absolute) }
        root.update("volumes.*.driver_opts") { options in
            guard options["o"]?.string?.split(separator: ",").contains("bind") == true else { return options }
            return marking("device", of: options)
        }
        return root
    }

    private func service(_ service: ComposeValue) -> ComposeValue {
        var service = service
        for key in ["environment", "labels", "deploy.labels", "sysctls", "depends_on", "networks"] {
            service.update(key, Self.assignments)
        }
        for key in ["dns", "dns_search", "env_file", "label_file"] { service.update(key) { .list($0.items) } }
        for key in ["env_file", "label_file"] {
            service.update("\(key).*") { $0.string == nil ? $0 : .mapping(["path": $0]) }
            service.update("\(key).*.path", absolute)
        }
        service.update("extends") { $0.string == nil ? $0 : .mapping(["service": $0]) }
        service.update("extends.file", absolute)
        service.update("extra_hosts", Self.hosts)
        service.update("build", build)
        service.update("volumes.*", Self.mount)
        service.update("volumes.*") { $0["type"]?.string == "bind" ? marking("source", of: $0) : $0 }
        return service
    }

    private func build(_ value: ComposeValue) -> ComposeValue {
        var build = value.string == nil ? value : .mapping(["context": value])
        guard case .mapping = build else { return value }
        for key in ["args", "labels", "additional_contexts"] { build.update(key, Self.assignments) }
        build.update("extra_hosts", Self.hosts)
        for pattern in ["context", "additional_contexts.*"] {
            // A URL, or a name such as `service:base`, is no path.
            build.update(pattern) { $0.string?.contains(#/^(git@|[a-z-]+:)/#) == true ? $0 : absolute($0) }
        }
        return build
    }

    private func absolute(_ path: ComposeValue) -> ComposeValue { path.string.map { .text(folder.resolving($0).path) } ?? path }

    /// Converts `[A=1, B]` and `{A: 1, B: null}` to `{A: "1", B: null}`.
    private static func assignments(_ value: ComposeValue) -> ComposeValue {
        if case .mapping(let values) = value { return .mapping(values.mapValues(\.asText)) }
        guard case .list(let items) = value else { return value }
        var values: [String: ComposeValue] = [:]
        for item in items {
            guard let parts = item.string?.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false) else {
                return value
            }
            values[String(parts[0])] = parts.count == 2 ? .text(String(parts[1])) : .null
        }
        return .mapping(values)
    }

    /// Returns a list of `NAME:ADDRESS`.
    private static func hosts(_ value: ComposeValue) -> ComposeValue {
        let mapped = value.entries.flatMap { name, addresses in addresses.items.compactMap(\.string).map { "\(name):\($0)" } }
        return .list((mapped + value.items.compactMap(\.string)).map { .text($0.replacing("=", with: ":")) })
    }

    /// Converts `[SOURCE:]TARGET[:OPTIONS]`. Leaves anything else for Docker to explain.
    private static func mount(_ value: ComposeValue) -> ComposeValue {
        guard let parts = value.string?.components(separatedBy: ":"), parts.count <= 3, !parts.contains("") else { return value }
        guard parts.count > 1 else { return .mapping(["type": .text("volume"), "target": value]) }
        let isPath = [".", "/", "~"].contains(parts[0].prefix(1))
        var mount = ComposeValue.mapping([
            "type": .text(isPath ? "bind" : "volume"), "source": .text(parts[0]), "target": .text(parts[1]),
        ])
        for option in parts.dropFirst(2).flatMap({ $0.components(separatedBy: ",") }) {
            switch option {
            case "ro": mount["read_only"] = .literal("true")
            case "nocopy": mount["volume", "nocopy"] = .literal("true")
            case "private", "rprivate", "shared", "rshared", "slave", "rslave": mount["bind", "propagation"] = .text(option)
            default: break
            }
        }
        return mount
    }

    /// Marks a path that comes with the project. Leaves those alone that belong to the machine, as `/var/run/docker.sock` does.
    private func marking(_ key: String, of mount: ComposeValue) -> ComposeValue {
        guard let source = mount[key]?.string, !source.isEmpty else { return mount }
        let path = folder.resolving(source)
        let isNear = [folder.path, workingFolder ?? "/"].contains { base in
            base != "/" && [source, path.path].contains { ($0 + "/").hasPrefix(base + "/") }
        }
        guard isNear || !source.hasPrefix("/") else { return mount }
        var mount = mount
        // A copy of a link would lead nowhere.
        mount[key] = .text(path.resolvingSymlinksInPath().path)
        mount[Self.localSource] = .text(path.path)
        return mount
    }
}
