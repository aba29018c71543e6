import LabFile
import MachineHost

/// Tests a lesson before each solution runs: its undo, and its checks against mistakes, alternatives and variants.
struct LessonChecks {
    /// A defect of an exercise that makes running its solution pointless.
    struct Flaw: Error {
        let mismatch: Mismatch
    }

    private let options: ScenarioRun.Options
    private var misjudged: [Mismatch] = []

    init(options: ScenarioRun.Options) {
        self.options = options
    }

    func mayChangeMachines(before step: Step) -> Bool { options.triesUndo || step.exercise != nil }

    /// Returns the ``ExerciseTest/misjudged`` attempts of the last step, and forgets them.
    mutating func takeMisjudged() -> [Mismatch] {
        defer { misjudged = [] }
        return misjudged
    }

    /// - Throws: ``Flaw``, ``StepError`` or `CancellationError`.
    mutating func run(before step: Step, number: Int, in context: inout StepContext) async throws {
        if options.triesUndo { try await tryUndo(before: step, number: number, in: &context) }
        // Parts of an earlier run may have done a selected step already.
        guard options.only == nil, var test = ExerciseTest(of: step, at: ExerciseStart(number: number, context: context)) else {
            return
        }
        defer {
            context = test.start.context
            misjudged = test.misjudged
        }
        if let mismatch = try await test.earlyTick() { throw Flaw(mismatch: mismatch) }
        if options.makesMistakes { try await test.tryAlternatives() }
        if try options.triesVariants(of: step) { try await test.tryVariants() }
        if options.makesMistakes, let mismatch = try await test.misjudgedMistake() { throw Flaw(mismatch: mismatch) }
    }

    /// Saves the machines where a lesson does, and returns to the newest checkpoint before an exercise.
    private func tryUndo(before step: Step, number: Int, in context: inout StepContext) async throws {
        let lab = context.lab
        var start = ExerciseStart(number: number, context: context)
        if try UndoPoints(lab).isDue(after: number - 1) { try await start.saveMachines() }
        guard step.exercise != nil else { return }
        let work = lab.topology.steps.prefix(number - 1).last { $0.exercise?.checks.isEmpty == false && $0.puzzle == nil }
        if !lab.capabilities.savesMemory, let work, work.exercise?.isRestartable == false {
            throw StepError(
                description: "an undo would replace the learner's work in \"\(work.name)\" by the solution, "
                    + "because light machines are not saved after it: set \"restartable: true\"")
        }
        let began = Instant.now
        try await start.undo(fallsBack: false)
        context = start.context
        lab.events(.note("The undo in \"\(step.name)\" took \(began.elapsed.brief)"))
    }
}
