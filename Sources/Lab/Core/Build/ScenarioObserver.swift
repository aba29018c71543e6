import LabFile

/// Accompanies the scenario steps of a ``StepLoop``: selects them, tests them and reports their results.
protocol ScenarioObserver {
    /// Returns the context in which the first step runs.
    func makeContext(for lab: Workspace, at progress: ScenarioProgress) throws -> StepContext

    /// Returns the step to run; nil skips it. An error becomes the outcome of the step.
    ///
    /// - Parameter arrival: the state of the machines. An observer that changes them raises its drift.
    func willRun(_ step: Step, number: Int, in context: inout StepContext, after arrival: inout Arrival) async throws -> Step?

    /// Receives the outcome of each step that was not skipped. An error ends the loop.
    func didRun(_ step: Step, number: Int, outcome: Result<StepResult, any Error>, in context: StepContext) async throws

    /// Runs before the machines are saved, and after the last step.
    func scenarioDidPause(in lab: Workspace) async throws
}

/// Repeats steps that have passed before, without a report.
struct Replay: ScenarioObserver {
    enum Audience {
        case user
        /// Sees no progress, which would mix with the output of tests.
        case tests
        /// Does not wait for exercises that only show something, which may look different now.
        case learner
    }

    let target: Position
    let audience: Audience

    init(to target: Position, for audience: Audience = .user) {
        self.target = target
        self.audience = audience
    }

    func makeContext(for lab: Workspace, at progress: ScenarioProgress) throws -> StepContext {
        try StepContext(of: audience == .tests ? lab.quiet : lab, at: progress)
    }

    func willRun(_ step: Step, number: Int, in context: inout StepContext, after arrival: inout Arrival) -> Step? {
        let steps = context.lab.topology.steps
        context.lab.events(.stepStarted(number: number, of: steps.count, name: step.name))
        // Each puzzle leaves the swarm as it finds it, so only the one at the target matters.
        let puzzle = steps.dropFirst(target.scenarioSteps).first?.puzzle
        guard !step.isProof, puzzle == nil || step.puzzle == nil || step.puzzle == puzzle else { return nil }
        var step = step
        if audience == .learner, Self.onlyShows(step) { step.until = nil }
        return step
    }

    func didRun(_ step: Step, number: Int, outcome: Result<StepResult, any Error>, in context: StepContext) throws {
        let result = try outcome.get()
        guard result.verdict == .passed || Self.onlyShows(step) else {
            throw LabError("cannot repeat step \(number), \"\(step.name)\": \(result.complaint)")
        }
    }

    func scenarioDidPause(in lab: Workspace) async throws {
        guard audience != .learner, lab.topology.machines.contains(where: { $0.creation == .steps }) else { return }
        try await PeerLogins(audience == .tests ? lab.quiet : lab).update()
    }

    private static func onlyShows(_ step: Step) -> Bool { step.exercise?.checks.isEmpty == true }
}
