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
            let file = entry.attachments.appending(path: CachedLab.fileName)
            return (try? CachedLab(json: Data(contentsOf: file))).map { Entry(parked: entry, lab: $0) }
        }
    }

    /// Moves the machines of a lab's cached steps into the cache, unless one was replaced. Other machines stay.
    ///
    /// - Returns: the machines that are parked.
    func park(_ state: LabState, among present: [FleetMachine]) async throws -> [String] {
        let cached = state.cached
        guard limit > 0, state.phase != .inTransit, let first = cached.snapshots.first else { return [] }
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
