import Basics
import Foundation
import LabFile

/// The addresses that machines keep when they are replaced, because scripts and commands on the user's screen contain them.
struct MachineAddresses: Sendable {
    var byMachine: [String: String]
    var subnet: String?

    init(of machines: [FleetMachine]) {
        byMachine = machines.reduce(into: [:]) { $0[$1.name] = $1.reservedAddress }
        subnet = machines.lazy.compactMap(\.subnet).first
    }
}

/// Removes machines of a lab that stays up.
struct MachineRemoval: Sendable {
    private let lab: Workspace

    init(_ lab: Workspace) {
        self.lab = lab
    }

    /// Removes all machines, with their snapshots and faults.
    ///
    /// - Parameter command: knows the addresses of machines that a test has removed.
    /// - Returns: the addresses for their successors.
    func removeAll(within command: CommandRun?) async throws -> MachineAddresses {
        guard lab.scope.ownership != .borrowed else {
            throw LabError(
                "lab \"\(lab.name)\" needs new machines, but it was up before the run, and its volumes and checkpoints would be lost; "
                    + "give the run machines of its own with --instance NAME, or let it replace these with --in-place")
        }
        let machines = try await lab.machines()
        try lab.record(.removalStarted)
        try await remove(machines.map(\.name))
        try lab.record(.removalFinished)
        try await SnapshotManager(lab).removeIncomplete()
        try? FileManager.default.removeItem(at: lab.store.faultFile(lab.name))

        var addresses = MachineAddresses(of: machines)
        addresses.byMachine.merge(command?.addresses ?? [:]) { $1 }
        addresses.subnet = command?.subnet ?? addresses.subnet
        return addresses
    }

    func remove(_ machines: [String]) async throws {
        try await forEachConcurrently(machines, limit: 4) { [lab] name in
            lab.events(.machine(name, "removing"))
            try await lab.fleet.lifecycle.remove(name)
        }
    }
}
