import LabFile

/// A lab as a chain of steps: its machines, its set-up and its scenario. Each step has the key that its result must have.
struct Plan: Sendable {
    struct Entry: Sendable {
        /// The position that the step leads to.
        let position: Position
        var key = StepKey()
        /// The inputs that a result has to match. A command checks only those that are its concern.
        var checked: StepKey.Inputs = []
    }

    let topology: Topology
    let settings: LabSettings
    private(set) var entries: [Entry]

    /// Creates a plan that accepts any result of its steps.
    init(_ topology: Topology, settings: LabSettings) {
        self.topology = topology
        self.settings = settings
        let setup = topology.setup.indices.map { Position.setup($0 + 1) }
        let scenario = topology.steps.indices.map { Position.step($0 + 1) }
        entries = ([.machines] + setup + scenario).map { Entry(position: $0) }
    }

    /// Sets the key of a step. Does nothing if the plan has no such step.
    mutating func expect(_ key: StepKey, at position: Position, checking inputs: StepKey.Inputs) {
        guard let index = index(of: position) else { return }
        entries[index] = Entry(position: position, key: key, checked: inputs)
    }

    /// Returns the position of the step after which this many scenario steps are complete.
    func position(afterSteps count: Int) -> Position { count > 0 ? .step(count) : entries[topology.setup.count].position }

    /// Returns the first difference between completed steps and this plan.
    ///
    /// This is the only rule of validity: machines and snapshots match a plan if there is no such difference.
    func mismatch(with completed: [CompletedStep]) -> PlanMismatch? {
        var previous: Position?
        for step in completed {
            if step.position.scenarioSteps > 0, previous != position(afterSteps: 0) {
                return PlanMismatch(position: position(afterSteps: 0), reason: .missing)
            }
            if let mismatch = mismatch(with: step) { return mismatch }
            previous = step.position
        }
        return nil
    }

    func mismatch(with step: CompletedStep) -> PlanMismatch? {
        guard let index = index(of: step.position) else { return PlanMismatch(position: step.position, reason: .removed) }
        let entry = entries[index]
        guard !entry.checked.isEmpty else { return nil }
        let changes = entry.key.changes(since: step.key, among: entry.checked)
        if let obstacle = entry.key.obstacle, step.key.obstacle == nil, !changes.contains(StepKey.definitionInput) {
            return PlanMismatch(position: step.position, reason: .unreadable(obstacle))
        }
        return changes.isEmpty ? nil : PlanMismatch(position: step.position, reason: .changed(changes))
    }

    private func index(of position: Position) -> Int? {
        switch position {
        case .machines: 0
        case .setup(let number): topology.setup.indices.contains(number - 1) ? number : nil
        case .step(let number): topology.steps.indices.contains(number - 1) ? topology.setup.count + number : nil
        }
    }
}

/// A step that machines hold, with the key that it had when it ran.
struct CompletedStep: Sendable {
    let position: Position
    let key: StepKey

    /// Lists the steps of a history. The last scenario step stands for all earlier ones, whose inputs its key includes.
    static func all(in history: History, records: [StepRecord]) -> [CompletedStep] {
        let chain = records.chain(endingAt: history.lastRecord)
        // Labs that predate the set-up have no record of their machines.
        var steps = [CompletedStep(position: .machines, key: chain.first?.key ?? StepKey())]
        steps += zip(1..., chain.dropFirst()).map { CompletedStep(position: .setup($0), key: $1.key) }
        let count = history.scenario.progress.step
        return count > 0 ? steps + [CompletedStep(position: .step(count), key: history.scenario.key)] : steps
    }
}
