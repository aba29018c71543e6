import LabFile

/// The undo of lessons, and the checkpoints that it needs.
extension LabHistory {
    /// Returns the machines to the start of a step. Earlier checkpoints cost the learner's work since then.
    func undo(toStep number: Int, fallsBack: Bool = true) async throws -> Checkpoint.Progress {
        try await restore(after: number - 1, from: LabCheckpoints(lab).all(), fallsBack: fallsBack).position
    }

    /// Returns true if a lesson saves the machines after this step, and has not done so yet.
    func needsCheckpoint(after number: Int) throws -> Bool {
        let steps = lab.topology.steps
        guard number < steps.count, steps[max(0, number - 1)...number].contains(where: { $0.exercise != nil }),
            strategy.canRestore(after: number)
        else { return false }
        return try !LabCheckpoints(lab).all().compactMap(\.progress?.step).contains { saved in
            // Repeating the steps without text takes no longer than saving again.
            saved <= number && steps[saved..<number].allSatisfy { $0.exercise == nil }
        }
    }

    /// Keeps the first checkpoint with memory and the two newest, because each takes room on the disk.
    func removeOldCheckpoints() async throws {
        guard keepsProcesses else { return }
        for checkpoint in try stepCheckpoints().dropFirst().dropLast(2) { try await LabCheckpoints(lab).remove(checkpoint.name) }
    }

    /// Removes the checkpoints of runs and lessons with more than a number of finished steps.
    func removeCheckpoints(after count: Int) async throws {
        for checkpoint in try stepCheckpoints() where checkpoint.progress?.step ?? 0 > count {
            try await LabCheckpoints(lab).remove(checkpoint.name)
        }
    }

    /// - Throws: ``LabError`` if new machines would cost checkpoints that the learner has saved.
    func protectOwnCheckpoints() throws {
        let own = try LabCheckpoints(lab).all().filter { $0.progress == nil }.map(\.name)
        guard !own.isEmpty else { return }
        throw LabError(
            "the undo needs new machines, and would remove your checkpoints; remove them first: "
                + lab.command("checkpoints") + own.map { " --remove \($0)" }.joined())
    }

    /// - Throws: ``LabError`` if the learner had already broken something when the checkpoint was saved, or if a restart has.
    func rewindLesson(to checkpoint: Checkpoint, at position: Checkpoint.Progress) async throws {
        let done = lab.topology.steps.prefix(position.step)
        let afterRestart = keepsProcesses ? [] : done.last?.exercise?.afterRestart ?? []
        let runner = StepRunner(lab: lab, session: try HostSession(of: lab, content: position.session), deadline: nil)
        var values = lab.values(at: position)
        let added = try await lab.machines().map(\.name).filter { name in !checkpoint.machines.contains { $0.name == name } }
        try await remove(added)
        try await strategy.rewind(to: checkpoint, within: .seconds(90)) {
            for step in afterRestart {
                let result = try await runner.run(step, number: position.step, values: &values)
                if result.hasFailed { throw LabError("\"\(step.name)\" has failed: \(result.complaint)") }
            }
        }
        let hasFaults = done.contains { if case .fault = $0.action { true } else { false } }
        if !hasFaults, let machine = try await lab.machines().first(where: { $0.state != .running }) {
            throw LabError("\(machine.name) was off when checkpoint \"\(checkpoint.name)\" was saved")
        }
        guard afterRestart.isEmpty else { return }
        let checks = (done.last?.exercise?.checks ?? []).map { keepsProcesses ? $0 : Self.specOnly($0) }
        let limit = Duration.seconds(keepsProcesses ? 10 : 30)
        if let reason = try await runner.poll(checks, number: position.step, values: &values, within: limit) {
            throw LabError("\"\(position.name)\" is not done at checkpoint \"\(checkpoint.name)\": \(reason.description)")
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

    /// In the order of their steps.
    private func stepCheckpoints() throws -> [Checkpoint] {
        try LabCheckpoints(lab).all().filter { $0.progress != nil && Names.isStepCheckpoint($0.name) }
            .sorted { ($0.progress?.step ?? 0) < ($1.progress?.step ?? 0) }
    }
}
