import MachineHost

/// The values and the host session that one step of a scenario passes to the next.
struct StepContext: Sendable {
    var runner: StepRunner
    /// The constants, and the captured variables.
    var values: [String: String]

    var lab: Workspace { runner.lab }

    init(of lab: Workspace, at progress: ScenarioProgress, deadline: Instant? = nil) throws {
        runner = StepRunner(lab: lab, session: try HostSession(of: lab, content: progress.session), deadline: deadline)
        values = lab.values(at: progress)
    }

    func progress(after count: Int) -> ScenarioProgress { runner.position(after: count, values) }
}
