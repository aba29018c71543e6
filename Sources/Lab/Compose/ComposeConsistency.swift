import LabFile

/// Checks that the parts of a project fit together, as Compose does.
struct ComposeConsistency {
    let root: ComposeValue
    /// The services that are left out, because their profiles are off.
    let disabled: Set<String>

    /// - Throws: ``LabError`` with the first mistake.
    func check() throws(LabError) {
        var dependencies: [String: Set<String>] = [:]
        for (name, service) in root["services"]?.entries ?? [] {
            let needed = Self.dependencies(of: service).filter {
                !disabled.contains($0) || service["depends_on", $0, "required"]?.isFalse != true
            }
            if let problem = problem(withDependencies: needed) ?? problem(withObjectsOf: service) ?? Self.problem(in: service) {
                throw LabError("service \"\(name)\" \(problem)")
            }
            dependencies[name] = Set(needed)
        }
        // Topological sort: the services that remain are in a cycle, or depend on one.
        while case let free = Set(dependencies.filter(\.value.isEmpty).keys), !free.isEmpty {
            dependencies = dependencies.filter { !free.contains($0.key) }.mapValues { $0.subtracting(free) }
        }
        guard !dependencies.isEmpty else { return }
        throw LabError(
            "the dependencies of \(dependencies.keys.sorted().joined(separator: ", ")) form a circle: check \"depends_on\"")
    }

    private static func dependencies(of service: ComposeValue) -> [String] {
        let linked = ["links", "volumes_from"].flatMap { service[$0]?.items ?? [] }.compactMap(\.string)
        let shared = ["network_mode", "ipc", "pid"].compactMap { service[$0]?.string }.filter { $0.hasPrefix("service:") }
        let names = (linked + shared).filter { !$0.hasPrefix("container:") }.map {
            $0.trimmingPrefix("service:").prefix { $0 != ":" }
        }
        return (service["depends_on"]?.entries ?? []).map(\.key) + names.map(String.init)
    }

    private func problem(withDependencies names: [String]) -> String? {
        guard let missing = names.first(where: { root["services", $0] == nil }) else { return nil }
        return disabled.contains(missing)
            ? "depends on \"\(missing)\", whose profile is off: add it to COMPOSE_PROFILES"
            : "depends on \(undefined(missing, in: "services"))"
    }

    private func problem(withObjectsOf service: ComposeValue) -> String? {
        let volumes = (service["volumes"]?.items ?? []).filter { $0["type"]?.string == "volume" }
        let used = [
            ("networks", (service["networks"]?.entries ?? []).map(\.key).filter { $0 != "default" }),
            ("volumes", volumes.compactMap { $0["source"]?.string }.filter { !$0.isEmpty }),
            ("configs", (service["configs"]?.items ?? []).compactMap { ($0["source"] ?? $0).string }),
            ("secrets", (service["secrets"]?.items ?? []).compactMap { ($0["source"] ?? $0).string }),
        ]
        for (kind, names) in used {
            if let missing = names.first(where: { root[kind, $0] == nil }) { return "uses \(undefined(missing, in: kind))" }
        }
        return nil
    }

    private func undefined(_ name: String, in kind: String) -> String {
        let meant = Spelling.closest(to: name, among: Array((root[kind] ?? .null).dictionary.keys))
        return "\"\(name)\", which is not among the \"\(kind)\" of the file" + (meant.map { "; did you mean \"\($0)\"?" } ?? "")
    }

    private static func problem(in service: ComposeValue) -> String? {
        if service["network_mode"] != nil, service["networks"] != nil {
            return "has both \"network_mode\" and \"networks\": remove one"
        }
        for (key, place) in StackService.resources.sorted(by: { $0.key < $1.key }) {
            guard let short = service[key]?.string, let long = service[path: ["deploy"] + place]?.string else { continue }
            if StackService.amount(short) != StackService.amount(long) {
                return "has different values in \"\(key)\" and \"deploy.\(place.joined(separator: "."))\": remove one"
            }
        }
        if service["container_name"] != nil, let count = (service["scale"] ?? service["deploy", "replicas"])?.string,
            Int(count) ?? 1 > 1
        {
            return "has a \"container_name\", which \(count) replicas cannot share: remove it"
        }
        if case .list(let words) = service["healthcheck", "test"], let first = words.first?.string,
            !["CMD", "CMD-SHELL", "NONE"].contains(first)
        {
            return "has a health check that does not begin with CMD, CMD-SHELL or NONE"
        }
        if let host = service["extra_hosts"]?.items.compactMap(\.string).first(where: { !$0.contains(":") }) {
            return "has \"\(host)\" without an address in \"extra_hosts\""
        }
        for key in ["command", "entrypoint"] {
            guard case .text(let line) = service[key],
                line.replacing(#/(?s)\\.|'[^']*'|"(?:\\.|[^"\\])*"/#, with: "").contains(#/['"]/#)
            else { continue }
            return "has a quote without its end in \"\(key)\""
        }
        return nil
    }
}
