import Foundation
import LabFile

/// A secret or a config that a stack expects to find in the swarm.
package struct ExternalData: Sendable, Hashable {
    package enum Kind: String, Sendable, CaseIterable {
        case secret, config

        var section: String { rawValue + "s" }
    }

    package let kind: Kind
    /// The name in the Compose file.
    let key: String
    /// The name in the swarm.
    package let name: String
}

/// The contents that stand in for external secrets and configs in a new swarm.
package struct ExternalSupply: Sendable {
    package struct Entry: Sendable {
        package let data: ExternalData
        /// Nil for a random value.
        package let file: String?
        let content: Data
    }

    package private(set) var entries: [Entry] = []

    package init() {}

    /// - Parameters:
    ///   - files: values of the form `NAME=FILE`.
    ///   - isComplete: true if the user cannot add anything to the swarm. Other secrets then get random values.
    /// - Throws: ``LabError`` for a name that no stack has, a missing file, or a config that has no content.
    package init(for stacks: [Stack], files: [ExternalData.Kind: [String]], isComplete: Bool) throws {
        let wanted = stacks.flatMap(\.externalData)
        for kind in ExternalData.Kind.allCases {
            for text in files[kind] ?? [] {
                let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
                guard parts.count == 2 else { throw LabError("--\(kind) \(text.quoted()): write NAME=FILE") }
                let own = wanted.filter { $0.kind == kind }
                guard let data = own.first(where: { [$0.key, $0.name].contains(parts[0]) }) else {
                    let known = own.isEmpty ? "" : ", only \(Set(own.map(\.name)).sorted().joined(separator: ", "))"
                    throw LabError("--\(kind): no service uses an external \(kind) \(parts[0].quoted())\(known)")
                }
                let content = try Stack.content(ofFile: parts[1], for: "--\(kind) \(parts[0])")
                guard !content.isEmpty else { throw LabError("--\(kind): \(parts[1]) is empty, which no swarm accepts") }
                entries.append(Entry(data: data, file: parts[1], content: content))
            }
        }
        for data in wanted where isComplete && entry(for: data) == nil {
            guard data.kind == .secret else {
                throw LabError("the config \(data.name.quoted()) is external: give its content with --config \(data.name)=FILE")
            }
            let value = UUID().uuidString.replacing("-", with: "").lowercased()
            entries.append(Entry(data: data, file: nil, content: Data(value.utf8)))
        }
    }

    /// Sentences about the random values.
    package var notes: [String] {
        entries.filter { $0.file == nil }.map {
            "The external secret \($0.data.name) gets a random value; --secret \($0.data.name)=FILE gives it yours"
        }
    }

    package func applied(to stack: Stack) -> Stack {
        var stack = stack
        for data in stack.externalData { if let entry = entry(for: data) { stack.supply(data, with: entry.content) } }
        return stack
    }

    private func entry(for data: ExternalData) -> Entry? {
        entries.last { $0.data.kind == data.kind && $0.data.name == data.name }
    }
}
