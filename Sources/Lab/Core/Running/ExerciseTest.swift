import LabFile
import MachineHost

/// Proves the checks of an exercise with other commands than its solution: mistakes, right solutions, and variants.
struct ExerciseTest {
    /// The pace of the solution, by which a variant is judged.
    private struct Pace {
        /// The time until "Done".
        var duration: Duration
        /// The longest part of it in which nothing visible happened.
        var calm: Duration
    }

    private(set) var start: ExerciseStart
    /// The right solutions that the checks have refused, and the wrong ones that they have accepted.
    private(set) var misjudged: [Mismatch] = []
    private let solution: Step
    private let exercise: Exercise
    /// The message at the start of the exercise.
    private var firstMessage: LocalizedText?

    /// The time for which a variant may still succeed while its tasks start. Docker's first health check runs after 30 seconds.
    private static let longestStart = Duration.seconds(45)

    private var runner: StepRunner { start.runner }
    private var lab: Workspace { runner.lab }

    /// Returns nil for a step without checks.
    init?(of step: Step, at start: ExerciseStart) {
        guard let exercise = step.exercise, !exercise.checks.isEmpty else { return nil }
        (self.solution, self.exercise, self.start) = (step, exercise, start)
    }

    /// Returns a reason if the checks hold before the solution, and so cannot tell whether a learner is done.
    func earlyTick() async throws -> Mismatch? {
        // Other platforms have checks for steps in which readers only look around.
        guard solution.action.changesMachines, !lab.topology.usesRoot else { return nil }
        // A harmless `break` fails the checks, too, while the swarm replaces its tasks.
        if solution.puzzle != nil { try await waitForTasks() }
        guard try await isDone() else { return nil }
        return Mismatch(
            expected: "a check to fail before the solution",
            actual: "all of them hold already: nothing shows that a learner is done")
    }

    // MARK: Mistakes

    /// Returns a reason for the first mistake that does not get its message.
    func misjudgedMistake() async throws -> Mismatch? {
        for mistake in exercise.mistakes {
            if let reason = try await misjudgement(of: mistake) { return reason }
        }
        return nil
    }

    private func misjudgement(of mistake: TypicalMistake) async throws -> Mismatch? {
        let name = mistake.attempt.step.name
        if case .error(let reason) = try await run(mistake.attempt.step).verdict {
            return Mismatch(expected: "\(name) to run", actual: reason)
        }
        var isAccepted = false
        let reason = try await poll(within: solution.timeout) { unmet in
            isAccepted = unmet == nil
            guard let unmet, case let messages = await messages(of: unmet),
                !messages.contains(where: { $0.contains(mistake.message) })
            else { return nil }
            return Mismatch(
                expected: "the message after \(name) to contain \(mistake.message.quoted())",
                actual: "it is \(messages[0].quoted(limit: 400))")
        }
        if isAccepted { return Mismatch(expected: "a check to notice \(name)", actual: "all of them hold") }
        guard reason == nil, let undo = mistake.attempt.undo else { return reason }
        let undone = try await run(undo)
        return undone.hasFailed ? Mismatch(expected: "\"undo\" of \(name) to succeed", actual: undone.complaint) : nil
    }

    /// Returns what a learner reads, in each language.
    private func messages(of unmet: UnmetCheck) async -> [String] {
        let machines = (try? await lab.machines()) ?? []
        return (unmet.message.languages.isEmpty ? ["en"] : unmet.message.languages).map {
            LessonWording(lab.topology, language: $0, values: start.values, machines: machines).message(unmet)
        }
    }

    // MARK: Right solutions

    /// Adds each alternative that does not get "Done" to ``misjudged``.
    ///
    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func tryAlternatives() async throws {
        for alternative in exercise.alternatives {
            let name = alternative.step.name
            if alternative.undo == nil { try await save(before: alternative.step) }
            let result = try await run(alternative.step)
            if result.hasFailed {
                misjudged.append(Mismatch(expected: "\(name) to succeed", actual: result.complaint))
            } else if let reason = try await poll(within: solution.timeout) {
                misjudged.append(Mismatch(expected: "the checks to accept \(name)", actual: "one fails: \(reason.description)"))
            }
            if let undo = alternative.undo { try await takeBack(with: undo) } else { try await restore(after: alternative.step) }
        }
    }

    private func takeBack(with undo: Step) async throws {
        let result = try await run(undo)
        if result.hasFailed { throw StepError(description: "\"undo\" of \(undo.name) has failed: \(result.complaint)") }
        let done = Mismatch(expected: "\"undo\" of \(undo.name) to take effect", actual: "the exercise is done")
        guard try await poll(within: solution.timeout, complaint: { $0 == nil ? done : nil }) != nil else { return }
        throw StepError(description: "the exercise is still done after \"undo\" of \(undo.name)")
    }

    // MARK: Variants

    /// Adds each variant that gets "Done" without being listed as right to ``misjudged``.
    ///
    /// - Throws: ``StepError`` if a variant cannot be judged, or `CancellationError`.
    mutating func tryVariants() async throws {
        let stopped = try await lab.machines().filter { $0.state == .stopped }.map(\.name)
        let variants = SolutionVariant.all(of: solution, machines: lab.topology.machines.map(\.name))
            .filter { !exercise.acceptedVariants.contains($0.name) && $0.isPossible(whileOff: stopped) }
        guard !variants.isEmpty else {
            lab.events(.note("The solution of \"\(solution.name)\" has no variant to try"))
            return
        }
        guard try await !isDone() else {
            throw StepError(description: "the checks hold already, so they would accept any variant")
        }
        let pace = try await paceOfSolution()
        for (index, variant) in variants.enumerated() {
            let refusal = try await refusal(of: variant, pace)
            let verdict = refusal.map { "refused with \($0.quoted(limit: 100))" } ?? "gets Done"
            lab.events(.note("Variant \(index + 1)/\(variants.count), \(variant.name): \(verdict)"))
            guard refusal == nil else { continue }
            misjudged.append(
                Mismatch(
                    expected: "a check to refuse the variant \"\(variant.name)\"",
                    actual: "all of them hold; if it is right, list it under \"accepts\""))
        }
    }

    private mutating func paceOfSolution() async throws -> Pace {
        try await save(before: solution)
        let began = Instant.now
        let result = try await run(solution)
        if result.hasFailed { throw StepError(description: "the solution itself fails: \(result.complaint)") }
        let (unmet, calm) = try await watch(within: solution.timeout, calm: solution.timeout)
        if let unmet { throw StepError(description: "the solution itself does not get Done: \(unmet.reason.description)") }
        let pace = Pace(duration: began.elapsed, calm: calm)
        try await restore(after: solution)
        return pace
    }

    /// Returns the message that a learner gets for a variant; nil for "Done".
    private mutating func refusal(of variant: SolutionVariant, _ pace: Pace) async throws -> String? {
        let limit = pace.duration * 1.5 + .seconds(5)
        var step = Step(
            name: variant.name, line: solution.line, action: variant.action, input: solution.input,
            until: solution.until.map { Until(within: limit, every: $0.every) }, timeout: limit)
        try await save(before: step)
        let result = try await runAndTrim(&step)
        if case .error(let reason) = result.verdict {
            throw StepError(description: "the variant \"\(variant.name)\" could not run: \(reason)")
        }
        let isRejected = result.hasFailed && result.duration < limit
        let hasNoEffect = isRejected ? await start.isUnchanged(byFailed: step) : false
        // A new task has to run for five seconds, in which nothing changes.
        let calm = pace.calm * 1.5 + .seconds(6)
        var (unmet, _) = try await watch(within: hasNoEffect ? .zero : limit, calm: calm)
        if !hasNoEffect, unmet?.isPending == true {
            try await waitForTasks()
            (unmet, _) = try await watch(within: calm, calm: calm)
        }
        let message = if let unmet { await messages(of: unmet)[0] } else { String?.none }
        if unmet == nil || !hasNoEffect { try await restore(after: step) }
        return message
    }

    /// Waits until the exercise is done, or until neither the message nor the swarm has changed for some time.
    ///
    /// - Returns: what is still missing, and the longest time without a change.
    private func watch(within limit: Duration, calm: Duration) async throws -> (unmet: UnmetCheck?, calm: Duration) {
        var (last, sample) = (UnmetCheck?.none, SwarmState?.none)
        var (since, longest) = (Instant.now, Duration.zero)
        _ = try await poll(within: limit) { unmet in
            defer { last = unmet }
            guard let unmet else { return nil }
            let new = await SwarmState(fromManagerOf: lab)
            if unmet.message != last?.message || new?.tasks != sample?.tasks || new?.isBusy == true { since = .now }
            (sample, longest) = (new, max(longest, since.elapsed))
            return since.elapsed < calm ? unmet.reason : nil
        }
        return (last, longest)
    }

    // MARK: Machines

    private mutating func save(before attempt: Step) async throws {
        try await start.save(before: attempt)
        if firstMessage == nil { firstMessage = try await watch(within: .zero, calm: .zero).unmet?.message }
    }

    /// Tries the quick ways before an undo.
    private mutating func restore(after attempt: Step) async throws {
        // A rollback needs the previous spec.
        if case .run(let text, _) = solution.action, !text.contains(#/(service |--)rollback\s/#),
            await start.restoreInPlace(after: attempt), try await showsFirstMessage()
        {
            return
        }
        // Virtual machines rewind quickly.
        if !lab.capabilities.savesMemory, try await repairAndBreak(), await start.isUnchanged(), try await showsFirstMessage() {
            return
        }
        try await start.undo()
    }

    /// Returns true if the checks soon say what they said at the start.
    private func showsFirstMessage() async throws -> Bool {
        let waiting = Mismatch(expected: "the exercise to be as at its start", actual: "it is not yet")
        let difference = try await poll(within: .seconds(15)) { unmet in
            guard let unmet, unmet.message == firstMessage else { return waiting }
            // The tasks of a puzzle may fail for ever, and so never come to rest.
            guard solution.puzzle == nil else { return nil }
            return await SwarmState(fromManagerOf: lab)?.isBusy == true ? waiting : nil
        }
        return difference == nil
    }

    /// Solves a puzzle, and breaks the swarm again. Returns false if that fails, and for other exercises.
    private func repairAndBreak() async throws -> Bool {
        guard let puzzle = solution.puzzle, case .run(let text, let place) = solution.action else { return false }
        // The attempt may have done a part of the work, which then fails.
        _ = try await run(Step(name: solution.name, action: .run("set +e\n\(text)", on: place), input: solution.input))
        for var step in lab.topology.steps.prefix(start.number - 1) where step.puzzle == puzzle {
            if case .examine = step.action { step.until?.within = Self.longestStart }
            if try await run(step).hasFailed { return false }
        }
        return true
    }

    private func run(_ step: Step) async throws -> StepResult {
        var values = start.values
        return try await runner.run(step, number: start.number, values: &values)
    }

    /// Runs a step. If its first line has ended it, removes the other lines, because they need not be taken back.
    private func runAndTrim(_ step: inout Step) async throws -> StepResult {
        guard step.until == nil, case .run(let text, let place) = step.action, let line = CommandOutline(text).firstLine else {
            return try await run(step)
        }
        let mark = "lab-second-line"
        var marked = step
        marked.action = .run("\(line)\necho \(mark)\(text[line.endIndex...])", on: place)
        let result = try await run(marked)
        if result.hasFailed, !result.output.contains(mark) { step.action = .run(String(line), on: place) }
        return result
    }

    /// Waits while a check fails only because tasks are starting. Some may never start.
    private func waitForTasks() async throws {
        _ = try await poll(within: Self.longestStart) { $0?.isPending == true ? $0?.reason : nil }
    }

    private func isDone() async throws -> Bool { try await poll(within: .zero) == nil }

    private func poll(
        within limit: Duration, complaint: (UnmetCheck?) async -> Mismatch? = { $0?.reason }
    ) async throws -> Mismatch? {
        var values = start.values
        return try await runner.poll(exercise.checks, number: start.number, values: &values, within: limit, complaint: complaint)
    }
}
