import LabFile
import MachineHost

extension StepRunner {
    /// Runs a step and waits until the checks for learners hold, if it has any.
    ///
    /// - Throws: `CancellationError` only.
    func complete(_ step: Step, number: Int, values: inout [String: String]) async throws -> StepResult {
        let start = Instant.now
        var result = try await run(step, number: number, values: &values)
        guard result.verdict == .passed, let checks = step.exercise?.checks, !checks.isEmpty else { return result }
        let limit = step.until?.within ?? step.timeout
        if let reason = try await poll(checks, number: number, values: &values, within: limit) {
            result.verdict = .failed([reason])
        }
        result.duration = start.elapsed
        return result
    }

    /// Repeats checks until there is nothing to complain about.
    ///
    /// - Parameter complaint: receives the first check that does not hold. By default, that is the complaint.
    /// - Returns: the complaint that remains at the time limit.
    func poll(
        _ checks: [Check], number: Int, values: inout [String: String], within limit: Duration,
        complaint: (UnmetCheck?) async -> Mismatch? = { $0?.reason }
    ) async throws -> Mismatch? {
        var polling = Polling(within: limit, every: .milliseconds(500))
        var began = Instant.now
        while let reason = await complaint(try await obstacleToDone(checks, number: number, values: &values)) {
            guard !polling.hasExpired, !isOver else { return reason }
            events(.stepRetrying(number: number, reason))
            guard try await polling.next(pausingAtLeast: pause(afterChecks: began.elapsed)) else { return reason }
            began = .now
        }
        return nil
    }

    /// Returns the time that machines get for their own work. Without it, checks can keep a slow machine from starting a task.
    func pause(afterChecks duration: Duration) -> Duration {
        min(duration * 3, lab.capabilities.timeout(native: .seconds(3), emulated: .seconds(20)))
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
                message: $0.isObstacle ? $0.message : check.missing ?? $0.message, isPending: $0.isPending)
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
        let failure = DockerFailure(attempt.outcome.stderr)
        if failure == .noLeader {
            unmet.message = LessonMessage.noQuorum
        } else if case .machine(let name) = check.probe.place, lab.topology.machine(name)?.role == .manager,
            [.worker, .notInSwarm].contains(failure)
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
