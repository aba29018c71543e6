import FoundationEssentials

/// The query parameter `filters`, in its current form, `{"name":{"value":true}}`, or the old one, `{"name":["value"]}`.
public struct Filters: Sendable, Equatable {
    public private(set) var values: [String: Set<String>] = [:]

    /// Creates an empty filter, which matches everything.
    public init() {}

    /// - Throws: status 400, `invalid filter`.
    public init(_ text: String) throws(APIError) {
        guard !text.isEmpty else { return }
        let decoder = JSONDecoder()
        let data = Data(text.utf8)
        if let filters = try? decoder.decode([String: [String: Bool]]?.self, from: data) {
            values = filters.mapValues { Set($0.keys) }
        } else if let filters = try? decoder.decode([String: [String]?].self, from: data) {
            values = filters.mapValues { Set($0 ?? []) }
        } else {
            throw APIError(400, "invalid filter")
        }
    }

    /// The JSON text of these filters.
    public var text: String {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.withoutEscapingSlashes, .sortedKeys]
            let values = values.mapValues { Dictionary($0.map { ($0, true) }) { first, _ in first } }
            return String(decoding: try encoder.encode(values), as: UTF8.self)
        }
    }

    /// Removes a filter and returns its values.
    public mutating func remove(_ name: String) -> Set<String> { values.removeValue(forKey: name) ?? [] }

    public mutating func insert(_ value: String, for name: String) { values[name, default: []].insert(value) }

    /// - Throws: status 400, `invalid filter 'x'`.
    public func validate(_ accepted: Set<String>) throws(APIError) {
        for name in values.keys.sorted() where !accepted.contains(name) { throw APIError(400, "invalid filter '\(name)'") }
    }

    /// The values for a name.
    public subscript(_ name: String) -> Set<String> { values[name] ?? [] }

    /// Returns true if the filter contains this value, or none for this name.
    public func matchesExactly(_ name: String, _ value: String) -> Bool { self[name].isEmpty || self[name].contains(value) }

    /// Returns true if the filter contains a prefix of this value, or none for this name.
    public func matchesPrefix(_ name: String, of value: String) -> Bool {
        self[name].isEmpty || self[name].contains { value.hasPrefix($0) }
    }

    /// Returns true if all requested labels match: `key`, or `key=value`. As for the objects of a swarm, `key=` matches any value.
    public func matchesLabels(_ name: String, _ labels: [String: String]) -> Bool {
        requestedLabels(name).allSatisfy { key, wanted in labels[key].map { wanted?.isEmpty != false || wanted == $0 } ?? false }
    }

    /// Returns true if all requested labels match. As for containers, networks and events, `key=` matches only an empty value.
    public func matchesLabelsExactly(_ name: String, _ labels: [String: String]) -> Bool {
        requestedLabels(name).allSatisfy { key, wanted in labels[key].map { wanted == nil || wanted == $0 } ?? false }
    }

    private func requestedLabels(_ name: String) -> [(key: String, value: String?)] {
        self[name].map { text in
            let sides = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            return (sides[0], sides.dropFirst().first)
        }
    }
}
