import Foundation
import LabFile
import MachineHost

/// The snapshots to which a learner returns.
///
/// They hold the learner's work instead of the solutions, so their plan has no keys, and they outlast an upgrade of the lesson. The
/// checks of the last exercise verify them instead.
struct UndoPoints: RestorePoints {
    private let lab: Workspace
    private let plan: Plan

    init(_ lab: Workspace) {
        self.lab = lab
        plan = Plan(lab.topology, settings: lab.settings)
    }

    var drift: Drift { .steps }

    /// The learner may have broken something before the snapshot.
    var mayFail: Bool { true }

    func routes(to target: Position, with planner: Planner) throws -> [Route] {
        let state = try lab.state()
        var snapshots = state.snapshots
        for index in snapshots.indices {
            let progress = snapshots[index].history.scenario.progress
            snapshots[index].history.scenario.progress = progress.adapted(to: lab.topology.steps)
        }
        return plan.routes(to: target, from: snapshots, records: state.records, under: plan.undoRules.within(lab.scope))
    }

    func replay(to target: Position) -> Replay { Replay(to: target, for: .learner) }

    func checkReplacementOfMachines() throws {
        guard !lab.capabilities.savesMemory else { return }
        let own = try SnapshotManager(lab).checkpoints().filter { $0.kind == .manual }.map(\.name)
        guard !own.isEmpty else { return }
        throw LabError(
            "the undo needs new machines, and would remove your checkpoints; remove them first: "
                + lab.command("checkpoints") + own.map { " --remove \($0)" }.joined())
    }

    // MARK: Saving

    /// Returns true if a lesson saves the machines after this many steps, and has not done so yet.
    func isDue(after count: Int) throws -> Bool {
        let steps = lab.topology.steps
        guard count < steps.count, steps[max(0, count - 1)...count].contains(where: { $0.exercise != nil }),
            plan.undoRules.steps.contains(count)
        else { return false }
        return try !SnapshotManager(lab).checkpoints().compactMap(\.progress?.step).contains { saved in
            // Repeating the steps without text takes no longer than saving again.
            saved <= count && steps[saved..<count].allSatisfy { $0.exercise == nil }
        }
    }

    func save(_ arrival: Arrival) async throws { try await save(at: arrival.progress) }

    func save(at progress: ScenarioProgress) async throws {
        guard plan.undoRules.steps.contains(progress.step), try await lab.canTakeSnapshot() else { return }
        try await SnapshotManager(lab.quiet).take(.before(stepAfter: progress, drift: max(drift, lab.state().history.drift)))
    }

    // MARK: Restoring

    /// - Throws: ``LabError`` if the learner had already broken something when the snapshot was taken, or if a reboot has.
    func restore(_ snapshot: Snapshot) async throws {
        let progress = snapshot.history.scenario.progress
        let done = lab.topology.steps.prefix(progress.step)
        let reboots = !lab.capabilities.savesMemory
        let afterRestart = reboots ? done.last?.exercise?.afterRestart ?? [] : []
        var context = try StepContext(of: lab, at: progress)
        let added = try await lab.machines().map(\.name).filter { name in !snapshot.machines.contains { $0.name == name } }
        try await MachineRemoval(lab).remove(added)

        let restart = Date()
        try await SnapshotManager(lab, timeout: .seconds(90)).restore(snapshot) {
            for step in afterRestart {
                let result = try await context.runner.run(step, number: progress.step, values: &context.values)
                if result.hasFailed { throw LabError("\"\(step.name)\" has failed: \(result.complaint)") }
            }
        }
        if reboots { try await waitForTasks(startedAfter: restart, within: .seconds(30)) }

        let hasFaults = done.contains { if case .fault = $0.action { true } else { false } }
        if !hasFaults, let machine = try await lab.machines().first(where: { $0.state != .running }) {
            throw LabError("\(machine.name) was off when checkpoint \"\(snapshot.name)\" was saved")
        }
        guard afterRestart.isEmpty else { return }
        let checks = (done.last?.exercise?.checks ?? []).map { reboots ? Self.specOnly($0) : $0 }
        let limit = Duration.seconds(reboots ? 30 : 10)
        if let reason = try await context.runner.poll(checks, number: progress.step, values: &context.values, within: limit) {
            throw LabError("\"\(progress.name)\" is not done at checkpoint \"\(snapshot.name)\": \(reason.description)")
        }
    }

    /// Waits until the swarm has replaced the tasks that a restart of all machines has ended. Some may never start.
    private func waitForTasks(startedAfter restart: Date, within timeout: Duration) async throws {
        var polling = Polling(within: timeout, every: .milliseconds(500))
        while let sample = await SwarmState(fromManagerOf: lab) {
            // A paused update starts its broken task again and again.
            let paused = sample.services.filter { $0.updateStatus?.state == "paused" }
            let others = sample.tasks.filter { task in !paused.contains { $0.id == task.serviceID } }
            guard sample.hasTask(runningSince: restart) || others.contains(where: \.isUnderway), try await polling.next() else {
                return
            }
        }
    }

    /// Returns a check for which tasks need not show again that they run steadily.
    private static func specOnly(_ check: Check) -> Check {
        guard case .service(var service) = check.goal?.subject else { return check }
        var check = check
        service.isSpecOnly = true
        check.goal?.subject = .service(service)
        return check
    }
}
