import Foundation
import LabFile
import MachineHost
import MachineModel

/// Returns the machines of a lesson to the start of a step.
package struct LessonUndo {
    let lab: Workspace

    package init(lab: Workspace) { self.lab = lab }

    /// Returns to the nearest earlier checkpoint and repeats the steps since then. Without one, creates all machines again and repeats all
    /// steps. This works whatever the learner has done to the machines.
    ///
    /// - Parameter fallsBack: tries earlier checkpoints after one has failed, which costs the learner's work since then.
    /// - Returns: the position before the step, and the shell session of host steps at that time.
    func back(toStep number: Int, fallsBack: Bool = true) async throws -> (Checkpoint.Progress, HostSession) {
        let usable = try LabCheckpoints(lab).all().compactMap { checkpoint in
            checkpoint.progress.map { (checkpoint, $0.adapted(to: lab.topology.steps)) }
        }
        .filter { $0.1.step < number }.sorted { $0.1.step > $1.1.step }
        for (checkpoint, position) in usable where !lab.topology.isLight || lab.topology.isRestartable(after: position.step) {
            do {
                try await rewind(to: checkpoint, at: position)
                return try await repeatSteps(after: position, until: number, isUndo: true)
            } catch {
                try Task.checkCancellation()
                guard fallsBack else { throw error }
                lab.events(.note("\(error)"))
            }
        }
        let own = try LabCheckpoints(lab).all().filter { $0.progress == nil }.map(\.name)
        guard own.isEmpty || !lab.topology.isLight else {
            throw LabError(
                "the undo needs new machines, and would remove your checkpoints; remove them first: "
                    + lab.command("checkpoints") + own.map { " --remove \($0)" }.joined())
        }
        try await createAgain()
        return try await repeatSteps(after: .init(step: 0, name: ""), until: number, isUndo: true)
    }

    /// - Throws: ``LabError`` if the learner had already broken something when the checkpoint was saved, or if a restart has.
    private func rewind(to checkpoint: Checkpoint, at position: Checkpoint.Progress) async throws {
        let done = lab.topology.steps.prefix(position.step)
        let afterRestart = lab.topology.isLight ? done.last?.exercise?.afterRestart ?? [] : []
        let runner = StepRunner(lab: lab, session: try HostSession(of: lab, content: position.session), deadline: nil)
        var values = lab.values(at: position)
        let added = try await lab.machines().map(\.name).filter { name in !checkpoint.machines.contains { $0.name == name } }
        try await remove(added)
        let start = Date()
        _ = try await LabCheckpoints(lab, timeout: .seconds(90)).rewind(to: checkpoint.name) {
            for step in afterRestart {
                let result = try await runner.run(step, number: position.step, values: &values)
                if result.hasFailed { throw LabError("\"\(step.name)\" has failed: \(result.complaint)") }
            }
        }
        let hasFaults = done.contains { if case .fault = $0.action { true } else { false } }
        if !hasFaults, let machine = try await lab.machines().first(where: { $0.state != .running }) {
            throw LabError("\(machine.name) was off when checkpoint \"\(checkpoint.name)\" was saved")
        }
        if lab.topology.isLight { try await waitForTasks(startedAfter: start) }
        guard afterRestart.isEmpty else { return }
        let checks = (done.last?.exercise?.checks ?? []).map { lab.topology.isLight ? Self.specOnly($0) : $0 }
        let limit = Duration.seconds(lab.topology.isLight ? 30 : 10)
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

    /// Waits until the swarm has replaced the tasks that a restart of all machines has ended. Some may never start.
    private func waitForTasks(startedAfter restart: Date) async throws {
        var polling = Polling(within: .seconds(30), every: .milliseconds(500))
        while let sample = await SwarmSample(of: lab) {
            let hasFormerTask = sample.tasks.contains { task in
                task.desiredState == "running" && task.status.state == "running"
                    && Double(task.status.timestamp?.nanoseconds ?? 0) / 1e9 < restart.timeIntervalSince1970
            }
            // A paused update starts its broken task again and again.
            let paused = sample.services.filter { $0.updateStatus?.state == "paused" }
            let others = sample.tasks.filter { task in !paused.contains { $0.id == task.serviceID } }
            guard hasFormerTask || others.contains(where: \.isUnderway), try await polling.next() else { return }
        }
    }

    /// Returns true if a lesson saves the machines after this step, and has not done so yet.
    func needsCheckpoint(after number: Int) throws -> Bool {
        let steps = lab.topology.steps
        guard number < steps.count, steps[max(0, number - 1)...number].contains(where: { $0.exercise != nil }),
            !lab.topology.isLight || lab.topology.isRestartable(after: number)
        else { return false }
        return try !LabCheckpoints(lab).all().compactMap(\.progress?.step).contains { saved in
            // Repeating the steps without text takes no longer than saving again.
            saved <= number && steps[saved..<number].allSatisfy { $0.exercise == nil }
        }
    }

    /// Keeps the first checkpoint of virtual machines and the two newest, because each takes room on the disk.
    func removeOldCheckpoints() async throws {
        guard !lab.topology.isLight else { return }
        for checkpoint in try ownCheckpoints().dropFirst().dropLast(2) { try await LabCheckpoints(lab).remove(checkpoint.name) }
    }

    /// Removes the checkpoints of work that a learner has taken back.
    func removeCheckpoints(after position: Checkpoint.Progress) async throws {
        for checkpoint in try ownCheckpoints() where checkpoint.progress?.step ?? 0 > position.step {
            try await LabCheckpoints(lab).remove(checkpoint.name)
        }
    }

    /// In the order of their steps.
    private func ownCheckpoints() throws -> [Checkpoint] {
        try LabCheckpoints(lab).all().filter { $0.progress != nil && Names.isStepCheckpoint($0.name) }
            .sorted { ($0.progress?.step ?? 0) < ($1.progress?.step ?? 0) }
    }

    /// Replaces all machines by new ones with the same addresses, which commands on the learner's screen contain.
    package func createAgain() async throws {
        guard !lab.keepsMachines else {
            throw LabError(
                "that needs new machines, but lab \"\(lab.name)\" was up before the run, and its volumes and checkpoints would be lost; "
                    + "give the run machines of its own with --instance NAME, or let it replace these with --in-place")
        }
        // They belong to the old machines.
        let checkpoints = LabCheckpoints(lab)
        for checkpoint in try checkpoints.all() { try? await checkpoints.remove(checkpoint.name) }
        let old = try await lab.machines()
        try await remove(old.map(\.name))
        try? FileManager.default.removeItem(at: lab.store.faultFile(lab.name))
        try lab.store.update(lab.name) { state in
            state.stages = []
            state.checkpoints.removeAll(where: \.isStage)
        }
        do { _ = try await LabStart(Self.lab(lab, atAddressesOf: old)).run() } catch {
            try Task.checkCancellation()
            // Another lab may have taken the subnet meanwhile.
            _ = try await LabStart(lab).run()
        }
    }

    private func remove(_ machines: [String]) async throws {
        try await forEachConcurrently(machines, limit: 4) { [lab] name in
            lab.events(.machine(name, "removing"))
            try await lab.fleet.remove(name)
        }
    }

    private static func lab(_ lab: Workspace, atAddressesOf machines: [FleetMachine]) -> Workspace {
        var lab = lab
        lab.formerAddresses = machines.reduce(into: lab.formerAddresses) { $0[$1.name] = $0[$1.name] ?? $1.reservedAddress }
        lab.topology.network = lab.topology.network ?? machines.lazy.compactMap(\.subnet).first.flatMap { try? IPv4Subnet($0) }
        return lab
    }

    /// - Parameter isUndo: waits for no exercise that lacks checks, and saves light machines on the way for the next undo.
    package func repeatSteps(
        after position: Checkpoint.Progress, until number: Int, isUndo: Bool = false
    ) async throws -> (Checkpoint.Progress, HostSession) {
        let session = try HostSession(of: lab, content: position.session)
        let runner = StepRunner(lab: lab, session: session, deadline: nil)
        var position = position
        var values = lab.values(at: position)
        let puzzle = lab.topology.steps.dropFirst(number - 1).first?.puzzle
        let saved = isUndo && lab.topology.isLight ? (0..<number).last(where: lab.topology.isRestartable) : nil
        while position.step + 1 < number {
            var step = lab.topology.steps[position.step]
            // An exercise without checks only shows something, which may look different now.
            let onlyShows = step.exercise?.checks.isEmpty == true
            if isUndo, onlyShows { step.until = nil }
            let current = position.step + 1
            lab.events(.stepStarted(number: current, of: lab.topology.steps.count, name: step.name))
            // The other puzzles leave the swarm as they find it.
            if !step.isProof, puzzle == nil || step.puzzle == nil || step.puzzle == puzzle {
                let result = try await runner.complete(step, number: current, values: &values)
                guard result.verdict == .passed || onlyShows else {
                    throw LabError("cannot repeat step \(current), \"\(step.name)\": \(result.complaint)")
                }
            }
            position = runner.progress(after: current, step, values)
            if current == saved { try await runner.createCheckpoint(before: current + 1, values) }
        }
        return (position, session)
    }
}
