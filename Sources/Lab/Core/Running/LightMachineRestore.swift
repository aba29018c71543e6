import Basics
import DockerAPI
import Foundation
import LabFile
import MachineHost

/// Light machines save only their files, so a rewind is a start after a power failure.
///
/// A lesson says after which exercises that is good enough. For tests, it is so after the first steps that only create services: these
/// start again, and have nothing in their memory that a new deployment would lack.
struct LightMachineRestore: RestoreStrategy {
    let lab: Workspace
    let purpose: LabHistory.Purpose

    /// Docker's default. The steps before a restart point cannot change it.
    private static let taskHistoryLimit = 5

    var keepsProcesses: Bool { false }
    /// After a restart, tasks wait 5 s for their start, and then run for 5 s as after a deployment. A learner's work is always worth keeping.
    var breakEven: Duration { purpose == .tests ? .seconds(13) : .zero }

    func canRestore(after count: Int) -> Bool {
        purpose == .lesson ? lab.topology.isRestartable(after: count) : count == lab.topology.restartPoint
    }

    func save(at position: Checkpoint.Progress, whenIdle: Bool) async throws {
        let checkpoints = LabCheckpoints(lab.quiet)
        guard purpose == .tests else {
            try await checkpoints.create(Checkpoint.name(beforeStep: position.step + 1), replaces: true, progress: position)
            return
        }
        guard let sample = await SwarmSample(of: lab), sample.survivesRestart else { return }
        // A service may note in its volume that it has filled a database whose volume has no name, and which would start empty.
        if !sample.mountedNodes.isEmpty, try await hasAnonymousVolume() { return }
        let name = Checkpoint.newRestartPointName()
        lab.events(.machine("checkpoint", "saving the machines"))
        defer { lab.events(.machineDone("checkpoint", "finished")) }
        // The swarm then forgets the tasks that a restart ends, which a test would take for failures.
        try await keepTasks(1)
        do { try await checkpoints.create(name, progress: position) } catch {
            try await uninterrupted { try await keepTasks(Self.taskHistoryLimit) }
            try Task.checkCancellation()
            return lab.events(.note("A reset will create the machines again, because they cannot be saved: \(error)"))
        }
        try await keepTasks(Self.taskHistoryLimit)
        try lab.store.update(lab.name) { $0.checkpoints[$0.checkpoints.count - 1].mountedNodes = sample.mountedNodes }
    }

    func rewind(to checkpoint: Checkpoint, within timeout: Duration, beforeRecovery: () async throws -> Void) async throws {
        let restart = Date()
        _ = try await LabCheckpoints(lab, timeout: timeout).rewind(to: checkpoint.name, beforeRecovery: beforeRecovery)
        guard purpose == .tests else { return try await waitForTasks(startedAfter: restart, within: .seconds(30)) }
        do { try await verifyServices(of: checkpoint, startedAfter: restart, within: timeout) } catch {
            try Task.checkCancellation()
            throw LabError(
                "The restart has not brought the state after the steps back, because \(error); creating the machines again")
        }
    }

    private func verifyServices(of checkpoint: Checkpoint, startedAfter restart: Date, within timeout: Duration) async throws {
        let swarm = try await lab.fleet.swarm(of: lab.answeringManager(within: timeout))
        var polling = Polling(within: timeout, every: .milliseconds(200))
        while try await SwarmSample(from: swarm).hasTask(runningSince: restart) {
            guard try await polling.next() else { throw LabError("the swarm has not replaced its tasks") }
        }
        let goals = try await swarm.services().map { ServiceGoal($0.spec.name ?? $0.id) }
        var wait = ServiceWait(lab.quiet, for: .services(goals), timeout: timeout)
        if let failed = try await wait.run().services.first(where: { !$0.isComplete }) {
            throw LabError("\(failed.name) does not run: \(failed.reason ?? "")")
        }
        guard try await SwarmSample(from: swarm).mountedNodes == checkpoint.mountedNodes else {
            throw LabError("a task has left the node with its volume")
        }
        try await keepTasks(Self.taskHistoryLimit)
    }

    /// Waits until the swarm has replaced the tasks that a restart of all machines has ended. Some may never start.
    private func waitForTasks(startedAfter restart: Date, within timeout: Duration) async throws {
        var polling = Polling(within: timeout, every: .milliseconds(500))
        while let sample = await SwarmSample(of: lab) {
            // A paused update starts its broken task again and again.
            let paused = sample.services.filter { $0.updateStatus?.state == "paused" }
            let others = sample.tasks.filter { task in !paused.contains { $0.id == task.serviceID } }
            guard sample.hasTask(runningSince: restart) || others.contains(where: \.isUnderway), try await polling.next() else {
                return
            }
        }
    }

    private func hasAnonymousVolume() async throws -> Bool {
        let listings = try await mapConcurrently(try await lab.machines().filter { $0.state == .running }.map(\.name)) { [lab] in
            try await lab.fleet.run("docker volume ls --quiet", on: $0, input: nil, timeout: .seconds(60), output: { _, _ in })
                .text
        }
        return listings.flatMap(\.nonEmptyLines).contains { $0.wholeMatch(of: #/[0-9a-f]{64}/#) != nil }
    }

    private func keepTasks(_ limit: Int) async throws {
        let manager = try await lab.answeringManager(within: .seconds(30))
        let result = try await lab.fleet.run(
            "docker swarm update --task-history-limit \(limit)", on: manager, input: nil, timeout: .seconds(60),
            output: { _, _ in })
        guard result.succeeded else { throw LabError("\(manager) cannot update the swarm: \(result.errorText.trimmed)") }
    }
}

extension SwarmSample {
    /// True if there are services, and a restart of all machines would start each of their tasks again.
    fileprivate var survivesRestart: Bool {
        let startAgain = services.allSatisfy { service in
            let policy = service.spec.taskTemplate.restartPolicy
            let isJob = service.spec.mode?.replicatedJob != nil || service.spec.mode?.globalJob != nil
            // A former version, or a task that has finished, may have left something in the memory of others.
            return !isJob && service.previousSpec == nil && policy?.condition != "none" && policy?.maxAttempts ?? 0 == 0
        }
        let areSettled = !tasks.contains { $0.status.state == "complete" || $0.isUnderway || $0.isBlocked }
        return !services.isEmpty && startAgain && areSettled
    }

    /// The services and nodes of the tasks that can write to a disk of their node, in order.
    fileprivate var mountedNodes: [String] {
        let writing = tasks.filter { task in
            (task.spec.container?.mounts ?? []).contains { $0.kind != "tmpfs" && $0.readOnly != true }
        }
        return writing.filter { $0.desiredState == "running" }.map { "\($0.serviceID ?? "") \($0.nodeID ?? "")" }.sorted()
    }

    /// Returns true if the managers still believe in a task that has started before an instant.
    fileprivate func hasTask(runningSince instant: Date) -> Bool {
        tasks.contains { task in
            task.desiredState == "running" && task.status.state == "running"
                && Double(task.status.timestamp?.nanoseconds ?? 0) / 1e9 < instant.timeIntervalSince1970
        }
    }
}
