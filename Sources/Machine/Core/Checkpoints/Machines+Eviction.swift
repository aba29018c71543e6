import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Removes entries from the parking lots of a store and its instances.
extension Machines {
    /// Parked machines never take this much of a disk, in bytes, so that running ones can go on writing.
    private static let reserve: UInt64 = 4 << 30

    /// The entries of all lots, the last one that was parked first.
    public var parked: [ParkingLot.Entry] {
        ParkingLot.all(around: store).flatMap(\.entries).sorted { $0.note.parked > $1.note.parked }
    }

    /// Removes the chosen entries with their disks, and what interruptions have left.
    public func evict(where isChosen: (ParkingLot.Entry) -> Bool) async throws {
        let lots = ParkingLot.all(around: store)
        guard lots.contains(where: { !$0.remains.isEmpty }) || parked.contains(where: isChosen) else { return }
        let lock = try await FileLock.acquire(ParkingLot(store: store).lock)
        defer { withExtendedLifetime(lock) {} }
        for entry in parked where isChosen(entry) {
            try FileManager.default.removeItem(at: ParkingLot.noteFile(in: entry.folder))
        }
        for lot in lots {
            let remains = lot.remains
            for folder in remains { try await removeEntry(folder) }
            // A command that uses this store may not have created anything yet.
            if !remains.isEmpty, lot.store.root != store.root { lot.store.removeIfUnused() }
        }
    }

    /// Removes the entries that have expired, and then the least recently used ones until the others fit.
    ///
    /// - Parameters:
    ///   - limit: the most bytes of all entries. 0 turns the cache off for the caller, and removes nothing.
    ///   - needed: the bytes that the caller is going to write.
    /// - Returns: false if the disk has no room for these even then.
    @discardableResult
    public func trimParked(to limit: UInt64, leaving needed: UInt64 = 0) async throws -> Bool {
        guard limit > 0 else { return false }
        try await evict { $0.note.hasExpired || $0.note.size > limit }
        while true {
            let entries = parked
            let hasRoom = try await freeBytes() > Self.reserve + needed
            guard let oldest = entries.last, !hasRoom || entries.map(\.note.size).reduce(0, +) > limit else { return hasRoom }
            try await evict { $0.id == oldest.id }
        }
    }

    /// The free space for disks or for saved memory, whichever is less.
    private func freeBytes() async throws -> UInt64 {
        let ofStore = try FileManager.default.attributesOfFileSystem(forPath: store.base.path)[.systemFreeSize] as? UInt64
        let ofPool = try await host.perform { try DiskPool.find($0)?.pool.info.available }
        return min(ofStore ?? .max, ofPool ?? .max)
    }

    private func removeEntry(_ folder: URL) async throws {
        for machine in ParkingLot.machines(in: folder) {
            // An interruption may have returned the machine to its store, with the checkpoints.
            let checkpoints = ParkingLot.folder(of: machine.name, in: folder).appending(path: "checkpoints")
            guard let disk = machine.driver.diskName, FileManager.default.fileExists(atPath: checkpoints.path) else { continue }
            try await libvirtDriver(machine.driver).host.perform { try DiskPool.find($0)?.removeDisk(of: disk) }
        }
        try OwnedFolder.parkedMachines(folder).remove()
    }
}
