/// Combines files, or a service and the one that it extends. See "Merge" in the Compose Specification.
enum ComposeMerge {
    /// - Parameters:
    ///   - base: in ``ComposeLongSyntax``, as is `other`.
    ///   - resets: the keys of `base` that do not count.
    static func merge(_ base: ComposeValue, _ other: ComposeValue, resets: [[String]] = []) -> ComposeValue {
        merge(resets.reduce(into: base) { $0[path: $1[...]] = nil }, other, key: "")
    }

    private static func merge(_ base: ComposeValue, _ other: ComposeValue, key: String) -> ComposeValue {
        switch (base, other) {
        case (_, .null): return base
        case (.mapping(var values), .mapping(let others)):
            // The options of one driver mean nothing to another.
            if key == "logging", let old = base["driver"], let new = other["driver"], old != new { return other }
            for (name, value) in others {
                // A variable without a value comes from the shell.
                values[name] = key == "environment" && value == .null ? value : merge(values[name] ?? .null, value, key: name)
            }
            return .mapping(values)
        case (.list(let items), .list(let others)) where !["command", "entrypoint", "test"].contains(key):
            let replaced = others.map { identity(of: $0, in: key) }
            return .list(items.filter { !replaced.contains(identity(of: $0, in: key)) } + others)
        default: return other
        }
    }

    /// Returns the part that two entries of a list cannot share.
    private static func identity(of item: ComposeValue, in list: String) -> ComposeValue {
        switch list {
        case "volumes", "configs", "secrets": return item["target"] ?? item["source"] ?? item
        case "ports":
            let parts = item.string?.split(separator: "/") ?? []
            let published = item["published"]?.string ?? parts.first?.split(separator: ":").dropLast().last.map(String.init)
            let transport = item["protocol"]?.string ?? parts.dropFirst().first.map(String.init) ?? "tcp"
            return published.map { .text("\($0):\(transport)") } ?? item
        default: return item
        }
    }
}
