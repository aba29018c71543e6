import LabFile

extension StepRunner {
    /// The properties of an exercise that a run proves before it does the solution.
    struct Proofs: OptionSet {
        let rawValue: Int

        /// The checks do not hold yet. Otherwise they could not tell whether a learner has done the exercise.
        static let checks = Proofs(rawValue: 1)
        /// Each typical mistake gets its message.
        static let mistakes = Proofs(rawValue: 2)
    }

    /// Runs a step and waits until the checks for learners hold, if it has any.
    ///
    /// - Throws: `CancellationError` only.
    func complete(_ step: Step, number: Int, values: inout [String: String], proofs: Proofs = []) async throws -> StepResult {
        guard let exercise = step.exercise, !exercise.checks.isEmpty else {
            return try await run(step, number: number, values: &values)
        }
        let start = SuspendingClock.now
        if let reason = try await disprove(exercise, of: step, number: number, values: values, proofs) {
            return StepResult(
                number: number, name: step.name, line: step.line, verdict: .failed([reason]),
                duration: SuspendingClock.now - start)
        }
        var result = try await run(step, number: number, values: &values)
        guard result.verdict == .passed else { return result }
        let deadline = SuspendingClock.now + (step.until?.within ?? step.timeout)
        while let unmet = try await firstUnmet(exercise.checks, number: number, values: &values) {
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

    /// Returns the first proof that fails.
    private func disprove(
        _ exercise: Exercise, of step: Step, number: Int, values: [String: String], _ proofs: Proofs
    ) async throws -> Mismatch? {
        var values = values
        // Other platforms have checks for steps in which readers only look around. A step of its own has proved those of a puzzle.
        if proofs.contains(.checks), step.action.changesMachines, !lab.topology.usesRoot, step.puzzle == nil,
            try await firstUnmet(exercise.checks, number: number, values: &values) == nil
        {
            return Mismatch(
                expected: "a check to fail before the solution",
                actual: "all of them hold already: nothing shows that a learner is done")
        }
        for mistake in proofs.contains(.mistakes) ? exercise.mistakes : [] {
            if let reason = try await disprove(mistake, exercise.checks, within: step.timeout, number, values) { return reason }
        }
        return nil
    }

    private func disprove(
        _ mistake: TypicalMistake, _ checks: [Check], within limit: Duration, _ number: Int, _ values: [String: String]
    ) async throws -> Mismatch? {
        var values = values
        let name = mistake.step.name
        let made = try await run(mistake.step, number: number, values: &values)
        if case .error(let reason) = made.verdict { return Mismatch(expected: "\(name) to run", actual: reason) }
        let deadline = SuspendingClock.now + limit
        while true {
            var captured = values
            guard let unmet = try await firstUnmet(checks, number: number, values: &captured) else {
                return Mismatch(expected: "a check to notice \(name)", actual: "all of them hold")
            }
            let machines = (try? await lab.machines()) ?? []
            let messages = (unmet.message.languages.isEmpty ? ["en"] : unmet.message.languages).map {
                LessonWording(lab.topology, language: $0, values: values, machines: machines).message(unmet)
            }
            if messages.contains(where: { $0.contains(mistake.message) }) { break }
            let reason = Mismatch(
                expected: "the message after \(name) to contain \(mistake.message.quoted())",
                actual: "it is \(messages[0].quoted(limit: 400))")
            guard SuspendingClock.now < deadline, !isOver else { return reason }
            events(.stepRetrying(number: number, reason))
            try await Task.sleep(for: .milliseconds(500))
        }
        guard let undo = mistake.undo else { return nil }
        let undone = try await run(undo, number: number, values: &values)
        return undone.hasFailed ? Mismatch(expected: "\"undo\" of \(name) to succeed", actual: undone.complaint) : nil
    }

    /// Returns nil if all checks hold twice in a row, as "Done" requires.
    ///
    /// They run one after the other, so a single round could see some before a command of the learner, and the others after it.
    /// - Throws: `CancellationError` only.
    func obstacleToDone(_ checks: [Check], number: Int, values: inout [String: String]) async throws -> UnmetCheck? {
        if let unmet = try await firstUnmet(checks, number: number, values: &values) { return unmet }
        return checks.count == 1 ? nil : try await firstUnmet(checks, number: number, values: &values)
    }

    /// Returns the first check that does not hold; nil if all hold. Adds the variables that the checks capture.
    ///
    /// - Throws: `CancellationError` only.
    func firstUnmet(_ checks: [Check], number: Int, values: inout [String: String]) async throws -> UnmetCheck? {
        // A learner may be using the same shell session.
        var observer = (try? session.copy()).map { StepRunner(lab: lab, session: $0, deadline: deadline) } ?? self
        observer.isObserver = true
        for check in checks {
            if let goal = check.goal {
                if let unmet = try await unmet(check, goal) { return unmet }
                continue
            }
            let (attempt, captured) = try await observer.tryOnce(check.probe, number, values, before: .init())
            if let unmet = await unmet(check, after: attempt) { return unmet }
            values.merge(captured) { $1 }
        }
        return nil
    }

    private func unmet(_ check: Check, _ goal: SwarmGoal) async throws -> UnmetCheck? {
        let difference: GoalCheck.Difference?
        do { difference = try await GoalCheck(lab: lab, goal: goal).difference() } catch {
            try Task.checkCancellation()
            difference = .init(message: LessonMessage.failure(error), isObstacle: true)
        }
        return difference.map {
            UnmetCheck(
                reason: Mismatch(expected: "\(check.probe.name) to hold", actual: "it says: \($0.message["en"])"),
                message: $0.isObstacle ? $0.message : check.missing ?? $0.message)
        }
    }

    private func unmet(_ check: Check, after attempt: Attempt) async -> UnmetCheck? {
        let own = check.missing ?? LessonMessage.notDone
        if let error = attempt.error {
            let machines = (try? await lab.machines()) ?? []
            var needed = check.probe.references.compactMap { BuiltInVariable($0)?.machine }
            if case .machine(let name) = check.probe.place { needed.insert(name, at: 0) }
            // The exercise may be to create the machine.
            let isAwaited = { (name: String) in
                lab.topology.machine(name)?.creation == .steps && !machines.contains { $0.name == name }
            }
            let obstacle = needed.filter { !isAwaited($0) }.lazy.compactMap { LessonMessage.obstacle(at: $0, among: machines) }
                .first
            return UnmetCheck(reason: Mismatch(expected: "\(check.probe.name) to run", actual: error), message: obstacle ?? own)
        }
        guard let reason = attempt.mismatches.first else { return nil }
        var unmet = UnmetCheck(reason: reason, message: own, output: attempt.outcome.output.nonEmptyLines.last ?? "")
        if attempt.outcome.stderr.contains("does not have a leader") {
            unmet.message = LessonMessage.noQuorum
        } else if case .machine(let name) = check.probe.place, lab.topology.machine(name)?.role == .manager,
            attempt.outcome.stderr.contains("not a swarm manager")
        {
            unmet.message = LessonMessage.noLongerManager(name)
        } else if case .machine(let name) = check.probe.place, attempt.outcome.stderr.contains(#/(?m)^ssh: connect to host/#),
            attempt.outcome.statuses == [255]
        {
            unmet.message = LessonMessage.silent(name)
        }
        return unmet
    }
}

extension Step.Action {
    /// True if expectations apply to the output of commands.
    var hasOutput: Bool {
        switch self {
        case .run, .type: true
        case .deploy, .upgrade, .fault, .wait, .check, .examine, .checkpoint, .rewind, .suspend, .resume: false
        }
    }

    /// False if the step only waits for something, or examines it.
    var changesMachines: Bool {
        switch self {
        case .run, .type, .deploy, .upgrade, .fault, .checkpoint, .rewind, .suspend, .resume: true
        case .wait, .check, .examine: false
        }
    }
}
