import Basics
import Foundation
import LabFile
import MachineHost

/// Takes, lists and removes the snapshots of a lab. The lab's state records each one before it is taken and until it is removed, so
/// that the next command can clean up after an interruption.
public struct SnapshotManager: Sendable {
    /// The description of a new snapshot.
    struct Request: Sendable {
        let kind: Snapshot.Kind
        let name: String
        /// The position of the run that takes the snapshot; nil keeps the recorded one.
        var progress: ScenarioProgress?
        /// The drift that the run knows; nil keeps the recorded one.
        var drift: Drift?
        /// Waits until the machines have nothing to do, so that a rewind takes less time.
        var waitsUntilIdle = false
        var mountedNodes: [String]?
        var missReason: String?

        static func before(stepAfter progress: ScenarioProgress, drift: Drift?) -> Request {
            Request(kind: .step, name: Snapshot.name(beforeStep: progress.step + 1), progress: progress, drift: drift)
        }
    }

    let lab: Workspace
    let timeout: Duration

    /// - Parameter timeout: time limit for the swarm to recover after a rewind.
    public init(_ lab: Workspace, timeout: Duration = .seconds(120)) {
        self.lab = lab
        self.timeout = timeout
    }

    /// Returns the complete snapshots that users see, oldest first.
    ///
    /// - Throws: ``LabError`` if the lab is not up.
    public func checkpoints() throws -> [Snapshot] { try lab.state().snapshots.filter { $0.isComplete && $0.kind.isCheckpoint } }

    /// - Throws: ``LabError`` with the existing names if there is no such checkpoint.
    public func find(_ name: String) throws -> Snapshot {
        let checkpoints = try checkpoints()
        if let checkpoint = checkpoints.first(where: { $0.name == name }) { return checkpoint }
        let names = checkpoints.map(\.name)
        guard !names.isEmpty else {
            throw LabError(
                "lab \"\(lab.name)\" has no checkpoints; create one with lab checkpoint \(lab.name) NAME")
        }
        let meant = Spelling.closest(to: name, among: names).map { "; did you mean \"\($0)\"?" } ?? ""
        throw LabError(
            "lab \"\(lab.name)\" has no checkpoint \"\(name)\"\(meant)\nIts checkpoints: \(names.joined(separator: ", "))")
    }

    // MARK: Taking

    /// Creates a checkpoint for the user.
    ///
    /// - Parameters:
    ///   - replaces: replaces an existing checkpoint of the same name.
    ///   - whenIdle: waits until the machines have nothing to do, so that a rewind takes less time.
    /// - Throws: ``LabError``, or the fleet's error after cleaning up.
    @discardableResult
    public func create(_ name: String, replaces: Bool = false, whenIdle: Bool = false) async throws -> Snapshot {
        try Self.validate(name)
        if let old = try lab.state().snapshot(name), !replaces {
            throw LabError(
                "lab \"\(lab.name)\" already has a checkpoint \"\(name)\" from \(old.created.formatted(.iso8601)); "
                    + "choose another name, or replace it with --replace")
        }
        return try await take(Request(kind: .manual, name: name, waitsUntilIdle: whenIdle))
    }

    /// - Throws: ``LabError`` if a user may not give a checkpoint this name.
    public static func validate(_ name: String) throws {
        guard Names.isCheckpoint(name) else {
            throw LabError("\"\(name.prefix(80))\" is not a valid checkpoint name: \(Names.checkpointRule)")
        }
    }

    /// Saves the state of all machines. A snapshot of the same name stays until the new one is complete.
    ///
    /// - Parameter attach: saves further files with the snapshot, which is incomplete until then.
    /// - Throws: ``LabError``, or the fleet's error after cleaning up.
    @discardableResult
    func take(_ request: Request, attach: (Snapshot) async throws -> Void = { _ in }) async throws -> Snapshot {
        let name = request.name
        if request.kind != .manual, try lab.state().snapshot(name)?.kind == .manual {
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
        var snapshot = try await describe(machines, for: request)
        try lab.record(.snapshotStarted(snapshot))
        for machine in machines { lab.events(.machine(machine.name, "saving checkpoint \"\(name)\"")) }
        do {
            try await lab.fleet.snapshots.checkpoint(snapshot.storedName, of: machines.map(\.name))
            try Task.checkCancellation()
            try await attach(snapshot)
        } catch {
            for machine in machines { lab.events(.machineFailed(machine.name, "checkpoint failed")) }
            // If this fails, the next command tries again.
            _ = try? await uninterrupted { try await removeIncomplete() }
            throw error
        }
        try lab.record(.snapshotFinished(snapshot, lab.scope.lifetime))
        snapshot.isComplete = true
        try await removeIncomplete()
        for machine in machines { lab.events(.machineDone(machine.name, "saved in checkpoint \"\(name)\"")) }
        return snapshot
    }

    /// Records a snapshot that shares the data of the cache's last one, which saves nothing again. The caller knows that the
    /// machines have not changed since.
    ///
    /// - Returns: false if the name is taken, if the cache has no snapshot of the current state, or if each rewind to it would start
    ///   the daily jobs of a cloud image.
    func shareCacheSnapshot(_ request: Request) throws -> Bool {
        let state = try lab.state()
        guard state.snapshot(request.name) == nil, var snapshot = state.cachedChain.last,
            snapshot.history.lastRecord == state.history.lastRecord, !lab.startsMaintenance(afterJumpFrom: snapshot.created)
        else { return false }
        snapshot.name = request.name
        snapshot.kind = request.kind
        snapshot.history = history(for: request, in: state)
        try lab.record(.snapshotFinished(snapshot, lab.scope.lifetime))
        return true
    }

    private func describe(_ machines: [FleetMachine], for request: Request) async throws -> Snapshot {
        let running = machines.filter { $0.state == .running }.map(\.name)
        let savesMemory = lab.capabilities.savesMemory
        if !savesMemory {
            lab.events(.note("Light machines save their files, but not their memory: a rewind is a start after a power failure"))
        }
        if request.waitsUntilIdle, savesMemory { await IdleWait(fleet: lab.fleet)(running) }
        let faults = try FaultList(lab).all()
        if !faults.isEmpty {
            let names = faults.map(\.fault.description).joined(separator: "; ")
            lab.events(.note("The checkpoint includes the faults in force, which continue after a rewind: \(names)"))
        }
        let responses = await lab.fleet.engines.ask(running) { try await $0.availability() ?? "" }
        // During a fault, the swarm need not become healthy.
        let swarm = faults.isEmpty ? try await RecoveryTarget.capture(lab, states: responses) : nil
        let state = try lab.state()
        let isNameInUse = state.snapshots.contains { $0.storedName == request.name }
        return Snapshot(
            name: request.name, kind: request.kind,
            storedName: isNameInUse ? "replacement-\(UUID().uuidString.prefix(8).lowercased())" : request.name,
            machines: machines.map { .init($0.name, id: $0.id) }, history: history(for: request, in: state),
            processor: savesMemory ? lab.fleet.host.processor : nil, swarm: swarm, faults: faults,
            unresponsive: Set(running).subtracting(responses.keys).sorted(), provisioning: state.provisioning,
            mountedNodes: request.mountedNodes, missReason: request.missReason)
    }

    private func history(for request: Request, in state: LabState) -> History {
        var history = state.history
        history.drift = request.drift ?? history.drift
        if let progress = request.progress {
            let files = NamedFiles.digests(of: lab.topology, file: lab.file, until: progress.step)
            history.scenario = ScenarioRecord(progress, of: lab.topology, files: files, run: lab.scope.id)
        }
        return history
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

    // MARK: Removing

    /// - Throws: ``LabError`` if there is no such checkpoint.
    public func remove(_ name: String) async throws {
        try lab.record(.snapshotsExpired(names: [find(name).name]))
        try await removeIncomplete()
    }

    /// Removes the snapshots that expire on an occasion.
    @discardableResult
    func prune(for occasion: Retention) async throws -> [Snapshot] {
        let expired = occasion.expired(in: try lab.state())
        try lab.record(.snapshotsExpired(names: expired.map(\.name)))
        try await removeIncomplete()
        return expired
    }

    /// Cleans up snapshots whose creation or removal was interrupted. Does nothing if the lab is not up.
    public func removeIncomplete() async throws {
        guard let state = try lab.store.load(lab.name) else { return }
        let incomplete = state.snapshots.filter { !$0.isComplete }
        guard !incomplete.isEmpty else { return }
        let present = Set(try await lab.fleet.lifecycle.machines().map(\.name))
        for snapshot in incomplete {
            let machines = snapshot.machines.map(\.name).filter(present.contains)
            let isShared = state.snapshots.contains { $0.isComplete && $0.storedName == snapshot.storedName }
            if !machines.isEmpty, !isShared {
                try await lab.fleet.snapshots.removeCheckpoint(snapshot.storedName, of: machines, log: lab.warnings)
            }
            try lab.record(.snapshotRemoved(storedName: snapshot.storedName))
        }
    }
}
