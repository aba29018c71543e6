import LabFile

extension Planner {
    /// Returns an error if a lab that is up has another set-up than its file describes now.
    func outdatedSetup(in state: LabState) async throws -> LabError? {
        outdatedSetup(in: state, under: try await plan(verifyingRunning: state.chain))
    }

    /// Returns a plan that a checkpoint matches, for `lab run --from`.
    ///
    /// - Throws: ``LabError`` if no run has created the checkpoint, or if something before it has changed.
    func plan(resuming checkpoint: Snapshot) async throws -> Plan {
        let scenario = checkpoint.history.scenario
        let key = currentKey(of: scenario)
        try checkPosition(of: checkpoint, changes: key.changes(since: scenario.key))
        try await MachineChanges(lab).refuse()

        let state = try lab.state()
        var plan = try await plan(verifyingRunning: state.chain)
        if let error = outdatedSetup(in: state, under: plan) { throw error }
        let chain = state.records.chain(endingAt: checkpoint.history.lastRecord)
        if checkpoint.history.lastRecord != state.history.lastRecord {
            plan = try await self.plan(verifying: chain, among: .known)
        }
        plan.expect(key, at: .step(scenario.progress.step), checking: .known)

        let mismatch = plan.mismatch(with: CompletedStep.all(in: checkpoint.history, records: state.records))
        guard mismatch != nil || chain.dropFirst().count < lab.topology.setup.count else { return plan }
        throw LabError(
            "checkpoint \"\(checkpoint.name)\" was created before these were edited: \(edits(in: mismatch).joined(separator: "; "))",
            code: .outdated,
            advice: "Continue from an earlier checkpoint (\(lab.command("checkpoints"))), or take the lab down "
                + "(\(lab.command("down"))) and run all steps")
    }

    private func outdatedSetup(in state: LabState, under plan: Plan) -> LabError? {
        let setup = History(lastRecord: state.history.lastRecord)
        guard let mismatch = plan.mismatch(with: CompletedStep.all(in: setup, records: state.records)) else { return nil }
        if case .unreadable = mismatch.reason {
            return LabError(
                "cannot check whether the set-up of lab \"\(lab.name)\" is current: \(mismatch)",
                advice: "Fix that, and repeat the command. The lab is unchanged")
        }
        return LabError(
            "the set-up of lab \"\(lab.name)\" is outdated: \(mismatch)", code: .outdated,
            advice: "Bring the lab up again, which also removes its volumes and checkpoints: \(lab.command("up --recreate"))")
    }

    /// Rejects a checkpoint that does not follow a step of the current file. A step that was only renamed is still the same.
    private func checkPosition(of checkpoint: Snapshot, changes: [String]) throws {
        let name = checkpoint.name
        guard let progress = checkpoint.progress else {
            let others = try SnapshotManager(lab).checkpoints().filter { $0.progress != nil }.map(\.name)
            let hint = others.isEmpty ? "; create such checkpoints with lab run --checkpoint-steps" : ""
            throw LabError(
                "checkpoint \"\(name)\" was not created by a run, so there is no step to continue from\(hint)",
                advice: others.isEmpty ? nil : "Checkpoints created by a run: \(others.joined(separator: ", "))")
        }
        guard progress.step > 0 else { return }
        let step = lab.topology.steps.dropFirst(progress.step - 1).first
        let input = ScenarioRecord.input(forStep: progress.step)
        let hasSameEffect = checkpoint.history.scenario.key.contains(input) && !changes.contains(input)
        guard !hasSameEffect, step?.names.contains(progress.name) != true else { return }
        throw LabError(
            "the lab file has changed: checkpoint \"\(name)\" was created after step \(progress.step), \"\(progress.name)\", which "
                + (step.map { "is now \"\($0.name)\"" } ?? "no longer exists"),
            code: .outdated,
            advice: "Rewind without running steps: \(lab.command("rewind")) \(name). Run single steps: lab run --step PATTERN")
    }

    private func edits(in mismatch: PlanMismatch?) -> [String] {
        guard let mismatch, case .step = mismatch.position, case .changed(let inputs) = mismatch.reason else {
            return ["the set-up"]
        }
        let names = zip(1..., lab.topology.steps).map { (ScenarioRecord.input(forStep: $0), $1.name) }
        let steps = names.filter { inputs.contains($0.0) }
        return steps.map { "\($0), \"\($1)\"" } + inputs.filter { input in !steps.contains { $0.0 == input } }
    }
}
