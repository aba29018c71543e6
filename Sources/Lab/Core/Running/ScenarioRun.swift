import Foundation
import LabFile
import MachineHost

/// Runs the scenario of a lab that is up, and then its tests, and reports each result.
public final class ScenarioRun {
    public struct Options: Sendable {
        /// Continues after failed steps, whatever the steps specify.
        public var continues: Bool
        /// Runs only steps whose name matches.
        public var only: Pattern?
        /// Time limit for all steps together.
        public var timeout: Duration?
        /// Creates a checkpoint before each step, named `step-N`.
        public var createsCheckpoints: Bool
        /// The traces to save of each failed step.
        public var failures: FailureRecorder.Options
        /// Scripts on this computer that run after the steps, each from the same state of the machines.
        public var scripts: [URL]
        /// Runs after the steps, in place of scripts.
        public var command: TestCommand?
        /// Makes the typical mistakes of each exercise, and does its alternatives, before its solution.
        public var makesMistakes = true
        /// Tries the variants of the solutions of the steps whose name matches.
        public var variants: Pattern?
        /// Begins each exercise with a learner's undo.
        public var triesUndo = false

        public init(
            continues: Bool = false, only: Pattern? = nil, timeout: Duration? = nil, createsCheckpoints: Bool = false,
            failures: FailureRecorder.Options = .init(), scripts: [URL] = []
        ) {
            self.continues = continues
            self.only = only
            self.timeout = timeout
            self.createsCheckpoints = createsCheckpoints
            self.failures = failures
            self.scripts = scripts
        }
    }

    private let lab: Workspace
    private let options: Options
    private let deadline: Instant?
    private let tests: [Step]
    private var reporter: RunReporter
    private var checks: LessonChecks
    /// The numbers of the steps that the options select.
    private let selected: Set<Int>
    private var writing: Task<Void, Never>?

    private var steps: [Step] { lab.topology.steps }

    /// True if a test may need a reset.
    private var mayReset: Bool { (options.command != nil || options.scripts.count > 1) && options.only == nil }

    /// - Throws: an error if a pattern of the options cannot be matched.
    init(_ lab: Workspace, options: Options = .init()) throws {
        self.lab = lab
        self.options = options
        deadline = options.timeout.map { Instant.now + $0 }
        let scripts = options.scripts.map { Step(script: $0, isStrict: lab.topology.isStrict) }
        tests = options.command.map { [Step(name: $0.text, action: .check)] } ?? scripts
        reporter = RunReporter(lab, options: options, count: lab.topology.steps.count + tests.count, deadline: deadline)
        checks = LessonChecks(options: options)
        let all = lab.topology.steps + tests
        selected = Set(try all.indices.filter { try options.selects(all[$0], in: lab.topology) }.map { $0 + 1 })
    }

    /// Runs the steps after a position in order. If the task is cancelled, the report marks the run as interrupted.
    ///
    /// - Parameter checkpoint: the name of the checkpoint that the machines have returned to.
    /// - Throws: an error if the run cannot start.
    func run(from start: Arrival, checkpoint: String = "") async throws -> RunReport {
        reporter.addSecrets(among: lab.values(at: start.progress))
        for (number, step) in zip(1..., steps.prefix(start.progress.step)) {
            await reporter.skip(step, number: number, because: "before checkpoint \"\(checkpoint)\"")
        }
        defer { writing?.cancel() }
        let planner = Planner(lab)
        var loop = StepLoop(lab, planner: planner, from: start)
        let remaining = planner.outline.steps(after: .step(start.progress.step), upTo: .step(steps.count))
        let end = try await loop.run(remaining, observer: self)
        writing?.cancel()
        await runTests(after: end)
        await writing?.value
        return reporter.finishedReport()
    }

    // MARK: Tests

    private func runTests(after end: Arrival) async {
        reporter.skipRemainingAfterFailure()
        for (index, test) in tests.enumerated() {
            let number = steps.count + index + 1
            let script = test.isScript ? options.scripts[index] : nil
            guard await reporter.begin(test, number: number, script: script, isSelected: selected.contains(number)) else {
                continue
            }
            var outcome: Result<StepResult, any Error>
            do {
                if let command = options.command {
                    outcome = .success(try await run(command, as: test, number: number, after: end))
                } else {
                    outcome = .success(try await runScript(test, index: index, after: end))
                }
            } catch {
                outcome = .failure(error)
            }
            outcome = await verifyingFaults(outcome, of: test)
            await reporter.finish(test, number: number, script: script, outcome: outcome, values: lab.values(at: end.progress))
        }
    }

    private func run(_ command: TestCommand, as test: Step, number: Int, after end: Arrival) async throws -> StepResult {
        let began = Instant.now
        try await prepare(end, for: "the lab for the command", needsResetPoint: true)
        let (status, verdict) = try await command.run(on: lab, at: end.progress, until: deadline)
        var result = StepResult(
            number: number, name: test.name, verdict: verdict, duration: began.elapsed, tries: 1, command: command.text)
        result.exitStatus = status
        return result
    }

    private func runScript(_ script: Step, index: Int, after end: Arrival) async throws -> StepResult {
        let subject = "the machines for the script"
        if index == 0 {
            // A later run needs the snapshot of a lab that stays up.
            let isNeeded = mayReset || !lab.isTemporary && lab.capabilities.savesMemory
            try await prepare(end, for: subject, needsResetPoint: isNeeded)
        }
        let (progress, session) = try await StepError.wrapping("cannot prepare \(subject)") {
            let progress = index == 0 ? end.progress : try await LabBuilder(lab.quiet).resetForTest().progress
            return (progress, try await HostSession.forTests(of: lab, content: progress.session))
        }
        // Steps that a reset has repeated may have captured other values.
        var values = lab.values(at: progress)
        reporter.addSecrets(among: values)
        return try await StepRunner(lab: lab, session: session, deadline: deadline)
            .run(script, number: steps.count + index + 1, values: &values)
    }

    /// Hands the machines over to tests.
    private func prepare(_ end: Arrival, for subject: String, needsResetPoint: Bool) async throws {
        try await StepError.wrapping("cannot prepare \(subject)") {
            if needsResetPoint { try await ResetPoints(lab).save(end) }
            try lab.record(.drifted(.tests))
        }
    }

    /// Fails a step during which a fault was lifted, and lets machines that it has created log in to each other.
    private func verifyingFaults(_ outcome: Result<StepResult, any Error>, of step: Step) async -> Result<StepResult, any Error> {
        do {
            var result = try outcome.get()
            if result.verdict == .passed, let undone = try await FaultList(lab).undoneFaults(since: reporter.stepStarted) {
                result.verdict = .error(undone)
                result.exitStatus = nil
            }
            if lab.topology.machines.contains(where: { $0.creation == .steps }), case .run(_, on: .host) = step.action {
                try await PeerLogins(lab).update()
            }
            return .success(result)
        } catch {
            return .failure(error)
        }
    }
}

extension ScenarioRun: ScenarioObserver {
    func makeContext(for lab: Workspace, at progress: ScenarioProgress) throws -> StepContext {
        var context = try StepContext(of: lab, at: progress, deadline: deadline)
        let writer = lab.topology.writes.map { LabWriter($0, runner: context.runner) }
        writing = writer.map { writer in Task { await writer.run() } }
        context.runner.writer = writer
        context.runner.isUninterrupted = true
        return context
    }

    func willRun(_ step: Step, number: Int, in context: inout StepContext, after arrival: inout Arrival) async throws -> Step? {
        guard await reporter.begin(step, number: number, isSelected: selected.contains(number)) else { return nil }
        arrival.progress = context.progress(after: number - 1)
        if mayReset, !lab.capabilities.savesMemory, !reporter.hasFailure { try await ResetPoints(lab).save(arrival) }
        if options.createsCheckpoints { try await createCheckpoint(after: arrival) }
        reporter.restartClock()
        if checks.mayChangeMachines(before: step) { arrival.drift = max(arrival.drift, .steps) }
        try await checks.run(before: step, number: number, in: &context)
        return step
    }

    func didRun(_ step: Step, number: Int, outcome: Result<StepResult, any Error>, in context: StepContext) async {
        let outcome = await verifyingFaults(outcome, of: step)
        await reporter.finish(step, number: number, outcome: outcome, misjudged: checks.takeMisjudged(), values: context.values)
    }

    func scenarioDidPause(in lab: Workspace) {}

    private func createCheckpoint(after arrival: Arrival) async throws {
        try await StepError.wrapping("cannot create the checkpoint before the step") {
            let request = SnapshotManager.Request.before(stepAfter: arrival.progress, drift: arrival.drift)
            guard try await !lab.machines().isEmpty else {
                return lab.events(.note("No checkpoint \(request.name): there is no machine yet"))
            }
            try await SnapshotManager(lab.quiet).take(request)
        }
    }
}

extension ScenarioRun.Options {
    fileprivate func selects(_ step: Step, in topology: Topology) throws -> Bool {
        if let only { return try step.names.contains(where: only.matches) }
        // An exercise needs those before it, but a puzzle needs no other one.
        guard variants != nil, let puzzle = step.puzzle else { return true }
        return try topology.steps.contains { try $0.puzzle == puzzle && $0.exercise != nil && triesVariants(of: $0) }
    }

    func triesVariants(of step: Step) throws -> Bool { try step.names.contains { try variants?.matches($0) == true } }
}
