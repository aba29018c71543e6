import LabFile

/// The start of `lab run --from`.
extension LabHistory {
    /// Rewinds the lab to a checkpoint that the user has chosen, unless the steps before it have changed.
    func resume(from name: String) async throws -> Checkpoint {
        let checkpoints = LabCheckpoints(lab, timeout: timeout)
        let checkpoint = try checkpoints.find(name)
        guard let progress = checkpoint.progress else {
            let others = try checkpoints.all().filter { $0.progress != nil }.map(\.name)
            throw LabError(
                "checkpoint \"\(name)\" was not created by a run, so there is no step to continue from"
                    + (others.isEmpty
                        ? "; create such checkpoints with lab run --checkpoint-steps"
                        : "\nCheckpoints created by a run: \(others.joined(separator: ", "))"))
        }
        let steps = lab.topology.steps
        let now = progress.step == 0 ? [""] : progress.step <= steps.count ? steps[progress.step - 1].names : []
        guard try now.contains(progress.name) || isOnlyRenamed(progress, of: checkpoint) else {
            throw LabError(
                "the lab file has changed: checkpoint \"\(name)\" was created after step \(progress.step), "
                    + "\"\(progress.name)\", which " + (now.first.map { "is now \"\($0)\"" } ?? "no longer exists")
                    + "\nRewind without running steps: \(lab.command("rewind")) \(name). Run single steps: lab run --step PATTERN"
            )
        }
        try await MachineChanges(lab).refuse()
        try await LabStart(lab).checkSetup()
        let changes = try StepChanges.since(checkpoint, in: lab)
        guard changes.isEmpty else {
            throw LabError(
                "checkpoint \"\(name)\" was created before these were edited: \(changes.joined(separator: "; "))\n"
                    + "Continue from an earlier checkpoint (\(lab.command("checkpoints"))), or take the lab down "
                    + "(\(lab.command("down"))) and run all steps")
        }
        try await NetworkClosure(lab).apply()
        let result = try await checkpoints.rewind(to: name)
        lab.events(.note("Lab \"\(lab.name)\" \(result.description)"))
        return checkpoint
    }

    /// Returns true if the lab file has only another name for the last step before a checkpoint.
    private func isOnlyRenamed(_ progress: Checkpoint.Progress, of checkpoint: Checkpoint) throws -> Bool {
        let index = progress.step - 1
        guard lab.topology.steps.indices.contains(index), let source = try checkpoint.source ?? lab.store.load(lab.name)?.source,
            let old = TopologyReader.read(source).topology?.steps, old.indices.contains(index)
        else { return false }
        return old[index].name == progress.name && old[index].action == lab.topology.steps[index].action
    }
}
