import Foundation

/// The content of a page: named JSON values. Clients read the changes since the last revision that they have seen, so a slow one misses
/// nothing, and costs no memory.
actor PageState {
    struct Changes: Sendable {
        var revision: Int
        /// True if the client has to forget everything else.
        var isComplete: Bool
        /// JSON texts; nil for removed values.
        var values: [String: String?]
    }

    private var values: [String: (json: String?, revision: Int)] = [:]
    private var revision = 0
    /// Removals up to this revision are forgotten.
    private var forgotten = 0
    private var bells: [UUID: AsyncStream<Void>.Continuation] = [:]

    private static let maxRemovals = 2000

    var hasClients: Bool { !bells.isEmpty }

    func set(_ name: String, _ value: some Encodable) { set([name: value], at: { $0 == name }) }

    /// Replaces all values whose names begin with a prefix.
    func replace(_ prefix: String, with new: [String: any Encodable]) { set(new, at: { $0.hasPrefix(prefix) }) }

    private func set(_ new: [String: any Encodable], at isAffected: (String) -> Bool) {
        let next = revision + 1
        var texts = new.mapValues { Self.json($0) as String? }
        for (name, old) in values where isAffected(name) && old.json != nil && texts[name] == nil { texts[name] = .some(nil) }
        for (name, text) in texts where values[name]?.json != text || values[name] == nil {
            values[name] = (text, next)
            revision = next
        }
        guard revision == next else { return }
        forgetRemovals()
        for bell in bells.values { bell.yield() }
    }

    private func forgetRemovals() {
        let removed = values.filter { $0.value.json == nil }
        guard removed.count > Self.maxRemovals else { return }
        forgotten = removed.values.map(\.revision).max() ?? forgotten
        for name in removed.keys { values[name] = nil }
    }

    /// - Parameter seen: 0 for a new client.
    func changes(after seen: Int) -> Changes {
        let isComplete = seen == 0 || seen < forgotten
        let new = values.filter { isComplete ? $0.value.json != nil : $0.value.revision > seen }
        return Changes(revision: revision, isComplete: isComplete, values: new.mapValues(\.json))
    }

    /// Returns a stream with an element now, and one after changes.
    func bell() -> AsyncStream<Void> {
        let (stream, continuation) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let id = UUID()
        bells[id] = continuation
        continuation.onTermination = { [weak self] _ in Task { await self?.remove(id) } }
        continuation.yield()
        return stream
    }

    private func remove(_ id: UUID) { bells[id] = nil }

    /// Ends all streams, so that the browsers connect again.
    func dismissClients() {
        for bell in bells.values { bell.finish() }
        bells = [:]
    }

    static func json(_ value: some Encodable) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // Only numbers that JSON does not have cannot be encoded, and pages have none.
        return (try? encoder.encode(value)).map { String(decoding: $0, as: UTF8.self) } ?? "null"
    }
}

extension PageState.Changes {
    /// The message for a browser.
    var message: String {
        let parts = values.sorted { $0.key < $1.key }.map { "\(PageState.json($0.key)):\($0.value ?? "null")" }
        return #"{"type":"state","complete":\#(isComplete),"values":{\#(parts.joined(separator: ","))}}"#
    }
}
