import Foundation
import LabFile
import MachineHost
import MachineModel

/// The machines of labs that are down, as they were after their set-up. A lab resumes from there instead of being built again.
struct LabCache: Sendable {
    /// An entry whose description can be read.
    struct Entry: Sendable {
        let parked: ParkingLot.Entry
        let lab: CachedLab
    }

    let parking: any MachineParking
    private let store: LabStore
    /// In bytes.
    let limit: UInt64

    static let sizeVariable = "LAB_CACHE_SIZE"

    /// The most versions of a set-up in one entry.
    static let maxVersions = 5

    /// - Returns: nil if the fleet has no cache.
    /// - Throws: ``LabError`` if the limit is no size.
    init?(_ fleet: any Fleet, _ store: LabStore, environment: [String: String] = ProcessInfo.processInfo.environment) throws {
        guard let parking = fleet.snapshots.parking else { return nil }
        let text = environment[Self.sizeVariable, default: ""].trimmed
        guard let megabytes = Int(megabytes: text.isEmpty ? "20G" : text) else {
            throw LabError("\(Self.sizeVariable) is \(text.quoted()); use a size such as 20G, or 0 for no cache")
        }
        self.parking = parking
        self.store = store
        limit = UInt64(min(megabytes, 1 << 40)) << 20
    }

    /// Returns the entries of a lab, the last one that was used first.
    func entries(of name: String) -> [Entry] {
        ParkingLot(store: store.machines).entries.filter { $0.note.owner == name }.compactMap { entry in
            CachedLab(attachments: entry.attachments).map { Entry(parked: entry, lab: $0) }
        }
    }

    /// Returns the policy that makes room in an entry for another version.
    func retention(forNewVersionOf entry: Entry) -> Retention {
        // An entry that outgrows the limit is evicted whole, so a large one loses a version for each that it gains.
        let capacity = entry.parked.note.size > limit / 2 ? entry.lab.versions.count : Self.maxVersions
        return .newCacheVersion(keeping: max(0, min(capacity, Self.maxVersions) - 1))
    }

    /// Moves the machines of a lab's cached steps into the cache, unless one was replaced. Other machines stay.
    ///
    /// - Returns: the machines that are parked.
    func park(_ state: LabState, among present: [FleetMachine]) async throws -> [String] {
        let cached = state.cached
        guard limit > 0, state.phase != .inTransit, let first = state.cachedChain.first else { return [] }
        let note = ParkingLot.Note(owner: state.name, built: first.created)
        let areThere = first.machines.allSatisfy { saved in present.contains { $0.id == saved.id && $0.problem == nil } }
        guard areThere, !note.hasExpired else { return [] }
        try store.record(.parkingStarted, for: state.name)
        let folder = store.cacheFolder(state.name)
        try MachineStore.makeFolder(folder)
        try JSONEncoder().encode(cached).writePrivately(to: folder.appending(path: CachedLab.fileName))
        let replaced = entries(of: state.name).filter { $0.lab.steps.first?.key == cached.steps.first?.key }.map(\.parked.id)
        try await parking.evict { replaced.contains($0.id) }
        let machines = first.machines.map(\.name)
        try await parking.park(machines, keeping: cached.snapshots.map(\.storedName), note: note, attachments: folder)
        return machines
    }
}
