import Foundation
import MachineModel

/// The machines of a store that are put aside with their checkpoints, in `<store>/parked/ID`:
///
///     entry.json       written last, and removed first: a folder without it is the rest of an interruption
///     machines/NAME/   the checkpoints of a machine, and its configuration
///     attachments/     files of the owner
///
/// A parked machine has its disks, but no domain and no address, and its name is free.
public struct ParkingLot: Sendable {
    /// Machines that were parked together.
    public struct Entry: Sendable {
        public let folder: URL
        public let note: Note
        package let store: MachineStore

        public var id: String { folder.lastPathComponent }
        public var attachments: URL { ParkingLot.attachments(in: folder) }
        public var machines: [HostConfiguration] { ParkingLot.machines(in: folder) }
    }

    /// The content of `entry.json`.
    public struct Note: Codable, Sendable {
        /// The name of the lab.
        public var owner: String
        /// The time of the first checkpoint.
        public var built: Date
        public var parked = Date()
        /// Bytes on disk.
        public var size: UInt64 = 0

        public init(owner: String, built: Date) {
            self.owner = owner
            self.built = built
        }

        /// Downloads inside the machines grow stale, and the timers that renew a swarm's certificates stand still.
        public static let lifetime: TimeInterval = 7 * 86400

        public var hasExpired: Bool { Self.hasExpired(built: built) }

        /// Also returns true if the clock was set back since, because the certificates are not valid yet then.
        package static func hasExpired(built: Date) -> Bool { !(-60..<lifetime).contains(Date().timeIntervalSince(built)) }
    }

    package let store: MachineStore

    public init(store: MachineStore) { self.store = store }

    /// The lots of a user's store and of all its instances, which share one limit.
    public static func all(around store: MachineStore) -> [ParkingLot] {
        let base = MachineStore(root: store.base, cache: store.cache)
        return base.withInstances().map(ParkingLot.init)
    }

    /// The complete entries, the last one that was parked first.
    public var entries: [Entry] { folders.compactMap(entry).sorted { $0.note.parked > $1.note.parked } }

    /// The subnets that an instance leaves to the parked machines of other stores. The user's own store takes any, because tutorials expect
    /// the first one.
    package var subnetsOfOthers: [MachineSubnet] {
        guard store.instanceName != nil else { return [] }
        let others = Self.all(around: store).filter { $0.store.root != store.root }
        return others.flatMap(\.entries).compactMap { $0.machines.first?.driver.hostOnlyCIDR }.compactMap {
            try? MachineSubnet($0)
        }
    }

    /// The folders that an interruption has left. Only the holder of the exclusive ``lock`` can tell them from work in progress.
    package var remains: [URL] { folders.filter { entry(in: $0) == nil } }

    /// Shared while machines enter or leave any lot of the user, and exclusive while entries are removed.
    package var lock: URL { store.base.appending(path: ".parking.lock") }

    /// Creates the folder for a new entry.
    package func makeFolder() throws -> URL {
        let folder = store.parked.appending(path: UUID().uuidString.suffix(12).lowercased())
        try OwnedFolder.parkedMachines(folder).create()
        try MachineStore.makeFolder(folder.appending(path: "machines"))
        return folder
    }

    package static func folder(of machine: String, in entry: URL) -> URL { entry.appending(path: "machines/\(machine)") }
    package static func attachments(in entry: URL) -> URL { entry.appending(path: "attachments") }
    package static func noteFile(in entry: URL) -> URL { entry.appending(path: "entry.json") }

    package static func machines(in entry: URL) -> [HostConfiguration] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: entry.appending(path: "machines").path)) ?? []
        return names.sorted().compactMap {
            try? HostConfiguration(contentsOf: folder(of: $0, in: entry).appending(path: "config.json"))
        }
    }

    /// Makes an entry complete.
    package static func write(_ note: Note, in entry: URL) throws {
        let encoder = JSONEncoder()
        encoder.dateEncodingStrategy = .secondsSince1970
        try encoder.encode(note).writePrivately(to: noteFile(in: entry))
    }

    private var folders: [URL] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: store.parked.path)) ?? []
        return names.map { store.parked.appending(path: $0) }.filter { OwnedFolder.parkedMachines($0).isOwned }
    }

    private func entry(in folder: URL) -> Entry? {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .secondsSince1970
        let note = try? decoder.decode(Note.self, from: Data(contentsOf: Self.noteFile(in: folder)))
        return note.map { Entry(folder: folder, note: $0, store: store) }
    }
}
