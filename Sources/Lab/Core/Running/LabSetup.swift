import Foundation
import LabFile
import MachineHost
import MachineModel

/// Runs the steps of a lab's set-up that have not run yet, and records a stage after each.
struct LabSetup: Sendable {
    let lab: Workspace
    /// Nil if the stages are not cached.
    let checkpoints: StageCheckpoints?
    let project: ProjectTree

    /// The first recorded stage that no longer holds.
    struct Change {
        /// The number of stages before it.
        let count: Int
        let description: String
        /// False if the step's inputs cannot be read, so that it may also be unchanged.
        var isCertain = true
    }

    /// Records the stage of the machines, unless the lab has it.
    func begin(with key: StageKey) async throws {
        guard try lab.store.loadUp(lab.name).stages.isEmpty else { return }
        try await record(SetupStage(key: key), as: "the lab")
    }

    /// - Returns: the number of steps that have run.
    /// - Throws: ``LabError`` if a step fails.
    func run() async throws -> Int {
        let finished = try lab.store.loadUp(lab.name).stages.count - 1
        let open = lab.topology.setup.enumerated().dropFirst(finished)
        for (index, setup) in open { try await run(setup, number: index + 1) }
        return open.count
    }

    /// Returns the present inputs of the step that follows a stage.
    func inputs(of setup: SetupStep, after stage: SetupStage) async throws -> StepInputs {
        let environment = try await HostSession(of: lab, content: stage.session).variables(with: lab.fleet)
        return StepInputs(lab: lab, setup: setup, before: stage, environment: environment, project: project)
    }

    /// Compares recorded stages with the steps that the lab file has now.
    ///
    /// - Parameter includesPossibleInputs: also compares what a step could have used. See ``StageKey``.
    /// - Returns: nil if all stages hold.
    func firstChange(in stages: [SetupStage], includesPossibleInputs: Bool) async throws -> Change? {
        for (count, stage) in stages.enumerated().dropFirst() {
            guard count <= lab.topology.setup.count else {
                return Change(count: count, description: "step \(count) of the set-up was removed")
            }
            let inputs = try await inputs(of: lab.topology.setup[count - 1], after: stages[count - 1])
            let key = try await inputs.key(builds: true, observed: stage.observed)
            var changes = Set(
                stage.key.isObserved ? key.changes(since: stage.key) : StoredStageKey.changes(from: stage.key, to: key, in: lab))
            if includesPossibleInputs { changes.formUnion(key.possibleChanges(since: stage.key)) }
            if let observed = stage.observed { changes.subtract(observed.laterOutputs.subtracting(observed.inputs)) }
            changes.formUnion(
                Secrets.ofThisProcess.changed(in: [stage.session] + stage.captured.values).map { "the variable \($0)" })
            let place = "in step \(count) of the set-up"
            if changes.contains("the step") { return Change(count: count, description: "\(place), its text has changed") }
            if let obstacle = key.obstacle, stage.key.obstacle == nil {
                return Change(count: count, description: "\(place), \(obstacle)", isCertain: false)
            }
            if !changes.isEmpty { return Change(count: count, description: "\(place), \(changes.sorted().changePhrase)") }
        }
        return nil
    }

    /// Returns true if the machines are those on which the set-up has run.
    func hasMachines(of stage: SetupStage) async throws -> Bool {
        try await machineIDs() == stage.machines && stage.machines.count == lab.requests.count
    }

    private func machineIDs() async throws -> [String] {
        let names = Set(lab.requests.map(\.name))
        return try await lab.machines().filter { $0.state != nil && names.contains($0.name) }.map { $0.id ?? "" }.sorted()
    }

    private func run(_ setup: SetupStep, number: Int) async throws {
        guard var stage = try lab.store.loadUp(lab.name).stages.last else { return }
        let label = "setup \(number)/\(lab.topology.setup.count)"
        let name = setup.step.name(masking: lab.secrets(among: lab.values(at: nil)))
        let start = Instant.now
        lab.events(.machine(label, name))
        let inputs = try await inputs(of: setup, after: stage)
        let before = try await inputs.key(builds: true)
        func execute() async throws {
            (stage.captured, stage.session) = try await perform(setup, number: number, after: stage)
        }
        var observation: StepObserver.Observation?
        do {
            if case .run(_, on: .host) = setup.step.action {
                observation = try await StepObserver(project: project).observe(execute)
            } else {
                try await execute()
            }
        } catch {
            lab.events(.machineFailed(label, name))
            throw error
        }
        lab.events(.machineDone(label, "\(name) (\(start.elapsed.brief))"))
        stage.observed = observation?.files
        stage.key = try await inputs.key(builds: false, observed: stage.observed)
        let edits = stage.key.changes(among: before)
        let edited = edits.isEmpty ? nil : "\(edits.changePhrase) while it ran"
        stage.key.obstacle = before.obstacle ?? stage.key.obstacle ?? edited ?? observation?.gap
        try await record(stage, as: "step \(number) of the set-up")
    }

    private func perform(_ setup: SetupStep, number: Int, after stage: SetupStage) async throws
        -> (captured: [String: String], session: String)
    {
        let folder = FileManager.default.temporaryDirectory.appending(path: "lab-setup-\(UUID().uuidString)")
        try MachineStore.makeFolder(folder)
        defer { try? FileManager.default.removeItem(at: folder) }
        let logins = setup.step.place == .host ? try await CommandEnvironment.logins(to: lab, in: folder) : [:]
        let runner = StepRunner(
            lab: lab, session: try HostSession(of: lab, content: stage.session, adding: logins), deadline: nil)
        var values = lab.values(at: nil)
        for part in setup.parts {
            let since = Date()
            let result = try await runner.run(part, number: number, values: &values)
            guard result.hasFailed else { continue }
            var secrets = lab.secrets(among: values)
            secrets.add(in: await lab.services())
            let shown = result.masking(secrets, of: part)
            let lines =
                ["step \(number) of the set-up has failed (\(shown.place(in: lab.file))): \(shown.name)"] + shown.reasons
                + shown.outputExcerpt().nonEmptyLines.map { "| \($0)" }
                + [await Refusals(of: lab, since: since).note].compactMap(\.self)
            throw LabError(lines.joined(separator: "\n").printable)
        }
        return (runner.captured(values), runner.session.content ?? "")
    }

    /// Adds a stage to the lab's state, and saves it for the cache if all earlier ones are there.
    private func record(_ stage: SetupStage, as subject: String) async throws {
        var stage = stage
        let state = try lab.store.loadUp(lab.name)
        stage.checkpoint = nil
        stage.machines = try await machineIDs()
        stage.logins = state.logins
        stage.loadedImages = lab.store.images(of: lab.name).all.map(\.name)
        var earlier = state.stages
        for index in earlier.indices {
            earlier[index].observed?.laterOutputs.formUnion(stage.observed?.outputs ?? [])
        }
        try lab.store.update(lab.name) { $0.replaceStages(by: earlier + [stage]) }
        guard let checkpoints, state.stages.allSatisfy({ $0.checkpoint != nil }) else { return }
        do {
            if let obstacle = stage.key.obstacle { throw LabError(obstacle) }
            try await checkpoints.save(isFinal: state.stages.count == lab.topology.setup.count)
        } catch {
            try Task.checkCancellation()
            lab.events(.note("The cache cannot keep \(subject), because \(error)"))
        }
    }
}
