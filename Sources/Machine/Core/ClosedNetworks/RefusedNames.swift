import Foundation

/// The names outside of a closed network that its machines have looked up, each with the last time. Only its guard adds them.
struct RefusedNames: Sendable {
    let file: URL

    /// A machine may ask for any number of names.
    private static let limit = 200

    private var dates: [String: Date] { (try? JSONDecoder().decode([String: Date].self, from: Data(contentsOf: file))) ?? [:] }

    func all(since: Date) -> [String] { dates.filter { $0.value >= since }.map(\.key) }

    /// Adds names, and forgets the oldest ones beyond the limit.
    func add(_ new: [String: Date]) throws {
        let newest = dates.merging(new) { $1 }.sorted { $0.value > $1.value }.prefix(Self.limit)
        try JSONEncoder().encode(Dictionary(uniqueKeysWithValues: newest.map { ($0.key, $0.value) })).write(
            to: file, options: .atomic)
    }
}
