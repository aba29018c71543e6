import Foundation
import LabFile

/// The state of the machines before an exercise, to which an ``ExerciseTest`` returns.
///
/// Commands that only change the swarm's objects and the user's files are taken back in place. All others need an undo.
struct ExerciseStart {
    /// Has the shell session of the present machines.
    private(set) var context: StepContext
    /// The number of the exercise's step.
    let number: Int
    private var hasCheckpoint = false
    /// The machine that has saved its objects and files for the current attempt.
    private var savedOn: String?

    var runner: StepRunner { context.runner }
    var values: [String: String] { context.values }
    private var lab: Workspace { context.lab }

    init(number: Int, context: StepContext) {
        self.number = number
        self.context = context
    }

    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func save(before attempt: Step) async throws {
        if !hasCheckpoint { try await saveMachines() }
        (hasCheckpoint, savedOn) = (true, nil)
        if case .machine(let name) = attempt.place, await ask(name, to: "save") { savedOn = name }
    }

    /// - Throws: ``StepError``, or `CancellationError`.
    func saveMachines() async throws {
        try await StepError.wrapping("cannot create the checkpoint before the step") {
            try await UndoPoints(lab).save(at: context.progress(after: number - 1))
        }
    }

    /// Returns true if a command that has failed has left everything as it was.
    func isUnchanged(byFailed attempt: Step) async -> Bool {
        guard case .run(let text, _) = attempt.action, case let outline = CommandOutline(text) else { return false }
        guard savedOn != nil else { return outline.isSimple }
        return outline.isSimple || outline.changesOnlyObjectsAndFiles ? await isUnchanged() : false
    }

    /// Returns true if the swarm's objects and the user's files are known to be as they were saved.
    func isUnchanged() async -> Bool {
        guard let savedOn else { return false }
        return await ask(savedOn, to: "compare")
    }

    /// Returns false if the attempt needs ``undo(fallsBack:)``. A service then has the attempt's spec as its previous one.
    func restoreInPlace(after attempt: Step) async -> Bool {
        guard case .run(let text, _) = attempt.action, CommandOutline(text).changesOnlyObjectsAndFiles, let savedOn else {
            return false
        }
        return await ask(savedOn, to: "restore")
    }

    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func undo(fallsBack: Bool = true) async throws {
        if runner.isOver { throw StepError(description: "the run timed out") }
        context = try await StepError.wrapping("cannot return to the start of the exercise") {
            let arrival = try await LabBuilder(lab.quiet).reach(.step(number - 1), from: .undoPoint(fallsBack: fallsBack))
            var restored = try StepContext(of: lab, at: arrival.progress, deadline: runner.deadline)
            restored.runner.writer = runner.writer
            return restored
        }
    }

    private func ask(_ machine: String, to verb: String) async -> Bool {
        let result = try? await OutputLimit(bytes: StepRunner.maxOutput).run({ _, _ in }) { [lab] in
            try await lab.fleet.shells.run(
                "python3 -I - \(verb)", on: machine, input: Data(PackageResources.exercise_start_py), timeout: .seconds(60),
                output: $0)
        }
        return result?.succeeded == true
    }
}
