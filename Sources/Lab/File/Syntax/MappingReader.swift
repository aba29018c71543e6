import Yams

/// Reads a mapping key by key. Reports unknown keys and suggests the closest known key.
struct MappingReader {
    let node: Node
    let findings: Findings
    /// A description of the mapping for messages, such as `step "init"`.
    let what: String
    private var entries: [String: (key: Node, value: Node)] = [:]

    /// - Returns: nil, with a diagnostic, if `node` is not a mapping.
    init?(_ node: Node, what: String, keys: [String], findings: Findings, extensions: Bool = false) {
        guard case .mapping(let mapping) = node else {
            findings.error(
                node, "\(what) must be a mapping of keys (\(keys.prefix(4).joined(separator: ", "))…), not \(node.kind)")
            return nil
        }
        self.node = node
        self.what = what
        self.findings = findings
        for (key, value) in mapping {
            guard let name = key.scalar?.string else {
                findings.error(key, "a key must be a word, not \(key.kind)")
                continue
            }
            if extensions, name.hasPrefix("x-") { continue }
            guard keys.contains(name) else {
                let hint =
                    VagrantKeys.hint(for: name, among: keys)
                    ?? Spelling.closest(to: name, among: keys).map { "did you mean \"\($0)\"?" }
                    ?? "known keys: \(keys.joined(separator: ", "))"
                findings.error(key, "unknown key \"\(name)\" in \(what); \(hint)")
                continue
            }
            entries[name] = (key, value)
        }
    }

    func has(_ key: String) -> Bool { entries[key] != nil }

    /// Returns false, with a diagnostic, if the key is missing.
    func require(_ key: String) -> Bool {
        if !has(key) { findings.error(node, "\(what) has no \"\(key)\"") }
        return has(key)
    }

    /// The value of `key`. An empty value is reported and counts as missing.
    subscript(key: String) -> Node? {
        guard let entry = entries[key] else { return nil }
        guard !entry.value.isNothing else {
            findings.error(entry.key, "\"\(key)\" of \(what) has no value")
            return nil
        }
        return entry.value
    }

    /// The value of `key`; may be empty.
    func raw(_ key: String) -> Node? { entries[key]?.value }

    /// The node of the key itself, for the position of diagnostics.
    func keyNode(_ key: String) -> Node { entries[key]?.key ?? node }

    func string(_ key: String) -> String? { self[key].flatMap { findings.string($0, "\"\(key)\" of \(what)") } }

    func integer(_ key: String, in range: ClosedRange<Int>) -> Int? {
        self[key].flatMap { findings.integer($0, "\"\(key)\" of \(what)", in: range) }
    }

    func bool(_ key: String) -> Bool? {
        guard let value = self[key] else { return nil }
        guard
            let bool = value.scalar.flatMap({ $0.style == .plain ? ["true": true, "false": false][$0.string.lowercased()] : nil })
        else {
            findings.error(value, "\"\(key)\" of \(what) must be true or false, not \(value.kind)")
            return nil
        }
        return bool
    }

    func size(_ key: String, in range: ClosedRange<Int>) -> Int? {
        self[key].flatMap { findings.size($0, "\"\(key)\" of \(what)", in: range) }
    }

    /// Reads a text, and reports the error of its parser.
    func parsed<Value>(_ key: String, _ parse: (String) throws -> Value) -> Value? {
        self[key].flatMap { findings.parsed($0, "\"\(key)\" of \(what)", parse) }
    }

    /// The entries of a list, or a single value.
    func entries(_ key: String) -> [Node]? { self[key].map { node in node.sequence.map(Array.init) ?? [node] } }

    func parsedEntries<Value>(_ key: String, _ parse: (String) throws -> Value) -> [Value]? {
        entries(key)?.compactMap { findings.parsed($0, "an entry of \"\(key)\" of \(what)", parse) }
    }

    func duration(_ key: String) -> Duration? { self[key].flatMap { findings.duration($0, "\"\(key)\" of \(what)") } }

    func choice<Choice: RawRepresentable & CaseIterable>(_ key: String, _ type: Choice.Type) -> Choice?
    where Choice.RawValue == String {
        self[key].flatMap { findings.choice($0, "\"\(key)\" of \(what)", type) }
    }

    /// Reads a list of texts, or a single text.
    func strings(_ key: String) -> [String]? { self[key].map { findings.strings($0, "\"\(key)\" of \(what)") } }

    func stringMap(_ key: String) -> [String: String]? { self[key].map { findings.stringMap($0, "\"\(key)\" of \(what)") } }

    func localizedText(_ key: String) -> LocalizedText? {
        self[key].flatMap { findings.localizedText($0, "\"\(key)\" of \(what)") }
    }

    func mapping(_ key: String, _ name: String, keys: [String]) -> MappingReader? {
        self[key].flatMap { MappingReader($0, what: name, keys: keys, findings: findings) }
    }
}
