import Foundation
import LabFile
import MachineHost

/// Collects the results of a run, announces them, and decides whether the run goes on.
struct RunReporter {
    private let lab: Workspace
    private let options: ScenarioRun.Options
    /// The number of steps and tests.
    private let count: Int
    private let deadline: Instant?
    private let runStarted = Instant.now
    private var report: RunReport
    private var secrets: Secrets
    /// The reason why all remaining steps are skipped.
    private var skipReason: String?
    private var clock = Instant.now
    private(set) var stepStarted = Date()

    init(_ lab: Workspace, options: ScenarioRun.Options, count: Int, deadline: Instant?) {
        self.lab = lab
        self.options = options
        self.count = count
        self.deadline = deadline
        report = RunReport(lab: lab.name, orchestrator: lab.topology.orchestrator)
        secrets = lab.secrets()
    }

    /// Masks the secrets among the constants and the captured values from now on.
    mutating func addSecrets(among values: [String: String]) { secrets.add(among: values) }

    var hasFailure: Bool { report.results.contains(where: \.hasFailed) }

    func finishedReport() -> RunReport {
        var report = report
        report.duration = runStarted.elapsed
        return report
    }

    /// Announces a step, or reports why it does not run.
    ///
    /// - Returns: true if the step runs.
    mutating func begin(_ step: Step, number: Int, script: URL? = nil, isSelected: Bool) async -> Bool {
        stepStarted = Date()
        clock = .now
        // The previous step has finished in spite of the interruption.
        if Task.isCancelled, skipReason == nil { interrupt() }
        var result = StepResult(number: number, name: step.name, line: step.line, verdict: .skipped(skipReason ?? "not selected"))
        result.script = script
        if skipReason == nil, let deadline, Instant.now >= deadline, let timeout = options.timeout {
            result.verdict = .error("the run timed out after \(timeout.brief)")
            skipReason = "the run timed out"
        } else if skipReason == nil, isSelected {
            lab.events(.stepStarted(number: number, of: count, name: step.name(masking: secrets)))
            return true
        }
        await add(result, of: step)
        return false
    }

    /// Leaves the time until now out of the current step's duration.
    mutating func restartClock() { clock = .now }

    mutating func skip(_ step: Step, number: Int, because reason: String) async {
        await add(StepResult(number: number, name: step.name, line: step.line, verdict: .skipped(reason)), of: step)
    }

    /// Skips everything that follows if a step has failed, even one after which the run continued.
    mutating func skipRemainingAfterFailure() {
        guard skipReason == nil, let failed = report.results.first(where: \.hasFailed) else { return }
        skipReason = "step \(failed.number) did not pass"
    }

    /// Reports a step that has run.
    ///
    /// - Parameters:
    ///   - misjudged: the attempts that the step's checks have misjudged before it.
    ///   - values: the variables, which may hold secrets.
    mutating func finish(
        _ step: Step, number: Int, script: URL? = nil, outcome: Result<StepResult, any Error>, misjudged: [Mismatch] = [],
        values: [String: String]
    ) async {
        var result = StepResult(number: number, name: step.name, line: step.line, verdict: .error("interrupted"))
        switch outcome {
        case .success(let own): result = own
        case .failure(let flaw as LessonChecks.Flaw): result.verdict = .failed([flaw.mismatch])
        case .failure(let error) where !(error is CancellationError) && !Task.isCancelled: result.verdict = .error("\(error)")
        case .failure: interrupt()
        }
        result.script = script
        // A script's own duration does not include its reset.
        if script == nil || result.duration == .zero { result.duration = clock.elapsed }
        if result.hasFailed, skipReason == nil {
            if step.onFailure == .stop, !options.continues { skipReason = "step \(number) did not pass" }
            // A reset would end the processes that have failed.
            if script != nil, options.failures.savesMachines, !lab.capabilities.savesMemory {
                skipReason = "the machines stay as step \(number) left them"
            }
        }
        // If the solution has passed, the next exercises can follow.
        result.verdict = result.verdict.after(misjudged)
        secrets.add(among: values)
        await add(result, of: step)
    }

    private mutating func interrupt() {
        report.interrupted = true
        skipReason = "the run was interrupted"
    }

    private mutating func add(_ unmasked: StepResult, of step: Step) async {
        let needsEvidence = unmasked.hasFailed && !report.interrupted
        if case .deploy = step.action { secrets.add(lab.secrets()) }
        if needsEvidence { secrets.add(in: await lab.services()) }
        var result = unmasked.masking(secrets, of: step)
        if needsEvidence {
            result.refusals = await Refusals(of: lab, since: result.script == nil ? report.started : stepStarted).note
            do { result.record = try await recordFailure(result) } catch { interrupt() }
        }
        report.results.append(result)
        lab.events(.stepFinished(result, of: count))
    }

    /// - Throws: `CancellationError` only.
    private func recordFailure(_ result: StepResult) async throws -> FailureRecord? {
        guard options.failures.savesMachines || options.failures.artifacts != nil else { return nil }
        let head = "Lab \"\(lab.name)\", step \(result.number): \(result.name)\n\(result.place(in: lab.file))"
        let command = result.command.isEmpty ? "" : "$ \(result.command)\n\(result.output)"
        let before = Snapshot.name(beforeStep: result.number)
        let isSaved = options.createsCheckpoints && result.number <= lab.topology.steps.count
        let advice =
            isSaved
            ? "Return to the instant before the step: \(lab.command("rewind")) \(before)"
            : options.failures.savesMachines
                ? "" : "To keep the machines as the next failure leaves them: lab run --on-failure checkpoint"
        let text = [head, result.reasons.joined(separator: "\n"), command, advice]
        return try await FailureRecorder(lab, options: options.failures).record(
            "\(result.number)-\(result.name)", text: text.filter { !$0.isEmpty }.joined(separator: "\n\n"), since: stepStarted,
            secrets: secrets)
    }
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
