import Basics
import Foundation
import LabFile
import MachineHost
import MachineModel

/// Saves a lab after some of its steps, and returns it there, whatever has happened to its machines since.
///
/// The way back is a rewind to the nearest checkpoint, or else new machines, followed by the remaining steps. A ``RestoreStrategy`` decides
/// which states a checkpoint can bring back.
package struct LabHistory: Sendable {
    package enum Purpose: Sendable {
        /// A test needs the very state that the steps have left.
        case tests
        /// A learner needs a state in which the earlier exercises are done.
        case lesson
    }

    package enum Method: String, Sendable, Encodable { case rewind, recreate }

    /// The result of a return.
    package struct Arrival: Sendable {
        package var method: Method
        /// Has the values that the steps have captured, and the session of their commands on the host.
        package var position: Checkpoint.Progress
    }

    let lab: Workspace
    let purpose: Purpose
    let strategy: any RestoreStrategy
    /// The time limit for the swarm to recover after a rewind.
    package var timeout = Duration.seconds(120)

    package init(_ lab: Workspace, for purpose: Purpose) {
        self.lab = lab
        self.purpose = purpose
        strategy = lab.topology.isLight ? LightMachineRestore(lab: lab, purpose: purpose) : VirtualMachineRestore(lab: lab)
    }

    /// True if the processes of the machines continue after a rewind.
    package var keepsProcesses: Bool { strategy.keepsProcesses }

    /// Returns the last number of finished steps, up to a limit, whose state a checkpoint can bring back.
    func lastRestorableStep(upTo count: Int) -> Int? { (0...count).last(where: strategy.canRestore) }

    /// Saves the machines at their present position, if that can bring its state back.
    ///
    /// - Parameter buildTime: the time in which new machines have reached this position, if it is known.
    package func save(at position: Checkpoint.Progress, buildTime: Duration? = nil) async throws {
        if let buildTime, buildTime < strategy.breakEven { return }
        guard strategy.canRestore(after: position.step), FaultList(lab).holds.isEmpty, try await !lab.machines().isEmpty else {
            return
        }
        try await strategy.save(at: position, whenIdle: purpose == .tests)
    }

    /// Returns the lab to the state after a number of steps.
    ///
    /// - Parameters:
    ///   - checkpoints: those that the caller trusts to have the state of their position.
    ///   - fallsBack: tries earlier checkpoints and new machines after a checkpoint has failed.
    package func restore(after count: Int, from checkpoints: [Checkpoint], fallsBack: Bool = true) async throws -> Arrival {
        let state = try lab.store.loadUp(lab.name)
        // Set-up steps that were appended later can only follow a checkpoint from before the first step.
        func lacksSetup(_ checkpoint: Checkpoint) -> Bool { state.setupSteps(in: checkpoint) < lab.topology.setup.count }
        let usable = checkpoints.filter { !lacksSetup($0) || $0.progress?.step == 0 }.compactMap { checkpoint in
            checkpoint.progress.map { (checkpoint: checkpoint, position: $0.adapted(to: lab.topology.steps)) }
        }
        .filter { $0.position.step <= count && strategy.canRestore(after: $0.position.step) }
        for (checkpoint, position) in usable.sorted(by: { $0.position.step > $1.position.step }) {
            do {
                try await rewind(to: checkpoint, at: position)
                let start = lacksSetup(checkpoint) ? try await completeSetup() : position
                return Arrival(method: .rewind, position: try await advance(from: start, until: count, builtSince: nil))
            } catch let error as ChangedMachines where fallsBack {
                lab.events(.note("The lab cannot rewind, because \(error); creating its machines again"))
                break
            } catch {
                try Task.checkCancellation()
                // New machines would not help a full disk, or a step that fails.
                guard fallsBack, purpose == .lesson || !keepsProcesses else { throw error }
                lab.events(.note("\(error)"))
            }
        }
        if purpose == .lesson, !keepsProcesses { try protectOwnCheckpoints() }
        let start = try await recreateMachines()
        return Arrival(method: .recreate, position: try await advance(from: .start, until: count, builtSince: start))
    }

    private func rewind(to checkpoint: Checkpoint, at position: Checkpoint.Progress) async throws {
        guard purpose == .tests else { return try await rewindLesson(to: checkpoint, at: position) }
        if let change = try await LabCheckpoints(lab).changedMachines(since: checkpoint).first {
            throw ChangedMachines(description: change)
        }
        try await strategy.rewind(to: checkpoint, within: timeout) {}
    }

    /// Runs the set-up steps that the rewound machines lack, and saves the result for the next return.
    private func completeSetup() async throws -> Checkpoint.Progress {
        let setup = LabSetup(lab: lab, checkpoints: nil, project: ProjectTree(of: lab))
        try await setup.begin(with: StageKey())
        _ = try await setup.run()
        try await save(at: .start)
        return .start
    }

    /// Repeats steps, and saves the machines on the way for the next return.
    ///
    /// - Parameter builtSince: the instant at which the machines were created; nil after a rewind.
    private func advance(from start: Checkpoint.Progress, until count: Int, builtSince: Instant?) async throws
        -> Checkpoint.Progress
    {
        var position = start
        let repetition = StepRepetition(lab: purpose == .tests ? lab.quiet : lab, until: count, isUndo: purpose == .lesson)
        // A lesson saves virtual machines while the learner already works.
        let savesNow = purpose == .tests || !keepsProcesses
        if savesNow, let step = lastRestorableStep(upTo: count), step > start.step || builtSince != nil {
            position = try await repetition.run(from: position, until: step)
            try await save(at: position, buildTime: builtSince?.elapsed)
        }
        return try await repetition.run(from: position, until: count)
    }

    // MARK: New machines

    /// Replaces all machines by new ones with the same addresses, which commands on the user's screen contain.
    ///
    /// - Returns: the instant at which the old ones were gone.
    @discardableResult
    package func recreateMachines() async throws -> Instant {
        guard !lab.keepsMachines else {
            throw LabError(
                "that needs new machines, but lab \"\(lab.name)\" was up before the run, and its volumes and checkpoints would be lost; "
                    + "give the run machines of its own with --instance NAME, or let it replace these with --in-place")
        }
        let old = try await lab.machines()
        try await removeMachines()
        let start = Instant.now
        do { _ = try await LabStart(lab(atAddressesOf: old)).run() } catch {
            try Task.checkCancellation()
            // Another lab may have taken the subnet meanwhile.
            _ = try await LabStart(lab).run()
        }
        return start
    }

    /// Removes all machines, with their checkpoints and faults. The lab stays up.
    package func removeMachines() async throws {
        try lab.store.update(lab.name) { state in
            state.stages = []
            for index in state.checkpoints.indices { state.checkpoints[index].isComplete = false }
        }
        try await remove(lab.machines().map(\.name))
        try await LabCheckpoints(lab).removeIncomplete()
        try? FileManager.default.removeItem(at: lab.store.faultFile(lab.name))
    }

    func remove(_ machines: [String]) async throws {
        try await forEachConcurrently(machines, limit: 4) { [lab] name in
            lab.events(.machine(name, "removing"))
            try await lab.fleet.remove(name)
        }
    }

    private func lab(atAddressesOf machines: [FleetMachine]) -> Workspace {
        var lab = lab
        lab.formerAddresses = machines.reduce(into: lab.formerAddresses) { $0[$1.name] = $0[$1.name] ?? $1.reservedAddress }
        lab.topology.network = lab.topology.network ?? machines.lazy.compactMap(\.subnet).first.flatMap { try? MachineSubnet($0) }
        return lab
    }
}

/// The lab's machines are not those of a checkpoint.
private struct ChangedMachines: Error, CustomStringConvertible {
    let description: String
}
