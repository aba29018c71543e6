import Foundation
import Yams

/// Settings that a further Compose file adds to a stack.
package struct StackOverride: Sendable, Hashable {
    private(set) var root = ComposeValue.null
    /// The keys that are removed from the stack. No file for `docker stack deploy` can do that.
    private(set) var resets: [[String]] = []

    package init() {}

    /// Combines overrides. Later ones win.
    package init(_ parts: [StackOverride]) {
        root = parts.reduce(.null) { ComposeMerge.merge($0, $1.root) }
        resets = parts.flatMap(\.resets)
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

    /// Returns the file, without the removals.
    package func text(version: String?) throws -> String {
        let head = try version.map {
            try Yams.serialize(node: ComposeValue.mapping(["version": .text($0)]).node(quotesWords: false))
        }
        return try (head ?? "") + Yams.serialize(node: root.node(quotesWords: false), width: -1, allowUnicode: true)
    }
}
