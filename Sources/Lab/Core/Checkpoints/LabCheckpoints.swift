import Basics
import Foundation
import LabFile
import MachineHost

/// Creates, lists, removes and returns to checkpoints of a lab. The lab's state records every checkpoint before it is created
/// and until it is removed, so that the next command can clean up after an interruption.
public struct LabCheckpoints: Sendable {
    public struct RewindResult: Sendable, Equatable {
        public var checkpoint: Checkpoint
        /// The total time, including the wait for the swarm.
        public var duration: Duration
        /// The time until the swarm had recovered; nil without a swarm.
        public var recovery: Duration?
    }

    let lab: Workspace
    let timeout: Duration

    /// - Parameter timeout: time limit for the swarm to recover after a rewind.
    public init(_ lab: Workspace, timeout: Duration = .seconds(120)) {
        self.lab = lab
        self.timeout = timeout
    }

    /// All complete checkpoints, oldest first.
    ///
    /// - Throws: ``LabError`` if the lab is not up.
    public func all() throws -> [Checkpoint] {
        try lab.store.loadUp(lab.name).checkpoints.filter { $0.isComplete && !$0.isStage && !$0.isRestartPoint }
    }

    /// - Throws: ``LabError`` with the existing names if there is no such checkpoint.
    public func find(_ name: String) throws -> Checkpoint {
        let state = try lab.store.loadUp(lab.name)
        if let checkpoint = state.checkpoint(name) { return checkpoint }
        let names = try all().map(\.name)
        guard !names.isEmpty else {
            throw LabError(
                "lab \"\(lab.name)\" has no checkpoints; create one with lab checkpoint \(lab.name) NAME")
        }
        let meant = Spelling.closest(to: name, among: names).map { "; did you mean \"\($0)\"?" } ?? ""
        throw LabError(
            "lab \"\(lab.name)\" has no checkpoint \"\(name)\"\(meant)\nIts checkpoints: \(names.joined(separator: ", "))")
    }

    // MARK: Creating

    /// Saves the state of all machines of the lab.
    ///
    /// - Parameters:
    ///   - replaces: replaces an existing checkpoint of the same name. The old one stays until the new one is complete.
    ///   - whenIdle: waits until the machines have nothing to do, so that a rewind takes less time.
    ///   - progress: the position of the run that creates the checkpoint.
    /// - Throws: ``LabError``, or the fleet's error after cleaning up.
    @discardableResult
    public func create(
        _ name: String, replaces: Bool = false, whenIdle: Bool = false, progress: Checkpoint.Progress? = nil
    ) async throws -> Checkpoint {
        guard Names.isCheckpoint(name) else {
            throw LabError("\"\(name.prefix(80))\" is not a valid checkpoint name: \(Names.checkpointRule)")
        }
        let state = try lab.store.loadUp(lab.name)
        if let old = state.checkpoint(name), !replaces {
            throw LabError(
                "lab \"\(lab.name)\" already has a checkpoint \"\(name)\" from \(old.created.formatted(.iso8601)); "
                    + "choose another name, or replace it with --replace")
        }
        if progress != nil, let old = state.checkpoint(name), old.progress == nil {
            throw LabError(
                "the run would replace your checkpoint \"\(name)\"; remove it first (\(lab.command("checkpoints")) --remove \(name))"
            )
        }
        try await FaultList(lab).dropLostFaults()
        let lock = try await lab.store.lockMachines(lab.name, isShared: false)
        defer { lock.release() }
        // QEMU would complete the requests that a stall holds back.
        try FaultList(lab).refuseDuringHolds("save a checkpoint")
        let machines = try await machinesToSave()
        try await removeIncomplete()
        let running = machines.filter { $0.state == .running }.map(\.name)
        if state.settings.isLight {
            lab.events(.note("Light machines save their files, but not their memory: a rewind is a start after a power failure"))
        }
        if whenIdle, !state.settings.isLight { await IdleWait(fleet: lab.fleet)(running) }
        let faults = try FaultList(lab).all()
        if !faults.isEmpty {
            let names = faults.map(\.fault.description).joined(separator: "; ")
            lab.events(.note("The checkpoint includes the faults in force, which continue after a rewind: \(names)"))
        }
        let answers = await SwarmView.ask(running, of: lab.fleet) { try await $0.availability() ?? "" }
        var checkpoint = Checkpoint(
            name: name, machines: machines.map { .init($0.name, id: $0.id) }, progress: progress,
            // During a fault, the swarm need not become healthy.
            swarm: faults.isEmpty ? try await SwarmHealth.capture(lab, states: answers) : nil)
        checkpoint.faults = faults
        checkpoint.provisioning = state.provisioning
        if state.checkpoints.contains(where: { $0.isComplete && $0.storedName == name }) {
            checkpoint.fleetName = "replacement-\(UUID().uuidString.prefix(8).lowercased())"
        }
        if let progress {
            checkpoint.source = lab.source == state.source ? nil : lab.source
            checkpoint.files = StepChanges.digests(ofFilesIn: lab.topology, file: lab.file, until: progress.step)
        }
        checkpoint.processor = state.settings.isLight ? nil : lab.fleet.processor
        checkpoint.unresponsive = Set(running).subtracting(answers.keys).sorted()
        try updateState { $0.checkpoints.append(checkpoint) }
        for machine in machines { lab.events(.machine(machine.name, "saving checkpoint \"\(name)\"")) }
        do {
            try await lab.fleet.checkpoint(checkpoint.storedName, of: machines.map(\.name))
            try Task.checkCancellation()
        } catch {
            for machine in machines { lab.events(.machineFailed(machine.name, "checkpoint failed")) }
            // If this fails, the next command tries again.
            _ = try? await uninterrupted { try await removeIncomplete() }
            throw error
        }
        checkpoint.isComplete = true
        try updateState { state in
            state.checkpoints.removeAll { $0.storedName == checkpoint.storedName }
            state.markForRemoval(name)
            state.checkpoints.append(checkpoint)
            // A user who saves the lab of a killed run wants to keep it.
            state.isTemporary = lab.isTemporary
        }
        try await removeIncomplete()
        for machine in machines { lab.events(.machineDone(machine.name, "saved in checkpoint \"\(name)\"")) }
        return checkpoint
    }

    /// Gives the checkpoint after the set-up a second name, which saves nothing again.
    ///
    /// - Returns: false if there is none, or if the name is taken.
    func nameLastStage(_ name: String, progress: Checkpoint.Progress) throws -> Bool {
        let state = try lab.store.loadUp(lab.name)
        guard state.checkpoint(name) == nil, var checkpoint = state.stages.last?.checkpoint.flatMap(state.checkpoint) else {
            return false
        }
        checkpoint.fleetName = checkpoint.storedName
        checkpoint.name = name
        checkpoint.progress = progress
        try updateState { $0.checkpoints.append(checkpoint) }
        return true
    }

    /// The machines of the lab, running or off.
    ///
    /// - Throws: ``LabError`` if there is none, or if a machine is in another state.
    private func machinesToSave() async throws -> [FleetMachine] {
        let machines = try await lab.machines()
        guard !machines.isEmpty else {
            throw LabError("lab \"\(lab.name)\" has no machines yet; create them with \(lab.command("up"))")
        }
        if machines.contains(where: \.isSuspended) {
            throw LabError("lab \"\(lab.name)\" is suspended; resume it first (\(lab.command("resume")))")
        }
        let others = machines.filter { $0.state != .running && $0.state != .stopped }
        guard others.isEmpty else {
            throw LabError(
                "a checkpoint needs all machines to be running or off: "
                    + others.map { "\($0.name) is \($0.stateName)" }.joined(separator: ", ")
                    + "; repair them with \(lab.command("up"))")
        }
        return machines
    }

    // MARK: Rewinding

    /// Returns all machines of the lab to a checkpoint and waits until the swarm has recovered.
    ///
    /// - Parameter beforeRecovery: runs when the machines are back, and does what the swarm needs to recover.
    /// - Throws: ``LabError`` if there is no such checkpoint, if machines were added or removed since (nothing is changed
    ///   then), or if the swarm does not recover in time.
    public func rewind(to name: String, beforeRecovery: () async throws -> Void = {}) async throws -> RewindResult {
        let start = Instant.now
        let checkpoint = try find(name)
        try await checkMachines(of: checkpoint)
        try await removeIncomplete()
        if let saved = checkpoint.processor, saved != lab.fleet.processor {
            lab.events(
                .note(
                    "Checkpoint \"\(name)\" was saved with \(saved), and this computer has changed since. If machines crash or hang "
                        + "after the rewind, restart them, and save a new checkpoint"))
        }
        // If interrupted, the lab is a mix of both states. `lab ls` shows it as incomplete, and another rewind repairs it.
        try updateState { state in
            state.isComplete = false
            state.provisioning = checkpoint.provisioning ?? [:]
            state.replaceStages(by: state.stages(in: checkpoint))
        }
        let machines = checkpoint.machines.map(\.name)
        for machine in machines { lab.events(.machine(machine, "rewinding to checkpoint \"\(name)\"")) }
        do {
            try await lab.fleet.rewind(
                to: checkpoint.storedName, of: machines, unresponsive: checkpoint.unresponsive ?? [], log: lab.warnings)
        } catch is CancellationError {
            lab.events(
                .note(
                    "Lab \"\(lab.name)\" may be only partly rewound; repeat the rewind, or repair the lab with \(lab.command("up"))"
                ))
            throw CancellationError()
        } catch {
            for machine in machines { lab.events(.machineFailed(machine, "rewind failed")) }
            throw LabError(
                "cannot rewind lab \"\(lab.name)\" to checkpoint \"\(name)\": \(error)\n"
                    + "The checkpoint still exists; try again with \(lab.command("rewind")) \(name)")
        }
        for machine in machines { lab.events(.machineDone(machine, "rewound to checkpoint \"\(name)\"")) }
        try await FaultList(lab).restore(checkpoint.faults ?? [], savedAt: checkpoint.created)
        if checkpoint.swarm != nil {
            lab.events(.note("Lab \"\(lab.name)\" is back at checkpoint \"\(name)\"; waiting for the swarm to recover"))
        }
        try updateState { $0.suspension = nil }
        try await beforeRecovery()
        let recovery = try await SwarmRecovery(lab, timeout: timeout).wait(for: checkpoint.swarm)
        try updateState { $0.isComplete = true }
        try await PeerLogins(lab).update(after: checkpoint)
        await DockerContext.update(for: lab)
        return RewindResult(
            checkpoint: checkpoint, duration: start.elapsed, recovery: checkpoint.swarm == nil ? nil : recovery)
    }

    /// Returns the reasons why the lab's machines are not those of a checkpoint.
    func changedMachines(since checkpoint: Checkpoint) async throws -> [String] {
        let present = try await lab.machines().filter { $0.state != nil }
        let reasons = checkpoint.machines.compactMap { saved -> String? in
            guard let now = present.first(where: { $0.name == saved.name }) else {
                return "machine \"\(saved.name)\" was removed"
            }
            guard let id = saved.id, let new = now.id, id != new else { return nil }
            return "machine \"\(saved.name)\" was recreated"
        }
        return reasons
            + present.filter { now in !checkpoint.machines.contains { $0.name == now.name } }
            .map { "machine \"\($0.name)\" was added" }
    }

    private func checkMachines(of checkpoint: Checkpoint) async throws {
        let reasons = try await changedMachines(since: checkpoint)
        guard !reasons.isEmpty else { return }
        throw LabError(
            "cannot rewind lab \"\(lab.name)\" to checkpoint \"\(checkpoint.name)\": since then "
                + reasons.joined(separator: ", ")
                + "; nothing was changed\nRemove the checkpoint with lab checkpoints \(lab.name) --remove \(checkpoint.name)")
    }

    // MARK: Removing

    /// - Throws: ``LabError`` if there is no such checkpoint.
    public func remove(_ name: String) async throws {
        _ = try find(name)
        try updateState { $0.markForRemoval(name) }
        try await removeIncomplete()
    }

    /// Cleans up checkpoints whose creation or removal was interrupted. Does nothing if the lab is not up.
    public func removeIncomplete() async throws {
        guard let state = try lab.store.load(lab.name) else { return }
        let incomplete = state.checkpoints.filter { !$0.isComplete }
        guard !incomplete.isEmpty else { return }
        let present = Set(try await lab.fleet.machines().map(\.name))
        for checkpoint in incomplete {
            let machines = checkpoint.machines.map(\.name).filter(present.contains)
            let hasOtherName = state.checkpoints.contains { $0.isComplete && $0.storedName == checkpoint.storedName }
            if !machines.isEmpty, !hasOtherName {
                try await lab.fleet.removeCheckpoint(checkpoint.storedName, of: machines, log: lab.warnings)
            }
            try updateState { $0.checkpoints.removeAll { $0.storedName == checkpoint.storedName && !$0.isComplete } }
        }
    }

    private func updateState(_ change: (inout LabState) -> Void) throws { try lab.store.update(lab.name, change) }
}

extension LabCheckpoints.RewindResult {
    public var description: String {
        "rewound to checkpoint \"\(checkpoint.name)\" in \(duration.brief)"
            + (recovery.map { " (\($0.brief) of it for the swarm to recover)" } ?? "")
    }
}

extension LabState {
    fileprivate mutating func markForRemoval(_ name: String) {
        for index in checkpoints.indices where checkpoints[index].name == name { checkpoints[index].isComplete = false }
    }
}
