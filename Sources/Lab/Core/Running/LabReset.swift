import LabFile
import MachineModel

/// Returns a lab to the state after its steps.
///
/// Virtual machines rewind to a checkpoint. Light machines are created again and repeat the steps, because their checkpoints have no
/// memory. So are virtual machines that cannot rewind, for example after a test has removed one.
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

    /// Saves the present state as the one after the steps.
    func prepare(at position: Checkpoint.Progress) async throws {
        guard !lab.topology.isLight, try await !lab.machines().isEmpty else { return }
        try await LabCheckpoints(lab.quiet).create(checkpoint, replaces: true, whenIdle: true, progress: position)
    }

    /// - Returns: also the position after the steps, with the values that they have captured.
    public func run() async throws -> (method: Method, position: Checkpoint.Progress) {
        let checkpoints = LabCheckpoints(lab)
        if !lab.topology.isLight {
            let saved = try lab.store.loadUp(lab.name).checkpoint(checkpoint)
            let changes = if let saved { try await checkpoints.changedMachines(since: saved) } else { [String]() }
            if let position = saved?.progress, changes.isEmpty {
                _ = try await checkpoints.rewind(to: checkpoint)
                return (.rewind, position)
            }
            let reason = changes.first ?? "checkpoint \"\(checkpoint)\" is gone"
            lab.events(.note("The lab cannot rewind, because \(reason); creating its machines again"))
        }
        let undo = LessonUndo(lab: lab)
        try await undo.createAgain()
        let (position, _) = try await LessonUndo(lab: lab.quiet)
            .repeatSteps(after: .init(step: 0, name: ""), until: lab.topology.steps.count + 1)
        if lab.topology.machines.contains(where: { $0.creation == .steps }) { try await PeerLogins(lab).update() }
        try await prepare(at: position)
        return (.recreate, position)
    }
}
