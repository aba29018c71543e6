import LabFile

/// The snapshots from which each test starts.
package struct ResetPoints: RestorePoints {
    private let lab: Workspace
    /// The time limit for the swarm to recover.
    private let timeout: Duration

    package init(_ lab: Workspace, timeout: Duration = .seconds(120)) {
        self.lab = lab
        self.timeout = timeout
    }

    var drift: Drift { .none }

    /// After a rewind with memory, new machines would not help: the cause is a full disk, or a step that fails.
    var mayFail: Bool { !lab.capabilities.savesMemory }

    func routes(to target: Position, with planner: Planner) throws -> [Route] {
        let state = try lab.state()
        let plan = planner.planOfCurrentRun(in: state)
        let rules = plan.resetRules.within(lab.scope)
        let routes = plan.routes(to: target, from: state.snapshots, records: state.records, under: rules)
        guard routes.first?.snapshot == nil, lab.capabilities.savesMemory else { return routes }
        guard lab.scope.ownership != .borrowed else {
            throw LabError(
                "cannot reset lab \"\(lab.name)\" without discarding data from before this run: "
                    + "an earlier test has changed its machines, or this run's checkpoints are gone",
                advice: "Allow that with lab run --in-place, or give the run machines of its own with --instance NAME")
        }
        let name = Snapshot.name(beforeStep: target.scenarioSteps + 1)
        lab.events(.note("The lab cannot rewind, because checkpoint \"\(name)\" is gone; creating its machines again"))
        return routes
    }

    /// Saves machines that the caller has prepared after their set-up.
    package func saveStart() async throws { try await save(Arrival(method: .keep, drift: .steps)) }

    func save(_ arrival: Arrival) async throws {
        guard arrival.drift != .tests else { return }
        if lab.capabilities.savesMemory {
            try await saveMemory(arrival)
        } else {
            try await RestartSnapshot(lab: lab).save(arrival)
        }
    }

    private func saveMemory(_ arrival: Arrival) async throws {
        guard try await lab.canTakeSnapshot() else { return }
        let snapshots = SnapshotManager(lab.quiet)
        var request = SnapshotManager.Request.before(stepAfter: arrival.progress, drift: arrival.drift)
        request.waitsUntilIdle = true
        if arrival.isPristine, arrival.progress.step == 0, try snapshots.shareCacheSnapshot(request) { return }
        lab.events(.machine("checkpoint", "saving the machines"))
        try await snapshots.take(request)
        lab.events(.machineDone("checkpoint", "saved"))
    }

    func restore(_ snapshot: Snapshot) async throws {
        let snapshots = SnapshotManager(lab, timeout: timeout)
        if let change = try await snapshots.changedMachines(since: snapshot).first {
            throw LabError("The lab cannot rewind, because \(change)", code: .machinesChanged)
        }
        if snapshot.kind == .restart {
            try await RestartSnapshot(lab: lab).restore(snapshot, within: timeout)
        } else {
            try await snapshots.restore(snapshot)
        }
    }

    func replay(to target: Position) -> Replay { Replay(to: target, for: .tests) }

    func checkReplacementOfMachines() {}
}

extension LabBuilder {
    /// Returns the lab to the state after its steps, for the next test.
    public func resetForTest() async throws -> Arrival {
        defer { try? lab.record(.drifted(.tests)) }
        return try await reach(.step(lab.topology.steps.count), from: .resetPoint())
    }
}
