import Foundation
import LabFile
import MachineHost

/// Runs the steps of a lab that is up.
public struct LabRunner: Sendable {
    public struct Options: Sendable {
        /// Continues after failed steps, whatever the steps specify.
        public var continues: Bool
        /// Runs only steps whose name matches.
        public var only: Pattern?
        /// Time limit for all steps together.
        public var timeout: Duration?
        /// Creates a checkpoint before each step, named `step-N`.
        public var createsCheckpoints: Bool
        /// The current checkpoint of the lab. Only the steps after it run.
        public var from: Checkpoint?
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
            from: Checkpoint? = nil, failures: FailureRecorder.Options = .init(), scripts: [URL] = []
        ) {
            self.continues = continues
            self.only = only
            self.timeout = timeout
            self.createsCheckpoints = createsCheckpoints
            self.from = from
            self.failures = failures
            self.scripts = scripts
        }
    }

    let lab: Workspace
    let options: Options

    private static let interrupted = "the run was interrupted"

    public init(_ lab: Workspace, options: Options = .init()) {
        self.lab = lab
        self.options = options
    }

    /// Runs the steps in order. If the task is cancelled, the report marks the run as interrupted.
    ///
    /// - Throws: an error if the run cannot start.
    public func run() async throws -> RunReport {
        let start = Instant.now
        let deadline = options.timeout.map { start + $0 }
        let (topology, events) = (lab.topology, lab.events)
        let done = options.from?.progress
        var runner = StepRunner(lab: lab, session: try HostSession(of: lab, content: done?.session), deadline: deadline)
        let writer = topology.writes.map { LabWriter($0, runner: runner) }
        let writing = writer.map { writer in Task { await writer.run() } }
        defer { writing?.cancel() }
        runner.writer = writer
        runner.isUninterrupted = true
        var report = RunReport(lab: topology.name, orchestrator: topology.orchestrator)
        var values = lab.values(at: done)
        var skipReason: String?
        var scriptStart: ScriptStart?
        let createsMachines = topology.machines.contains { $0.creation == .steps }
        let tests =
            options.command.map { [Step(name: $0.text, action: .check)] }
            ?? options.scripts.map { Step(script: $0, isStrict: topology.isStrict) }
        let steps = topology.steps + tests
        let mayReset = (options.command != nil || options.scripts.count > 1) && options.only == nil
        var secrets = lab.secrets()
        for (index, step) in steps.enumerated() {
            let number = index + 1
            let isTest = index >= topology.steps.count
            let script = step.isScript ? options.scripts[index - topology.steps.count] : nil
            if isTest { writing?.cancel() }
            let since = Date()
            var result = StepResult(number: number, name: step.name, line: step.line, verdict: .skipped(""))
            if Task.isCancelled, skipReason == nil {
                // The previous step finished in spite of the interruption.
                report.interrupted = true
                skipReason = Self.interrupted
            }
            if isTest, scriptStart == nil, skipReason == nil, let failed = report.results.first(where: \.hasFailed) {
                skipReason = "step \(failed.number) did not pass"
            }
            if number <= done?.step ?? 0 {
                result.verdict = .skipped("before checkpoint \"\(options.from?.name ?? "")\"")
            } else if let deadline, Instant.now >= deadline, skipReason == nil, let timeout = options.timeout {
                result.verdict = .error("the run timed out after \(timeout.brief)")
                skipReason = "the run timed out"
            } else if let skipReason {
                result.verdict = .skipped(skipReason)
            } else if try !isSelected(step) {
                result.verdict = .skipped("not selected")
            } else {
                events(.stepStarted(number: number, of: steps.count, name: step.name(masking: secrets)))
                let began = Instant.now
                var misjudged: [Mismatch] = []
                do {
                    if mayReset, index <= topology.steps.count, !report.results.contains(where: \.hasFailed) {
                        try await LabReset(lab).prepareRestart(at: runner.position(after: index, values))
                    }
                    if isTest, scriptStart == nil { scriptStart = ScriptStart(after: runner, values) }
                    if let command = options.command, let position = scriptStart?.position {
                        (result.exitStatus, result.verdict) = try await command.run(on: lab, at: position, until: deadline)
                        (result.command, result.tries, result.duration) = (command.text, 1, began.elapsed)
                    } else {
                        if let session = try await scriptStart?.session(isLast: number == steps.count) {
                            runner = StepRunner(lab: lab, session: session, deadline: deadline)
                        } else if options.createsCheckpoints {
                            try await runner.createCheckpoint(before: number, values)
                        }
                        result = try await prove(step, number: number, &runner, &values, &misjudged)
                    }
                    if result.verdict == .passed, let undone = try await FaultList(lab).undoneFaults(since: since) {
                        (result.verdict, result.exitStatus) = (.error(undone), nil)
                    }
                    // The step may have created machines.
                    if createsMachines, case .run(_, on: .host) = step.action { try await PeerLogins(lab).update() }
                } catch let error where !(error is CancellationError) && !Task.isCancelled {
                    result.verdict = .error("\(error)")
                    result.duration = began.elapsed
                } catch {
                    report.interrupted = true
                    result.verdict = .error("interrupted")
                    result.duration = began.elapsed
                    skipReason = Self.interrupted
                }
                if result.hasFailed, skipReason == nil {
                    if step.onFailure == .stop, !options.continues { skipReason = "step \(number) did not pass" }
                    // A reset would end the processes that have failed.
                    if script != nil, options.failures.savesMachines, !LabHistory(lab, for: .tests).keepsProcesses {
                        skipReason = "the machines stay as step \(number) left them"
                    }
                }
                // If the solution has passed, the next exercises can follow.
                result.verdict = result.verdict.after(misjudged)
            }
            result.script = script
            secrets.add(among: values)
            if case .deploy = step.action { secrets.add(lab.secrets()) }
            if result.hasFailed, !report.interrupted { secrets.add(in: await lab.services()) }
            result = result.masking(secrets, of: step)
            if result.hasFailed, !report.interrupted {
                result.refusals = await Refusals(of: lab, since: script == nil ? report.started : since).note
                do { result.record = try await record(result, since: since, secrets) } catch {
                    report.interrupted = true
                    skipReason = Self.interrupted
                }
            }
            report.results.append(result)
            events(.stepFinished(result, of: steps.count))
        }
        writing?.cancel()
        await writing?.value
        report.duration = start.elapsed
        return report
    }

    private func isSelected(_ step: Step) throws -> Bool {
        if let only = options.only { return try step.names.contains(where: only.matches) }
        // An exercise needs those before it, but a puzzle needs no other one.
        guard options.variants != nil, let puzzle = step.puzzle else { return true }
        return try lab.topology.steps.contains { try $0.puzzle == puzzle && $0.exercise != nil && triesVariants(of: $0) }
    }

    private func triesVariants(of step: Step) throws -> Bool {
        try step.names.contains { try options.variants?.matches($0) == true }
    }

    /// Runs a step, after the test of its checks.
    ///
    /// Sets `misjudged` to ``ExerciseTest/misjudged``, also if it throws.
    private func prove(
        _ step: Step, number: Int, _ runner: inout StepRunner, _ values: inout [String: String], _ misjudged: inout [Mismatch]
    ) async throws -> StepResult {
        let began = Instant.now
        if options.triesUndo { try await tryUndo(before: step, number: number, &runner, &values) }
        // Parts of an earlier run may have done a selected step already.
        if options.only == nil, var test = ExerciseTest(of: step, at: .init(number: number, runner: runner, values: values)) {
            defer { (runner, values, misjudged) = (test.start.runner, test.start.values, test.misjudged) }
            var flaw = try await test.earlyTick()
            if flaw == nil, options.makesMistakes { try await test.tryAlternatives() }
            if flaw == nil, try triesVariants(of: step) { try await test.tryVariants() }
            if flaw == nil, options.makesMistakes { flaw = try await test.misjudgedMistake() }
            if let flaw {
                return StepResult(
                    number: number, name: step.name, line: step.line, verdict: .failed([flaw]), duration: began.elapsed)
            }
        }
        var result = try await runner.complete(step, number: number, values: &values)
        result.duration = began.elapsed
        return result
    }

    /// Saves the machines where a lesson does, and returns to the newest checkpoint before an exercise.
    private func tryUndo(
        before step: Step, number: Int, _ runner: inout StepRunner, _ values: inout [String: String]
    ) async throws {
        let history = LabHistory(lab, for: .lesson)
        var start = ExerciseStart(number: number, runner: runner, values: values)
        if try history.needsCheckpoint(after: number - 1) { try await start.saveMachines() }
        guard step.exercise != nil else { return }
        let work = lab.topology.steps.prefix(number - 1).last { $0.exercise?.checks.isEmpty == false && $0.puzzle == nil }
        if !history.keepsProcesses, let work, work.exercise?.isRestartable == false {
            throw StepError(
                description: "an undo would replace the learner's work in \"\(work.name)\" by the solution, "
                    + "because light machines are not saved after it: set \"restartable: true\"")
        }
        let began = Instant.now
        try await start.undo(fallsBack: false)
        (runner, values) = (start.runner, start.values)
        lab.events(.note("The undo in \"\(step.name)\" took \(began.elapsed.brief)"))
    }

    /// - Throws: `CancellationError` only.
    private func record(_ result: StepResult, since: Date, _ secrets: Secrets) async throws -> FailureRecord? {
        guard options.failures.savesMachines || options.failures.artifacts != nil else { return nil }
        let head = "Lab \"\(lab.name)\", step \(result.number): \(result.name)\n\(result.place(in: lab.file))"
        let command = result.command.isEmpty ? "" : "$ \(result.command)\n\(result.output)"
        let before = Checkpoint.name(beforeStep: result.number)
        let isSaved = options.createsCheckpoints && result.number <= lab.topology.steps.count
        let advice =
            isSaved
            ? "Return to the instant before the step: \(lab.command("rewind")) \(before)"
            : options.failures.savesMachines
                ? "" : "To keep the machines as the next failure leaves them: lab run --on-failure checkpoint"
        let text = [head, result.reasons.joined(separator: "\n"), command, advice]
        return try await FailureRecorder(lab, options: options.failures).record(
            "\(result.number)-\(result.name)", text: text.filter { !$0.isEmpty }.joined(separator: "\n\n"), since: since,
            secrets: secrets)
    }
}

extension StepResult {
    /// The script of the step, or its line in the lab file.
    func place(in file: URL) -> String { script?.path ?? (line > 0 ? "\(file.path):\(line)" : file.path) }
}

extension StepResult.Verdict {
    /// Returns the verdict of a step whose checks have misjudged an attempt before. That is often the cause of a later error.
    fileprivate func after(_ misjudged: [Mismatch]) -> Self {
        guard !misjudged.isEmpty else { return self }
        return switch self {
        case .passed, .skipped: .failed(misjudged)
        case .failed(let reasons): .failed(reasons + misjudged)
        case .error(let text): .error((misjudged.map(\.description) + [text]).joined(separator: "; then "))
        }
    }
}
