import Foundation
import Yams

/// A value in a Compose file.
package enum ComposeValue: Sendable, Hashable {
    case null
    case text(String)
    /// A number or a truth value as the file spells it, because `0440` and `1.10` are not `440` and `1.1`.
    case literal(String)
    case list([ComposeValue])
    case mapping([String: ComposeValue])

    package var string: String? {
        switch self {
        case .text(let text), .literal(let text): text
        default: nil
        }
    }

    var asText: ComposeValue { string.map(Self.text) ?? self }
    var asLiteral: ComposeValue { string.map(Self.literal) ?? self }
    package var isFalse: Bool { ["false", "no", "n", "off"].contains(string?.lowercased()) }

    /// The entries of a list. Compose accepts a single value for a list of one.
    package var items: [ComposeValue] {
        switch self {
        case .null: []
        case .list(let items): items
        default: [self]
        }
    }

    /// The entries of a mapping, ordered by key.
    package var entries: [(key: String, value: ComposeValue)] { dictionary.sorted { $0.key < $1.key } }

    var dictionary: [String: ComposeValue] { if case .mapping(let values) = self { values } else { [:] } }

    package subscript(keys: String...) -> ComposeValue? {
        get { self[path: keys[...]] }
        set { self[path: keys[...]] = newValue }
    }

    /// The value in nested mappings. Setting one creates the mappings around it.
    subscript(path path: ArraySlice<String>) -> ComposeValue? {
        get { path.reduce(self) { $0?.dictionary[$1] } }
        set {
            guard let key = path.first, newValue != nil || dictionary[key] != nil else { return }
            var values = dictionary
            if path.count == 1 { values[key] = newValue } else { values[key, default: .null][path: path.dropFirst()] = newValue }
            self = .mapping(values)
        }
    }

    /// Replaces the values at a pattern such as `ports.*.name`, where `*` is each entry of a list or a mapping. Nil removes a value.
    mutating func update(_ pattern: String, _ change: (ComposeValue) throws -> ComposeValue?) rethrows {
        self = try updated(pattern.split(separator: ".").map(String.init)[...], change) ?? .null
    }

    private func updated(_ path: ArraySlice<String>, _ change: (ComposeValue) throws -> ComposeValue?) rethrows -> ComposeValue? {
        guard let first = path.first else { return try change(self) }
        if case .list(let items) = self, first == "*" {
            return .list(try items.compactMap { try $0.updated(path.dropFirst(), change) })
        }
        guard case .mapping(var values) = self else { return self }
        for key in first == "*" ? values.keys.sorted() : [first] {
            values[key] = try values[key]?.updated(path.dropFirst(), change)
        }
        return .mapping(values)
    }

    /// Removes the values at a pattern, and returns true if there were any.
    @discardableResult
    mutating func remove(_ pattern: String) -> Bool {
        let before = self
        update(pattern) { _ in nil }
        return self != before
    }

    /// The value at nested keys such as `deploy.replicas`.
    package subscript(at keys: String) -> ComposeValue? {
        get { self[path: keys.components(separatedBy: ".")[...]] }
        set { self[path: keys.components(separatedBy: ".")[...]] = newValue }
    }

    /// The value as YAML, with texts in which Docker finds no variables.
    var node: Node { node(quotesWords: true) }

    /// - Parameter quotesWords: false leaves out the quotes around texts that every version of YAML reads as texts.
    func node(quotesWords: Bool) -> Node {
        func scalar(_ text: String) -> Node {
            let isWord = !quotesWords && text.wholeMatch(of: #/(?!(?i)(true|false|null|yes|no|on|off)$)[A-Za-z][\w-]+/#) != nil
            return Node(text, Tag(.str), isWord ? .plain : .doubleQuoted)
        }
        return switch self {
        case .null: Node("null", .implicit, .plain)
        case .text(let text): scalar(text.replacing("$", with: "$$"))
        case .literal(let text): Node(text, .implicit, .plain)
        case .list(let items): Node(items.map { $0.node(quotesWords: quotesWords) })
        case .mapping: Node(entries.map { (scalar($0.key), $0.value.node(quotesWords: quotesWords)) })
        }
    }
}
