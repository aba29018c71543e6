import Foundation
import LabFile

/// Reads the current inputs of a lab's steps, and makes plans with their keys.
///
/// Only the record of a step says which files it uses, so a plan has keys for the steps that have run.
struct Planner: Sendable {
    /// The inputs that have been read for one comparison. Versions of a set-up share them, which saves building images again.
    struct InputMemo {
        /// By the ID of the previous step's record.
        fileprivate var keys: [Int: [(observed: ObservedFiles?, key: StepKey)]] = [:]
    }

    let lab: Workspace
    let project: ProjectTree

    init(_ lab: Workspace) {
        self.lab = lab
        project = ProjectTree(of: lab)
    }

    /// The plan that checks no inputs.
    var outline: Plan { Plan(lab.topology, settings: lab.settings) }

    /// Returns a plan with the current keys of recorded set-up steps. It ends at the first mismatch, because a key may need a build.
    func plan(verifying chain: [StepRecord], among inputs: StepKey.Inputs) async throws -> Plan {
        var memo = InputMemo()
        return try await plan(verifying: chain, among: inputs, memo: &memo)
    }

    func plan(verifying chain: [StepRecord], among inputs: StepKey.Inputs, memo: inout InputMemo) async throws -> Plan {
        var plan = outline
        for number in chain.indices.dropFirst().prefix(lab.topology.setup.count) {
            let key = try await currentKey(of: chain[number], number: number, after: chain[number - 1], memo: &memo)
            plan.expect(key, at: .setup(number), checking: inputs)
            if plan.mismatch(with: CompletedStep(position: .setup(number), key: chain[number].key)) != nil { break }
        }
        return plan
    }

    /// Returns a plan that also requires the set-up to have run on the current machines.
    func plan(verifyingRunning chain: [StepRecord]) async throws -> Plan {
        guard chain.count > 1, let last = chain.last else { return outline }
        guard try await lab.machineIDs() != last.machines || last.machines.count != lab.requests.count else {
            return try await plan(verifying: chain, among: .known)
        }
        var plan = outline
        var key = chain[1].key
        key.add(StepKey.machinesInput, "changed")
        plan.expect(key, at: .setup(1), checking: .known)
        return plan
    }

    /// Returns the plan of a run that has verified its inputs at its start. Its tests may edit files, and still get a reset.
    func planOfCurrentRun(in state: LabState) -> Plan {
        var plan = outline
        for (number, record) in zip(1..., state.chain.dropFirst()) {
            plan.expect(record.key, at: .setup(number), checking: .known)
        }
        let key = ScenarioRecord.key(ofRun: lab.scope.id)
        for index in lab.topology.steps.indices { plan.expect(key, at: .step(index + 1), checking: .possible) }
        return plan
    }

    /// Returns the current values of the inputs that a scenario has recorded.
    func currentKey(of scenario: ScenarioRecord) -> StepKey {
        var key = StepKey()
        for (index, step) in lab.topology.steps.prefix(scenario.names.count).enumerated() {
            key.add(step, number: index + 1)
            // With an alias, the author says that the new step stands for the old one.
            if step.name != scenario.names[index], step.names.contains(scenario.names[index]) {
                key.adopt(ScenarioRecord.input(forStep: index + 1), from: scenario.key)
            }
        }
        for (name, value) in lab.topology.variables { key.add(ScenarioRecord.input(forConstant: name), value) }
        for path in scenario.key.names where path.hasPrefix("/") { key.add(path, NamedFiles.digest(of: URL(filePath: path))) }
        key = key.restricted(to: scenario.key)
        key.addChangedSecrets(in: scenario.progress.session ?? "", scenario.progress.captured)
        return key
    }

    /// Returns the current inputs of the set-up step that follows a record.
    func inputs(of setup: SetupStep, after record: StepRecord) async throws -> StepInputs {
        let environment = try await HostSession(of: lab, content: record.session).variables(with: lab.fleet)
        return StepInputs(lab: lab, setup: setup, before: record, environment: environment, project: project)
    }

    private func currentKey(of record: StepRecord, number: Int, after previous: StepRecord, memo: inout InputMemo) async throws
        -> StepKey
    {
        var key: StepKey
        if let known = memo.keys[previous.id]?.first(where: { $0.observed == record.observed }) {
            key = known.key
        } else {
            let inputs = try await inputs(of: lab.topology.setup[number - 1], after: previous)
            key = try await inputs.key(builds: true, observed: record.observed)
            memo.keys[previous.id, default: []].append((record.observed, key))
        }
        if !record.key.isObserved { key = key.comparable(toUnobserved: record.key, in: lab) }
        if let observed = record.observed {
            for name in observed.laterOutputs.subtracting(observed.inputs) { key.adopt(name, from: record.key) }
        }
        key.addChangedSecrets(in: record.session, record.captured)
        return key
    }
}

extension StepKey {
    /// Returns this key with the inputs of one from 9c9f9315, whose files are the sources and those that the command named.
    func comparable(toUnobserved stored: StepKey, in lab: Workspace) -> StepKey {
        var key = restricted(to: stored)
        for name in key.changes(since: stored) {
            let file = lab.file.deletingLastPathComponent().resolving(name)
            guard file.isFile, let content = try? SourceTree(file, without: lab.file) else { continue }
            key.add(name, content.digest)
        }
        return key
    }

    /// Marks the secrets as changed that a saved session or value refers to, and that can no longer be restored.
    fileprivate mutating func addChangedSecrets(in session: String, _ captured: [String: String]) {
        for name in Secrets.ofThisProcess.changed(in: [session] + captured.values) { add("the variable \(name)", "changed") }
    }
}
