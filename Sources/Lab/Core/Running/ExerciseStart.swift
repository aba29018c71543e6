import LabFile
import Processes

/// The state of the machines before an exercise, to which ``SolutionTrials`` return.
///
/// A command that has only created objects of the swarm is taken back by removing them. All others need a ``LessonUndo``.
struct ExerciseStart {
    /// Has the shell session of the present machines.
    private(set) var runner: StepRunner
    private(set) var values: [String: String]
    /// The number of the exercise's step.
    let number: Int
    private var isSaved = false
    private var place: Step.Place?
    /// The swarm's objects as the exercise's machine lists them; nil if it is no manager.
    private var objects: Set<Substring>?

    private var lab: Workspace { runner.lab }

    /// Services come first, because they use the others.
    private static let removableKinds: [Substring] = ["service", "network", "secret", "config"]

    init(number: Int, runner: StepRunner, values: [String: String]) {
        (self.number, self.runner, self.values) = (number, runner, values)
    }

    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func save(for solution: Step) async throws {
        if !isSaved, !lab.topology.isLight || lab.topology.isRestartable(after: number - 1) {
            try await runner.createCheckpoint(before: number, values)
        }
        (isSaved, place) = (true, solution.place)
        objects = await listObjects()
    }

    /// Returns true if a command that has failed has left everything as it was.
    func isUnchanged(byFailed step: Step) async -> Bool {
        guard case .run(let text, _) = step.action, CommandOutline(text).commands.count == 1 || changesOnlyObjects(step) else {
            return false
        }
        return await listObjects() == objects
    }

    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func restore(after step: Step) async throws {
        if runner.isOver { throw StepError(description: "the run timed out") }
        if changesOnlyObjects(step), await removeNewObjects() { return }
        do {
            let (position, session) = try await LessonUndo(lab: lab.quiet).back(toStep: number)
            runner = StepRunner(lab: lab, session: session, deadline: runner.deadline, writer: runner.writer)
            values = lab.values(at: position)
        } catch {
            try Task.checkCancellation()
            throw StepError(description: "cannot return to the start of the exercise: \(error)")
        }
        objects = await listObjects()
    }

    private func changesOnlyObjects(_ step: Step) -> Bool {
        guard case .run(let text, let place) = step.action, place == self.place, objects != nil else { return false }
        return CommandOutline(text).isAbout(CommandOutline.swarmObjects.union(["network"]))
    }

    /// Returns false if that does not restore the swarm.
    private func removeNewObjects() async -> Bool {
        guard let objects, let present = await listObjects(), present.isSuperset(of: objects) else { return false }
        let new = present.subtracting(objects).map { $0.split(separator: " ").prefix(2) }.filter { $0.count == 2 }
        let words = Self.removableKinds.flatMap { kind in new.filter { $0.first == kind }.joined() }
        return await listObjects(afterRemoving: words.map(String.init)) == objects
    }

    private func listObjects(afterRemoving words: [String] = []) async -> Set<Substring>? {
        guard case .machine(let name) = place else { return nil }
        let script = ShellScript(PackageResources.swarm_objects_sh).text(with: words)
        let result = try? await OutputLimit(bytes: StepRunner.maxOutput).run({ _, _ in }) { [lab] in
            try await lab.fleet.run(script, on: name, input: nil, timeout: .seconds(60), output: $0)
        }
        // A manager lists at least itself.
        guard let result, result.succeeded, !result.text.isEmpty else { return nil }
        return Set(result.text.split(separator: "\n"))
    }
}
