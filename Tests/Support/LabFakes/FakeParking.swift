import Foundation
import LabCore
import MachineHost
import MachineModel
import Synchronization

/// Parks the machines of a ``FakeFleet``. The entries are real, and the machines stay in memory.
package final class FakeParking: MachineParking {
    package struct State {
        package var origins = ["QEMU": "7.2"]
        package var hasRoom = true
        /// Calls that fail after their first machine: `park`, `unpark`.
        package var failing: Set<String> = []
        /// The saved machines, by entry, checkpoint and name.
        package var parked: [String: [String: [String: FleetMachine]]] = [:]
    }

    package let state = Mutex(State())
    private let fleet: FakeFleet
    private let lot: ParkingLot

    package init(for fleet: FakeFleet, store: MachineStore) {
        self.fleet = fleet
        lot = ParkingLot(store: store)
        fleet.state.withLock { $0.parking = self }
    }

    package func origins(of requests: [CreateRequest], log: @escaping Log) async throws -> [String: String]? {
        state.withLock { $0.origins }
    }

    package func saveFiles(of names: [String], at checkpoint: String) throws {}

    package func park(_ names: [String], keeping checkpoints: [String], note: ParkingLot.Note, attachments: URL) async throws {
        let entry = try lot.makeFolder()
        let saved = fleet.state.withLock { $0.checkpoints.filter { checkpoints.contains($0.key) } }
        guard saved.count == checkpoints.count else { throw FakeError("a checkpoint is missing") }
        for name in names {
            try await fleet.remove(name)
            try failIfAsked("park")
        }
        try FileManager.default.moveItem(at: attachments, to: ParkingLot.attachments(in: entry))
        state.withLock { $0.parked[entry.lastPathComponent] = saved }
        try ParkingLot.write(note, in: entry)
    }

    package func unpark(_ entry: ParkingLot.Entry, as requests: [CreateRequest], at checkpoint: String, attachments: URL)
        async throws
    {
        try FileManager.default.moveItem(at: entry.attachments, to: attachments)
        try FileManager.default.removeItem(at: entry.folder)
        let saved = state.withLock { $0.parked.removeValue(forKey: entry.id) } ?? [:]
        for request in requests {
            guard var machine = saved[checkpoint]?[request.name] else { throw FakeError("\(request.name) is not parked") }
            machine.state = .stopped
            fleet.state.withLock { $0.machines[request.name] = machine }
            try failIfAsked("unpark")
        }
        fleet.state.withLock { $0.checkpoints.merge(saved) { $1 } }
    }

    package func evict(where isChosen: (ParkingLot.Entry) -> Bool) async throws {
        for entry in lot.entries where isChosen(entry) { try FileManager.default.removeItem(at: entry.folder) }
    }

    package func trimParked(to limit: UInt64, leaving needed: UInt64) async throws -> Bool {
        try await evict { $0.note.hasExpired }
        return state.withLock { $0.hasRoom }
    }

    private func failIfAsked(_ call: String) throws {
        if state.withLock({ $0.failing.contains(call) }) { throw FakeError("no space left on device") }
    }
}
