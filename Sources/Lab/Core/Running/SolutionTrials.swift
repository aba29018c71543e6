import LabFile

/// Tries other ways to do an exercise than its solution, and returns the machines to the start of the exercise after each.
struct SolutionTrials {
    /// Has the shell session of the present machines.
    private(set) var runner: StepRunner
    private(set) var values: [String: String]
    private let solution: Step
    private let exercise: Exercise
    private let number: Int
    private var hasCheckpoint = false

    private var lab: Workspace { runner.lab }

    /// Returns nil for a step without checks.
    init?(of step: Step, number: Int, runner: StepRunner, values: [String: String]) {
        guard let exercise = step.exercise, !exercise.checks.isEmpty else { return nil }
        (self.solution, self.exercise, self.number, self.runner, self.values) = (step, exercise, number, runner, values)
    }

    /// Returns a reason for each alternative that does not get "Done".
    ///
    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func refusedAlternatives() async throws -> [Mismatch] {
        var reasons: [Mismatch] = []
        for alternative in exercise.alternatives {
            let name = alternative.step.name
            if alternative.undo == nil { try await saveStart() }
            let result = try await run(alternative.step)
            if result.hasFailed {
                reasons.append(Mismatch(expected: "\(name) to succeed", actual: result.complaint))
            } else if let unmet = try await obstacle(until: .now + solution.timeout) {
                reasons.append(Mismatch(expected: "the checks to accept \(name)", actual: unmet.reason.actual))
            }
            if let undo = alternative.undo { try await takeBack(with: undo) } else { try await returnToStart() }
        }
        return reasons
    }

    /// Returns a reason for each variant that gets "Done" without being listed as right.
    ///
    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func unlistedVariants() async throws -> [Mismatch] {
        let variants = SolutionVariant.all(of: solution, machines: lab.topology.machines.map(\.name))
            .filter { !exercise.acceptedVariants.contains($0.name) }
        // Checks that hold already would accept anything. The solution's own proof reports that.
        guard !variants.isEmpty, try await obstacle(until: .now) != nil else { return [] }
        try await saveStart()
        let patience = try await timeOfSolution() * 1.5 + .seconds(3)
        var reasons: [Mismatch] = []
        for (index, variant) in variants.enumerated() {
            let step = Step(
                name: variant.name, line: solution.line, action: .run(variant.command, on: variant.place), input: solution.input,
                timeout: patience)
            let deadline = SuspendingClock.now + patience
            _ = try await run(step)
            let isDone = try await obstacle(until: deadline) == nil
            lab.events(.note("Variant \(index + 1)/\(variants.count), \(variant.name): \(isDone ? "gets Done" : "refused")"))
            if isDone {
                reasons.append(
                    Mismatch(
                        expected: "a check to refuse the variant \"\(variant.name)\"",
                        actual: "all of them hold; if it is right, list it under \"accepts\""))
            }
            try await returnToStart()
        }
        return reasons
    }

    /// Measures how long the solution needs to get "Done". A variant that needs much longer counts as refused.
    private mutating func timeOfSolution() async throws -> Duration {
        var values = values
        let result = try await runner.complete(solution, number: number, values: &values)
        guard result.verdict == .passed else { throw StepError(description: "the solution itself fails: \(result.complaint)") }
        try await returnToStart()
        return result.duration
    }

    private func run(_ step: Step) async throws -> StepResult {
        var values = values
        return try await runner.run(step, number: number, values: &values)
    }

    /// Waits until the exercise is done. Returns what is missing at the deadline, or nil.
    private func obstacle(until deadline: SuspendingClock.Instant) async throws -> UnmetCheck? {
        while true {
            var values = values
            let unmet = try await runner.obstacleToDone(exercise.checks, number: number, values: &values)
            guard unmet != nil, .now < deadline, !runner.isOver else { return unmet }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    private func takeBack(with undo: Step) async throws {
        let result = try await run(undo)
        if result.hasFailed { throw StepError(description: "\"undo\" of \(undo.name) has failed: \(result.complaint)") }
        let deadline = SuspendingClock.now + solution.timeout
        while try await obstacle(until: .now) == nil {
            guard .now < deadline, !runner.isOver else {
                throw StepError(description: "the exercise is still done after \"undo\" of \(undo.name)")
            }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    /// Light machines have no checkpoints of their memory, so they repeat the steps.
    private mutating func saveStart() async throws {
        guard !lab.topology.isLight, !hasCheckpoint else { return }
        try await runner.createCheckpoint(before: number, values)
        hasCheckpoint = true
    }

    private mutating func returnToStart() async throws {
        if runner.isOver { throw StepError(description: "the run timed out") }
        do {
            let (position, session) = try await LessonUndo(lab: lab.quiet).back(toStep: number)
            runner = StepRunner(lab: lab, session: session, deadline: runner.deadline, writer: runner.writer)
            values = lab.values(at: position)
        } catch {
            try Task.checkCancellation()
            throw StepError(description: "cannot return to the start of the exercise: \(error)")
        }
    }
}
