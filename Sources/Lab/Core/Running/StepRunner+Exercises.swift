import LabFile

/// A check that does not hold, and why.
struct UnmetCheck: Sendable {
    var check: Check
    var reason: Mismatch
    /// Why the check could not run, for example because its machine is off.
    var obstacle: String?
}

extension StepRunner {
    /// Runs a step and waits until the checks for learners hold, if it has any.
    ///
    /// - Parameter provesChecks: fails if the checks hold before the solution, because they could not tell whether a learner has done
    ///   the exercise.
    /// - Throws: `CancellationError` only.
    func complete(
        _ step: Step, number: Int, values: inout [String: String], provesChecks: Bool = false
    ) async throws -> StepResult {
        let checks = step.exercise?.checks ?? []
        guard !checks.isEmpty else { return try await run(step, number: number, values: &values) }
        let start = SuspendingClock.now
        if provesChecks, step.action.changesMachines {
            var unused = values
            if try await firstUnmet(checks, number: number, values: &unused) == nil {
                let reason = Mismatch(
                    expected: "a check to fail before the solution",
                    actual: "all of them hold already: nothing shows that a learner is done")
                return StepResult(
                    number: number, name: step.name, line: step.line, verdict: .failed([reason]),
                    duration: SuspendingClock.now - start)
            }
        }
        var result = try await run(step, number: number, values: &values)
        guard result.verdict == .passed else { return result }
        let deadline = SuspendingClock.now + (step.until?.within ?? step.timeout)
        while let unmet = try await firstUnmet(checks, number: number, values: &values) {
            guard SuspendingClock.now < deadline, !isOver else {
                result.verdict = .failed([unmet.reason])
                break
            }
            events(.stepRetrying(number: number, unmet.reason))
            try await Task.sleep(for: .milliseconds(500))
        }
        result.duration = SuspendingClock.now - start
        return result
    }

    /// Returns the first check that does not hold; nil if all hold. Adds the variables that the checks capture.
    ///
    /// - Throws: `CancellationError` only.
    func firstUnmet(_ checks: [Check], number: Int, values: inout [String: String]) async throws -> UnmetCheck? {
        // A learner may be using the same shell session.
        let observer = (try? session.copy()).map { StepRunner(lab: lab, session: $0, deadline: deadline) } ?? self
        for check in checks {
            let (attempt, captured) = try await observer.tryOnce(check.probe, number, values, before: .init())
            if let error = attempt.error {
                let reason = Mismatch(expected: "\(check.probe.name) to run", actual: error)
                return UnmetCheck(check: check, reason: reason, obstacle: error)
            }
            if let reason = attempt.mismatches.first { return UnmetCheck(check: check, reason: reason) }
            values.merge(captured) { $1 }
        }
        return nil
    }
}

extension Step.Action {
    /// True if expectations apply to the output of commands.
    var hasOutput: Bool {
        switch self {
        case .run, .type: true
        case .deploy, .upgrade, .fault, .wait, .check, .checkpoint, .rewind, .suspend, .resume: false
        }
    }

    /// False if the step only waits for something, or examines it.
    var changesMachines: Bool {
        switch self {
        case .run, .type, .deploy, .upgrade, .fault, .checkpoint, .rewind, .suspend, .resume: true
        case .wait, .check: false
        }
    }
}
