import LabFile
import MachineModel

/// Returns a lab to the state after its steps.
///
/// Virtual machines rewind to a checkpoint. Light machines are created again and repeat the steps, because their checkpoints have no
/// memory. So are virtual machines that cannot rewind, for example after a test has removed one.
///
/// On a lab that is up, an earlier test may have changed the machines before this run's steps. The first reset then rewinds to the state
/// before the steps of the first run, and repeats the present ones.
public struct LabReset: Sendable {
    public enum Method: String, Sendable, Encodable { case rewind, recreate }

    private var lab: Workspace

    /// - Parameter run: has the addresses that new machines need.
    public init(_ lab: Workspace, within run: CommandRun? = nil) {
        self.lab = lab
        guard let run else { return }
        self.lab.keepsMachines = run.keepsMachines ?? false
        self.lab.formerAddresses = run.addresses
        self.lab.topology.network = lab.topology.network ?? run.subnet.flatMap { try? IPv4Subnet($0) }
    }

    /// As `lab run --checkpoint-steps` would name it, so that `lab run --from` accepts it.
    private var checkpoint: String { Checkpoint.name(beforeStep: lab.topology.steps.count + 1) }

    private static let beforeSteps = Checkpoint.name(beforeStep: 1)
    private static let start = Checkpoint.Progress(step: 0, name: "")

    /// Saves the state before the steps for later runs, unless a test has changed it.
    func prepareBeforeSteps() async throws {
        guard !lab.topology.steps.isEmpty, try !lab.store.loadUp(lab.name).hasRunTests else { return }
        try await save(Self.beforeSteps, at: Self.start)
    }

    /// Saves the present state as the one after the steps, unless a test has changed it.
    func prepare(at position: Checkpoint.Progress) async throws {
        let state = try lab.store.loadUp(lab.name)
        if !state.hasRunTests {
            try await save(checkpoint, at: position)
        } else if checkpoint != Self.beforeSteps, state.checkpoint(checkpoint) != nil {
            // It has the results of the earlier steps, such as an older build.
            try await LabCheckpoints(lab.quiet).remove(checkpoint)
        }
        try record(hasRunTests: true)
    }

    func record(hasRunTests: Bool) throws {
        var state = try lab.store.loadUp(lab.name)
        state.hasRunTests = hasRunTests
        try lab.store.save(state)
    }

    /// - Returns: also the position after the steps, with the values that they have captured.
    public func run() async throws -> (method: Method, position: Checkpoint.Progress) {
        var method = Method.recreate
        if !lab.topology.isLight {
            let state = try lab.store.loadUp(lab.name)
            let saved = state.checkpoint(checkpoint) ?? state.checkpoint(Self.beforeSteps)
            let checkpoints = LabCheckpoints(lab)
            let changes = if let saved { try await checkpoints.changedMachines(since: saved) } else { [String]() }
            if let saved, let position = saved.progress, changes.isEmpty {
                _ = try await checkpoints.rewind(to: saved.name)
                if saved.name == checkpoint { return (.rewind, position) }
                method = .rewind
            } else {
                let reason = changes.first ?? "checkpoint \"\(checkpoint)\" is gone"
                lab.events(.note("The lab cannot rewind, because \(reason); creating its machines again"))
            }
        }
        if method == .recreate { try await LessonUndo(lab: lab).createAgain() }
        let (position, _) = try await LessonUndo(lab: lab.quiet).repeatSteps(
            after: Self.start, until: lab.topology.steps.count + 1)
        if lab.topology.machines.contains(where: { $0.creation == .steps }) { try await PeerLogins(lab).update() }
        try await save(checkpoint, at: position)
        try record(hasRunTests: true)
        return (method, position)
    }

    private func save(_ name: String, at position: Checkpoint.Progress) async throws {
        guard !lab.topology.isLight, try await !lab.machines().isEmpty else { return }
        let checkpoints = LabCheckpoints(lab.quiet)
        if name == Self.beforeSteps, lab.isNew, try checkpoints.nameLastStage(name, progress: position) { return }
        lab.events(.machine("checkpoint", "saving the machines for lab reset"))
        try await checkpoints.create(name, replaces: true, whenIdle: true, progress: position)
        lab.events(.machineDone("checkpoint", "saved"))
    }
}
