import Foundation
import MachineHost

/// An entry of the cache, as `lab cache` shows it.
public struct CacheListing: Encodable, Sendable {
    public struct Miss: Encodable, Sendable {
        public let time: Date
        public let reason: String
    }

    public let lab: String
    public let instance: String?
    /// The number of versions of the set-up; 0 if the entry is damaged.
    public let versions: Int
    public let built: Date
    /// Nil while the lab is up.
    public private(set) var lastUsed: Date?
    /// In bytes; nil while the lab is up.
    public private(set) var size: UInt64?
    public let lastMiss: Miss?

    /// True while the lab is up, and runs on the entry's machines.
    public var isInUse: Bool { lastUsed == nil }

    private init(lab: String, in store: MachineStore, content: CachedLab?, built: Date) {
        self.lab = lab
        self.built = built
        instance = store.instanceName
        versions = content?.versions.count ?? 0
        let misses = content?.snapshots.compactMap { snapshot in
            snapshot.missReason.map { Miss(time: snapshot.created, reason: $0) }
        }
        lastMiss = misses?.reversed().max { $0.time < $1.time }
    }

    /// Returns the entries of a store: those in use, and then the others, most recently used first.
    public static func all(in store: MachineStore) -> [CacheListing] {
        let inUse = LabStore(root: store.root).labs().compactMap { state in
            state.cachedChain.first.map { CacheListing(lab: state.name, in: store, content: state.cached, built: $0.created) }
        }
        let parked = ParkingLot(store: store).entries.map { entry in
            let content = CachedLab(attachments: entry.attachments)
            var listing = CacheListing(lab: entry.note.owner, in: store, content: content, built: entry.note.built)
            listing.lastUsed = entry.note.parked
            listing.size = entry.note.size
            return listing
        }
        return inUse + parked
    }
}
