import Foundation
import Yams

/// Settings that a further Compose file adds to a stack.
package struct StackOverride: Sendable, Hashable {
    private(set) var root = ComposeValue.null
    /// The keys that are removed from the stack. No file for `docker stack deploy` can do that.
    private(set) var resets: [[String]] = []
    /// The comments above keys, by their paths.
    private var comments: [[String]: [String]] = [:]

    package init() {}

    /// Combines overrides. Later ones win.
    package init(_ parts: [StackOverride]) {
        root = parts.reduce(.null) { ComposeMerge.merge($0, $1.root) }
        resets = parts.flatMap(\.resets)
        comments = parts.reduce(into: [:]) { $0.merge($1.comments, uniquingKeysWith: +) }
    }

    /// - Parameter settings: by keys of the service, such as `deploy.replicas`. A list adds its entries, and null removes the key.
    package init(service: String, _ settings: [String: ComposeValue]) {
        for (key, value) in settings.sorted(by: { $0.key < $1.key }) {
            let path = ["services", service] + key.components(separatedBy: ".")
            if value == .null { resets.append(path) } else { root[path: path[...]] = value }
        }
    }

    package var removesKeys: Bool { !resets.isEmpty }

    package mutating func declare(volume: String) { root["volumes", volume] = .mapping([:]) }

    /// Puts a comment above a key of a service, such as `deploy.replicas`.
    package mutating func comment(_ text: String, on key: String, of service: String) {
        comments[["services", service] + key.components(separatedBy: "."), default: []].append(text)
    }

    /// Returns the file, without the removals.
    package func text(version: String?) throws -> String {
        let head = try version.map {
            try Yams.serialize(node: ComposeValue.mapping(["version": .text($0)]).node(quotesWords: false))
        }
        let body = try Yams.serialize(node: root.node(quotesWords: false), width: -1, allowUnicode: true)
        let document = try Yams.compose(yaml: body)
        var lines = body.components(separatedBy: "\n")
        for (path, texts) in comments {
            let parent = path.dropLast().reduce(document) { $0?[$1] }
            guard let mark = parent?.mapping?.keys.first(where: { $0.string == path.last })?.mark,
                lines.indices.contains(mark.line - 1)
            else { continue }
            let indent = String(repeating: " ", count: mark.column - 1)
            lines[mark.line - 1] = texts.map { "\(indent)# \($0.filter { !$0.isNewline })\n" }.joined() + lines[mark.line - 1]
        }
        return (head ?? "") + lines.joined(separator: "\n")
    }
}
