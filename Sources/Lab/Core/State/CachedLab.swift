import Foundation

/// The content of a cache entry, besides its machines.
///
/// Each edit of the set-up adds a version. Versions share the machines, and the steps before their first difference.
struct CachedLab: Codable, Sendable, Equatable {
    /// The machines, and then the set-up steps of all versions.
    var steps: [StepRecord]
    /// One for each step, least recently used first.
    var snapshots: [Snapshot]

    static let fileName = "lab.json"

    /// The steps of each version, most recently used first.
    var versions: [[StepRecord]] {
        var seen: Set<Int> = []
        var versions: [[StepRecord]] = []
        for id in snapshots.reversed().compactMap(\.history.lastRecord) where !seen.contains(id) {
            let chain = steps.chain(endingAt: id)
            seen.formUnion(chain.map(\.id))
            versions.append(chain)
        }
        return versions
    }

    /// Returns the snapshots of these steps.
    func snapshots(of steps: [StepRecord]) -> [Snapshot] {
        let ids = Set<Int?>(steps.map(\.id))
        return snapshots.filter { ids.contains($0.history.lastRecord) }
    }
}

extension CachedLab {
    init(json: Data) throws {
        let decoder = JSONDecoder()
        self = try (try? decoder.decode(CachedLab.self, from: json)) ?? decoder.decode(StoredCachedLab.self, from: json).migrated
    }

    /// Reads the description of a cache entry. Returns nil if it is damaged.
    init?(attachments: URL) {
        guard let lab = try? CachedLab(json: Data(contentsOf: attachments.appending(path: Self.fileName))) else { return nil }
        self = lab
    }
}
