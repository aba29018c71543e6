import LabFile
import MachineHost

extension SnapshotManager {
    public struct RewindResult: Sendable, Equatable, CustomStringConvertible {
        public var checkpoint: Snapshot
        /// The total time, including the wait for the swarm.
        public var duration: Duration
        /// The time until the swarm had recovered; nil without a swarm.
        public var recovery: Duration?

        public var description: String {
            "rewound to checkpoint \"\(checkpoint.name)\" in \(duration.brief)"
                + (recovery.map { " (\($0.brief) of it for the swarm to recover)" } ?? "")
        }
    }

    /// Returns all machines of the lab to a checkpoint, and waits until the swarm has recovered.
    ///
    /// - Throws: ``LabError`` if there is no such checkpoint, if machines were added or removed since (nothing is changed
    ///   then), or if the swarm does not recover in time.
    public func rewind(to name: String) async throws -> RewindResult { try await restore(find(name)) }

    /// Does the same as ``rewind(to:)``, for a snapshot of any kind.
    ///
    /// - Parameter beforeRecovery: runs when the machines are back, and does what the swarm needs to recover.
    @discardableResult
    func restore(_ snapshot: Snapshot, beforeRecovery: () async throws -> Void = {}) async throws -> RewindResult {
        let start = Instant.now
        let name = snapshot.name
        try await checkMachines(of: snapshot)
        try await removeIncomplete()
        if let saved = snapshot.processor, saved != lab.fleet.host.processor {
            lab.events(
                .note(
                    "Checkpoint \"\(name)\" was saved with \(saved), and this computer has changed since. If machines crash or hang "
                        + "after the rewind, restart them, and save a new checkpoint"))
        }
        try lab.record(.rewindStarted(snapshot))
        try await restoreMachines(of: snapshot)
        try await FaultList(lab).restore(snapshot.faults, savedAt: snapshot.created)
        try lab.record(.machinesRestored(snapshot))
        if snapshot.swarm != nil {
            lab.events(.note("Lab \"\(lab.name)\" is back at checkpoint \"\(name)\"; waiting for the swarm to recover"))
        }
        try await beforeRecovery()
        let recovery = try await SwarmRecovery(lab, timeout: timeout).wait(for: snapshot.swarm)
        try lab.record(.labReady)
        try await PeerLogins(lab).update(after: snapshot)
        await DockerContext.update(for: lab)
        return RewindResult(checkpoint: snapshot, duration: start.elapsed, recovery: snapshot.swarm == nil ? nil : recovery)
    }

    /// Returns the reasons why the lab's machines are not those of a snapshot.
    func changedMachines(since snapshot: Snapshot) async throws -> [String] {
        let present = try await lab.machines().filter { $0.state != nil }
        let reasons = snapshot.machines.compactMap { saved -> String? in
            guard let now = present.first(where: { $0.name == saved.name }) else {
                return "machine \"\(saved.name)\" was removed"
            }
            guard let id = saved.id, let new = now.id, id != new else { return nil }
            return "machine \"\(saved.name)\" was recreated"
        }
        return reasons
            + present.filter { now in !snapshot.machines.contains { $0.name == now.name } }
            .map { "machine \"\($0.name)\" was added" }
    }

    private func checkMachines(of snapshot: Snapshot) async throws {
        let reasons = try await changedMachines(since: snapshot)
        guard !reasons.isEmpty else { return }
        throw LabError(
            "cannot rewind lab \"\(lab.name)\" to checkpoint \"\(snapshot.name)\": since then "
                + "\(reasons.joined(separator: ", ")); nothing was changed",
            code: .machinesChanged, advice: "Remove the checkpoint with lab checkpoints \(lab.name) --remove \(snapshot.name)")
    }

    private func restoreMachines(of snapshot: Snapshot) async throws {
        let name = snapshot.name
        let machines = snapshot.machines.map(\.name)
        for machine in machines { lab.events(.machine(machine, "rewinding to checkpoint \"\(name)\"")) }
        do {
            try await lab.fleet.snapshots.rewind(
                to: snapshot.storedName, of: machines, unresponsive: snapshot.unresponsive, log: lab.warnings)
        } catch is CancellationError {
            lab.events(
                .note(
                    "Lab \"\(lab.name)\" may be only partly rewound; repeat the rewind, or repair the lab with \(lab.command("up"))"
                ))
            throw CancellationError()
        } catch {
            for machine in machines { lab.events(.machineFailed(machine, "rewind failed")) }
            let advice = "The checkpoint still exists; try again with \(lab.command("rewind")) \(name)"
            throw LabError(
                "cannot rewind lab \"\(lab.name)\" to checkpoint \"\(name)\"", cause: error,
                advice: snapshot.kind.isCheckpoint ? advice : nil)
        }
        for machine in machines { lab.events(.machineDone(machine, "rewound to checkpoint \"\(name)\"")) }
    }
}
