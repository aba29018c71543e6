import Basics
import Foundation
import LabFile
import MachineHost
import MachineModel

/// The faults that the host keeps up. A machine cannot end them, so a process on the host does, and any later command.
///
/// The list has a hold from before its begin until after its end, also when its time is over. No crash can therefore lose one.
extension FaultList {
    /// The listed holds, by machine.
    var holds: [String: Set<Hold>] { lab.store.holds(of: lab.name) }

    private var listedHolds: [ActiveFault] { ((try? all(now: .distantPast)) ?? []).filter { $0.fault.hold != nil } }

    /// Ends each hold when its time is over, and returns when none is left.
    public func endHoldsInTime() async throws {
        // The command that has started this process lists its fault before it releases the lock.
        try await exclusively {}
        var failures = 0
        while let end = listedHolds.map(\.end).min() {
            // Other commands change the list meanwhile.
            try await Time.sleep(for: .seconds(failures > 0 ? 5 : min(0.5, max(0, end.timeIntervalSinceNow))))
            do { try await endOverdueHolds() } catch {
                failures += 1
                guard failures < 60 else { throw error }
            }
        }
    }

    /// Ends the holds whose time is over.
    public func endOverdueHolds() async throws {
        guard listedHolds.contains(where: { $0.end <= Date() }) else { return }
        try await changeHolds { $0.end > Date() ? $0.fault : nil }
    }

    /// Ends the holds of some machines.
    func endHolds(of machines: [String]) async throws {
        guard holds.keys.contains(where: machines.contains) else { return }
        try await changeHolds { $0.fault.without(machines, among: names) }
    }

    /// - Parameter action: completes "cannot", such as `save a checkpoint`.
    /// - Throws: ``LabError`` if a machine is paused or stalled.
    func refuseDuringHolds(_ action: String) throws {
        guard let entry = listedHolds.first else { return }
        throw LabError("cannot \(action) during the fault \"\(entry.fault)\": wait for its end, or use \(lab.command("heal"))")
    }

    /// Begins a hold that is listed.
    func impose(_ fault: Fault) async throws {
        let holds = holds
        try await forEachConcurrently(fault.machines, limit: 8) { [lab] in
            try await lab.fleet.faults.hold($0, holds[$0] ?? [], log: lab.warnings)
        }
    }

    /// Ends the listed holds that a new list lacks. Without a readable list, any machine may have one.
    ///
    /// - Returns: the machines that had one. Their timers have stood still, and they have missed the changes of the list.
    func release(keeping faults: [ActiveFault]) async throws -> Set<String> {
        let isDamaged = (try? all()) == nil && lab.capabilities.hasOwnKernel
        let before = isDamaged ? Dictionary(uniqueKeysWithValues: names.map { ($0, Set(Hold.allCases)) }) : holds
        let after = faults.holds
        let released = before.filter { !$0.value.isSubset(of: after[$0.key] ?? []) }.keys.sorted()
        try await forEachConcurrently(released, limit: 8) { [lab] in
            try await lab.fleet.faults.hold($0, after[$0] ?? [], log: lab.warnings)
        }
        return Set(released)
    }

    /// - Parameter remainder: returns the part of a hold that continues.
    private func changeHolds(_ remainder: (ActiveFault) -> Fault?) async throws {
        try await exclusively {
            let faults = try all(now: .distantPast).compactMap { entry in
                entry.fault.hold == nil ? entry : remainder(entry).map { ActiveFault(fault: $0, end: entry.end) }
            }
            let released = try await release(keeping: faults)
            try save(faults)
            try await update(released, to: faults)
        }
    }
}
