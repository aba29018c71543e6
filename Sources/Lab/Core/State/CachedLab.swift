import Foundation

/// The content of a cache entry, besides its machines.
struct CachedLab: Codable, Sendable, Equatable {
    /// The machines, and then the set-up steps.
    var steps: [StepRecord]
    /// One for each step.
    var snapshots: [Snapshot]

    static let fileName = "lab.json"
}

extension CachedLab {
    init(json: Data) throws {
        let decoder = JSONDecoder()
        self = try (try? decoder.decode(CachedLab.self, from: json)) ?? decoder.decode(StoredCachedLab.self, from: json).migrated
    }
}
