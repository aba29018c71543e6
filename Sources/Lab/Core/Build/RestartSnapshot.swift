import Basics
import DockerAPI
import Foundation
import LabFile
import MachineHost

/// Resets machines that save only their disks, for which a rewind is a reboot after a power failure.
///
/// That is good enough after the first steps that only create services: these start again, and have nothing in their memory that a
/// new deployment would lack.
struct RestartSnapshot: Sendable {
    let lab: Workspace

    /// Docker's default. The steps before the snapshot cannot change it.
    private static let taskHistoryLimit = 5

    /// New machines that reach their state in less time are faster. After a reboot, tasks wait 5 s, and then have to run for 5 s.
    private static let breakEven = Duration.seconds(13)

    /// Saves the machines, unless a reboot would not bring their state back, or would not save time.
    func save(_ arrival: Arrival) async throws {
        // A lab that was up may have anything in its memory.
        guard arrival.isPristine, arrival.started.elapsed >= Self.breakEven, arrival.progress.step == lab.topology.restartPoint,
            try await lab.canTakeSnapshot(), let swarm = await SwarmState(fromManagerOf: lab), swarm.survivesRestart
        else { return }
        // A service may note in its volume that it has filled a database whose volume has no name, and which would start empty.
        if !swarm.mountedNodes.isEmpty, try await hasAnonymousVolume() { return }
        let request = SnapshotManager.Request(
            kind: .restart, name: Snapshot.uniqueName(for: .restart), progress: arrival.progress, drift: arrival.drift,
            mountedNodes: swarm.mountedNodes)
        lab.events(.machine("checkpoint", "saving the machines"))
        defer { lab.events(.machineDone("checkpoint", "finished")) }
        // The swarm then forgets the tasks that a reboot ends, which a test would take for failures.
        try await keepTasks(1)
        do { try await SnapshotManager(lab.quiet).take(request) } catch {
            try await uninterrupted { try await keepTasks(Self.taskHistoryLimit) }
            try Task.checkCancellation()
            return lab.events(.note("A reset will create the machines again, because they cannot be saved: \(error)"))
        }
        try await keepTasks(Self.taskHistoryLimit)
    }

    func restore(_ snapshot: Snapshot, within timeout: Duration) async throws {
        let restart = Date()
        try await SnapshotManager(lab, timeout: timeout).restore(snapshot)
        do { try await verifyServices(of: snapshot, startedAfter: restart, within: timeout) } catch {
            try Task.checkCancellation()
            throw LabError(
                "The restart has not brought the state after the steps back, because \(error); creating the machines again")
        }
    }

    private func verifyServices(of snapshot: Snapshot, startedAfter restart: Date, within timeout: Duration) async throws {
        let swarm = try await lab.fleet.engines.swarm(of: lab.answeringManager(within: timeout))
        var polling = Polling(within: timeout, every: .milliseconds(200))
        while try await SwarmState(from: swarm).hasTask(runningSince: restart) {
            guard try await polling.next() else { throw LabError("the swarm has not replaced its tasks") }
        }
        let goals = try await swarm.services().map { ServiceGoal($0.spec.name ?? $0.id) }
        var wait = ServiceWait(lab.quiet, for: .services(goals), timeout: timeout)
        if let failed = try await wait.run().services.first(where: { !$0.isComplete }) {
            throw LabError("\(failed.name) does not run: \(failed.reason ?? "")")
        }
        guard try await SwarmState(from: swarm).mountedNodes == snapshot.mountedNodes else {
            throw LabError("a task has left the node with its volume")
        }
        try await keepTasks(Self.taskHistoryLimit)
    }

    private func hasAnonymousVolume() async throws -> Bool {
        let listings = try await mapConcurrently(try await lab.machines().filter { $0.state == .running }.map(\.name)) { [lab] in
            try await lab.fleet.shells.run(
                "docker volume ls --quiet", on: $0, input: nil, timeout: .seconds(60), output: { _, _ in }
            )
            .text
        }
        return listings.flatMap(\.nonEmptyLines).contains { $0.wholeMatch(of: #/[0-9a-f]{64}/#) != nil }
    }

    private func keepTasks(_ limit: Int) async throws {
        let manager = try await lab.answeringManager(within: .seconds(30))
        let result = try await lab.fleet.shells.run(
            "docker swarm update --task-history-limit \(limit)", on: manager, input: nil, timeout: .seconds(60),
            output: { _, _ in })
        guard result.succeeded else { throw LabError("\(manager) cannot update the swarm: \(result.errorText.trimmed)") }
    }
}

extension SwarmState {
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
    func hasTask(runningSince instant: Date) -> Bool {
        tasks.contains { task in
            task.desiredState == "running" && task.status.state == "running"
                && Double(task.status.timestamp?.nanoseconds ?? 0) / 1e9 < instant.timeIntervalSince1970
        }
    }
}
