import Basics
import Foundation
import LabFile
import MachineModel

/// A listed fault that at least one of its machines still has.
public struct ObservedFault: Sendable, Equatable {
    public let fault: Fault
    /// Later than the listed end if a machine was suspended meanwhile.
    public let end: Date
    /// The machines that should have the fault but do not, for example because they have restarted.
    public let missing: [String]
    /// True if the fault has its full effect.
    let isComplete: Bool
}

/// Compares the list with the machines, which lose their faults when they are restarted or suspended without `lab`.
extension FaultList {
    /// Returns the faults that are in force. For machines that are off or do not respond, it trusts the list.
    public func observe() async throws -> [ObservedFault] { try await observations().compactMap(\.observed) }

    /// Returns true if a fault has its full effect on one of `machines`. An empty list stands for all machines.
    public func hasFault(on machines: [String], named name: String? = nil) async throws -> Bool {
        try await observe().filter(\.isComplete).map(\.fault).contains { fault in
            (name == nil || fault.name == name)
                && (machines.isEmpty || (fault.machines + fault.ends(among: names)).contains(where: machines.contains))
        }
    }

    /// Drops the faults that no machine has any more, and completes those that only some have.
    func reconcile() async throws {
        guard (try? all(now: .distantPast))?.isEmpty == false else { return }
        try await exclusively { try await reconcileWhileLocked() }
    }

    /// Drops the faults that no machine has any more. Call it before the list is saved with machines, which would get them back.
    func dropLostFaults() async throws {
        guard (try? all(now: .distantPast))?.isEmpty == false else { return }
        try await exclusively { try await reconcileWhileLocked(completes: false) }
    }

    func reconcileWhileLocked(completes: Bool = true) async throws {
        var faults: [ActiveFault] = []
        var changed: [ActiveFault] = []
        for (listed, observed) in try await observations() {
            guard let observed else { continue }
            let entry = ActiveFault(fault: observed.fault, end: observed.end)
            faults.append(entry)
            if completes, entry != listed || !observed.missing.isEmpty { changed.append(entry) }
        }
        guard try !changed.isEmpty || faults != all(), try await !lab.machines().contains(where: \.isSuspended) else { return }
        let released = try await release(keeping: faults)
        try save(faults)
        try await update(affected(by: changed.filter { $0.fault.hold == nil }).union(released), to: faults)
    }

    private func observations() async throws -> [(listed: ActiveFault, observed: ObservedFault?)] {
        let entries = try all(now: .distantPast)
        guard !entries.isEmpty else { return [] }
        let machines = try await lab.machines()
        let holds = try await actualHolds(of: machines)
        let running = machines.filter { $0.state == .running && holds[$0.name, default: []].isEmpty }.map(\.name)
        let records = await records(of: affected(by: entries.filter { $0.fault.hold == nil }).intersection(running))
        // `lab resume` gives the faults the time back for which the lab was suspended.
        let suspension = machines.contains(where: \.isSuspended) ? try lab.store.load(lab.name)?.suspension : nil
        let pause = suspension.map { Date().timeIntervalSince($0.since) } ?? 0
        return entries.map { entry in
            guard let hold = entry.fault.hold else { return (entry, observe(entry, in: records, pausedFor: pause)) }
            let missing = entry.fault.machines.filter { holds[$0]?.contains(hold) != true }
            guard entry.end > Date(), missing.count < entry.fault.machines.count else { return (entry, nil) }
            return (entry, ObservedFault(fault: entry.fault, end: entry.end, missing: missing, isComplete: missing.isEmpty))
        }
    }

    private func observe(_ entry: ActiveFault, in records: [String: FaultRecord], pausedFor pause: TimeInterval) -> ObservedFault?
    {
        let fault = entry.fault
        let asked = affected(by: [entry]).filter { records[$0] != nil }.sorted()
        let missing = asked.filter { records[$0]?.secondsLeft[entry.id] == nil }
        guard asked.isEmpty || missing.count < asked.count else { return nil }

        var end = entry.end + pause
        if let left = asked.compactMap({ records[$0]?.secondsLeft[entry.id] }).max() {
            // A machine gets its plan late, by seconds on a busy host.
            let ownEnd = Date() + min(left, fault.time.seconds)
            if ownEnd > end + 10 { end = ownEnd }
        }
        guard end > Date() else { return nil }
        let hasIntactSide = [fault.machines, fault.ends(among: names)].contains { !$0.contains(where: missing.contains) }
        return ObservedFault(
            fault: fault, end: end, missing: missing, isComplete: missing.isEmpty || fault.isEnforcedAtEitherEnd && hasIntactSide)
    }

    /// Returns the holds that the machines with a listed one really have.
    private func actualHolds(of machines: [FleetMachine]) async throws -> [String: Set<Hold>] {
        let listed = holds
        let asked = machines.filter { listed[$0.name] != nil && $0.state != nil }.map(\.name)
        return Dictionary(
            uniqueKeysWithValues: try await mapConcurrently(asked) { [lab] in ($0, try await lab.fleet.faults.holds(of: $0)) })
    }

    private func records(of machines: Set<String>) async -> [String: FaultRecord] {
        let records = await mapConcurrently(machines.sorted(), limit: 8) { [lab] name in
            let result = try? await lab.fleet.shells.run(FaultRecord.command, on: name, input: nil, timeout: .seconds(20)) {
                _, _ in
            }
            return result.flatMap { FaultRecord($0.text) }.map { (name, $0) }
        }
        return Dictionary(uniqueKeysWithValues: records.compactMap(\.self))
    }
}
