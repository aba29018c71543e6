import Foundation
import LabFile
import MachineModel

/// Returns a lab to the state after its steps, and knows which checkpoints no test has touched.
///
/// On a lab that is up, an earlier test may have changed the machines before this run's steps. The first reset then returns to the state
/// before the steps of the first run, and repeats the present ones.
public struct LabReset: Sendable {
    private var lab: Workspace

    private var history: LabHistory { LabHistory(lab, for: .tests) }
    private var stepCount: Int { lab.topology.steps.count }

    /// - Parameter run: has the addresses that new machines need.
    public init(_ lab: Workspace, within run: CommandRun? = nil) {
        self.lab = lab
        guard let run else { return }
        self.lab.keepsMachines = run.keepsMachines ?? false
        self.lab.formerAddresses = run.addresses
        self.lab.topology.network = lab.topology.network ?? run.subnet.flatMap { try? MachineSubnet($0) }
    }

    /// As `lab run --checkpoint-steps` would name it, so that `lab run --from` accepts it.
    private var afterSteps: String { Checkpoint.name(beforeStep: stepCount + 1) }

    private static let beforeSteps = Checkpoint.name(beforeStep: 1)

    /// Saves the state before the steps for later runs, unless a test has changed it.
    func prepareBeforeSteps() async throws {
        guard stepCount > 0, history.keepsProcesses, try !lab.store.loadUp(lab.name).hasRunTests else { return }
        try await history.save(at: .start)
    }

    /// Saves light machines if their resets begin at this position. Only a new lab is known to have nothing but the results of its steps.
    func prepareRestart(at position: Checkpoint.Progress) async throws {
        guard !history.keepsProcesses, lab.isNew else { return }
        let age = Date().timeIntervalSince(try lab.store.loadUp(lab.name).created)
        try await history.save(at: position, buildTime: .seconds(age))
    }

    /// Removes what ``prepareRestart(at:)`` has saved for the steps of an earlier run.
    func forgetRestartPoint() async throws {
        for checkpoint in try lab.store.loadUp(lab.name).checkpoints where checkpoint.isRestartPoint && checkpoint.isComplete {
            try await LabCheckpoints(lab.quiet).remove(checkpoint.name)
        }
    }

    /// Saves the present state as the one after the steps, unless a test has changed it.
    func prepare(at position: Checkpoint.Progress) async throws {
        let state = try lab.store.loadUp(lab.name)
        if !state.hasRunTests {
            if history.keepsProcesses { try await history.save(at: position) }
        } else if stepCount > 0, state.checkpoint(afterSteps) != nil {
            // It has the results of the earlier steps, such as an older build.
            try await LabCheckpoints(lab.quiet).remove(afterSteps)
        }
        try record(hasRunTests: true)
    }

    func record(hasRunTests: Bool) throws { try lab.store.update(lab.name) { $0.hasRunTests = hasRunTests } }

    package func run() async throws -> LabHistory.Arrival {
        let saved = try lab.store.loadUp(lab.name).checkpoints.filter { checkpoint in
            checkpoint.isComplete
                && (history.keepsProcesses
                    ? [afterSteps, Self.beforeSteps].contains(checkpoint.name) : checkpoint.isRestartPoint)
        }
        if saved.isEmpty, history.keepsProcesses {
            lab.events(.note("The lab cannot rewind, because checkpoint \"\(afterSteps)\" is gone; creating its machines again"))
        }
        let arrival = try await history.restore(after: stepCount, from: saved)
        try record(hasRunTests: true)
        return arrival
    }
}
