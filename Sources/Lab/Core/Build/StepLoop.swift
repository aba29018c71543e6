import LabFile
import MachineHost
import MachineModel

/// Runs the steps of a plan in order, and records each result. Every command that runs steps without a learner uses this loop.
struct StepLoop {
    private let lab: Workspace
    private let options: BuildOptions
    private let planner: Planner
    /// Receives a snapshot of each step before the scenario.
    private let cache: BuildCache?
    private let addresses: MachineAddresses?
    private var arrival: Arrival
    /// Nil until the scenario begins, because the set-up provides its first values.
    private var context: StepContext?
    /// False if the step that creates the machines has failed, because it rolls itself back.
    private(set) var hasMachines = true

    /// - Parameter addresses: those that new machines should get.
    init(
        _ lab: Workspace, options: BuildOptions = .init(), planner: Planner, from arrival: Arrival, cache: BuildCache? = nil,
        addresses: MachineAddresses? = nil
    ) {
        self.lab = lab
        self.options = options
        self.planner = planner
        self.arrival = arrival
        self.cache = cache
        self.addresses = addresses
    }

    mutating func run(_ steps: [Position], observer: some ScenarioObserver) async throws -> Arrival {
        try await follow(Route(steps: steps), savingTo: nil, observer: observer)
    }

    mutating func follow(_ route: Route, savingTo points: (any RestorePoints)?, observer: some ScenarioObserver) async throws
        -> Arrival
    {
        for position in route.steps {
            switch position {
            case .machines: try await bringUpMachines()
            case .setup(let number): try await runSetupStep(number)
            case .step(let number): try await runScenarioStep(number, observer: observer)
            }
            guard route.savePoints.contains(position) else { continue }
            if let context {
                arrival.progress = context.progress(after: position.scenarioSteps)
                try await observer.scenarioDidPause(in: lab)
            }
            try await points?.save(arrival)
        }
        if let drift = points?.drift, drift > arrival.drift { try raiseDrift(to: drift) }
        guard let context, let last = route.steps.last else { return arrival }
        arrival.progress = context.progress(after: last.scenarioSteps)
        try await observer.scenarioDidPause(in: lab)
        recordScenario()
        return arrival
    }

    private mutating func raiseDrift(to drift: Drift) throws {
        arrival.drift = max(arrival.drift, drift)
        try lab.record(.drifted(drift))
    }

    // MARK: Machines and set-up

    private mutating func bringUpMachines() async throws {
        hasMachines = false
        arrival.summary = try await reconcileMachines()
        hasMachines = true
        let history = try lab.state().history
        // A replacement for a lost machine lacks the steps that the others hold.
        if !arrival.summary.created.isEmpty, history.scenario.progress.step > 0 { try raiseDrift(to: .steps) }
        guard history.lastRecord == nil else { return }
        try await complete(StepRecord(key: cache?.machinesKey ?? StepKey()), at: .machines)
    }

    private func reconcileMachines() async throws -> BuildSummary {
        if let addresses {
            var lab = lab
            lab.topology.network = lab.topology.network ?? addresses.subnet.flatMap { try? MachineSubnet($0) }
            do {
                return try await MachineReconciler(lab, options: options, addresses: addresses.byMachine).run()
            } catch {
                // Another lab may have taken the subnet meanwhile.
                try Task.checkCancellation()
            }
        }
        return try await MachineReconciler(lab, options: options, isParkable: cache != nil).run()
    }

    private mutating func runSetupStep(_ number: Int) async throws {
        let state = try lab.state()
        // A snapshot that predates the set-up has no record of its machines.
        if state.history.lastRecord == nil { try await complete(StepRecord(key: StepKey()), at: .machines) }
        let previous = state.chain.last ?? StepRecord(key: StepKey())
        try lab.record(.setupStepStarted)
        let record = try await SetupRunner(lab: lab, planner: planner).run(number, after: previous)
        try await complete(record, at: .setup(number))
        if number == lab.topology.setup.count { try lab.record(.labReady) }
        arrival.progress = .start
        arrival.summary.setupSteps += 1
    }

    private func complete(_ record: StepRecord, at position: Position) async throws {
        var record = record
        record.machines = try await lab.machineIDs()
        record.logins = try lab.state().logins
        record.loadedImages = lab.store.images(of: lab.name).all.map(\.name)
        try lab.record(.stepCompleted(record))
        try await cache?.save(at: position)
    }

    // MARK: Scenario

    private mutating func runScenarioStep(_ number: Int, observer: some ScenarioObserver) async throws {
        // Rewriting the state after each step would take quadratic time, so it only says that steps are under way.
        if context == nil { try lab.record(.drifted(.steps)) }
        var context = try context ?? observer.makeContext(for: lab, at: arrival.progress)
        defer { self.context = context }
        let step = lab.topology.steps[number - 1]
        let outcome: Result<StepResult, any Error>
        do {
            guard let prepared = try await observer.willRun(step, number: number, in: &context, after: &arrival) else {
                arrival.drift = max(arrival.drift, .steps)
                return
            }
            outcome = .success(try await context.runner.complete(prepared, number: number, values: &context.values))
        } catch {
            outcome = .failure(error)
        }
        if (try? outcome.get())?.verdict != .passed { arrival.drift = max(arrival.drift, .steps) }
        if case .rewind = step.action {
            try raiseDrift(to: max(.steps, lab.state().history.drift))
        }
        try await observer.didRun(step, number: number, outcome: outcome, in: context)
    }

    /// Stores the position without the captured values, which may be secrets. After a failure, the state claims less than is true.
    private func recordScenario() {
        let progress = ScenarioProgress(step: arrival.progress.step, name: arrival.progress.name)
        let record = ScenarioRecord(progress, of: lab.topology, files: [:], run: lab.scope.id)
        try? lab.record(.scenarioStopped(record, arrival.drift))
    }
}
