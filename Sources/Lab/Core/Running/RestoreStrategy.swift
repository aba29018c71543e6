import LabFile

/// The part of a ``LabHistory`` that depends on the kind of machine.
protocol RestoreStrategy: Sendable {
    /// True if the processes of the machines continue after a rewind.
    var keepsProcesses: Bool { get }

    /// A state that new machines reach in less time needs no checkpoint.
    var breakEven: Duration { get }

    /// Returns true if a checkpoint after this many steps can bring their state back.
    func canRestore(after count: Int) -> Bool

    /// Saves the machines, unless their present state turns out not to be restorable.
    ///
    /// - Parameter whenIdle: prefers a fast rewind to a fast checkpoint.
    func save(at position: Checkpoint.Progress, whenIdle: Bool) async throws

    /// Returns the machines to a checkpoint, and waits until their swarm works again.
    ///
    /// - Parameter beforeRecovery: runs when the machines are back, and does what the swarm needs to recover.
    func rewind(to checkpoint: Checkpoint, within timeout: Duration, beforeRecovery: () async throws -> Void) async throws
}

/// Virtual machines save their memory, so each state comes back as it was.
struct VirtualMachineRestore: RestoreStrategy {
    let lab: Workspace

    var keepsProcesses: Bool { true }
    var breakEven: Duration { .zero }

    func canRestore(after count: Int) -> Bool { true }

    func save(at position: Checkpoint.Progress, whenIdle: Bool) async throws {
        let name = Checkpoint.name(beforeStep: position.step + 1)
        let checkpoints = LabCheckpoints(lab.quiet)
        if position.step == 0, lab.isNew, try checkpoints.nameLastStage(name, progress: position) { return }
        if whenIdle { lab.events(.machine("checkpoint", "saving the machines")) }
        try await checkpoints.create(name, replaces: true, whenIdle: whenIdle, progress: position)
        if whenIdle { lab.events(.machineDone("checkpoint", "saved")) }
    }

    func rewind(to checkpoint: Checkpoint, within timeout: Duration, beforeRecovery: () async throws -> Void) async throws {
        _ = try await LabCheckpoints(lab, timeout: timeout).rewind(to: checkpoint.name, beforeRecovery: beforeRecovery)
    }
}
