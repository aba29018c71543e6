import Foundation
import LabCompose
import LabFile
import MachineHost
import MachineModel

/// Tries a stack on a swarm of its own: creates the swarm, deploys the stack, and removes the swarm again.
package struct TrialRun: Sendable {
    /// The user's own store.
    let root: MachineStore
    /// The instance that the user has chosen; nil lets the trial choose one.
    package var instance: String?
    let fleet: @Sendable (MachineStore) async throws -> any Fleet
    package var events: LabEvents
    package var keepsSwarm = false
    /// Nil for that of a swarm that was kept, or else that of tests.
    package var orchestrator: Orchestrator?
    package var isLight = false
    /// Nil for a faithful swarm, unless another one was kept.
    package var isFaithful: Bool?
    package var engine: EngineSource?
    /// The exceptions from the closed network.
    package var allowed: [Allowance] = []
    package var up = LabUp.Options()

    package init(
        root: MachineStore, instance: String?, fleet: @escaping @Sendable (MachineStore) async throws -> any Fleet,
        events: @escaping LabEvents
    ) {
        (self.root, self.instance, self.fleet, self.events) = (root, instance, fleet, events)
    }

    /// The instance of a stack's trial. It is apart from other labs, whose machines may have the same names.
    package static func instance(for stack: String) -> String { "try-\(stack)" }

    /// - Parameter report: gets the result while the swarm is still up.
    package func run(
        _ stack: Stack, from file: URL, managers: Int, workers: Int, timeout: Duration,
        report: (StackStatus, Workspace) async throws -> Void
    ) async throws -> StackStatus {
        try await removeAbandoned(stack.name)
        return try await withLab(stack.name, machines: "managers: \(managers)\nworkers: \(workers)\n", from: file) { lab, wasUp in
            let topology = lab.topology
            events(.note(topology.orchestrator.timingNote(isFaithful: topology.isFaithful, isLight: topology.isLight)))
            try await lab.checkFileServers(of: stack)
            let stack = try await ImageBuild(events: events).run(stack)
            _ = try await LabUp(lab, options: up).run()
            let status = try await StackDeployment(lab, stack: stack, timeout: timeout).run(anew: wasUp)
            try await report(status, lab)
            return status
        }
    }

    /// Locks a lab in an instance of its own. Takes it down after `body`, unless it stays.
    ///
    /// - Parameters:
    ///   - machines: the lines of a lab file that describe them.
    ///   - body: brings the lab up. It also gets true if the lab is up already.
    package func withLab<Result>(
        _ name: String, machines: String, from file: URL, _ body: (Workspace, Bool) async throws -> Result
    ) async throws -> Result {
        // A lab's state has the text of its file.
        let source = "name: \"\(name)\"\n\(machines)"
        let (read, diagnostics) = TopologyReader.read(source)
        guard let topology = read else {
            throw LabError("cannot create a swarm for \"\(name)\": \(diagnostics.first?.message ?? "")")
        }
        let (machines, lock) = try lockInstance(for: name)
        defer {
            lock.release()
            machines.removeIfUnused()
        }
        let store = LabStore(root: machines.root)
        let kept = try store.load(name)
        var lab = try Workspace(
            .init(topology: topology, file: file.absoluteURL, source: source, warnings: []), fleet: await fleet(machines),
            store: store, orchestrator: orchestrator ?? kept?.orchestrator ?? .forTests(onLightMachines: isLight),
            isLight: isLight, isFaithful: isFaithful ?? (kept?.hasShortTimers != true), engine: engine, events: events)
        lab.allowedByOption = allowed
        let wasUp = kept != nil
        lab.isTemporary = !keepsSwarm && !wasUp
        let down = LabDown(lab.name, fleet: lab.fleet, store: lab.store)
        let result: Result
        do {
            result = try await body(lab, wasUp)
        } catch {
            if lab.isTemporary { _ = try? await uninterrupted { try await down.run() } }
            throw error
        }
        if lab.isTemporary { _ = try await uninterrupted { try await down.run() } }
        return result
    }

    /// Takes another instance while the usual one has a trial of the same stack.
    private func lockInstance(for stack: String) throws -> (MachineStore, LabLock) {
        func lock(_ name: String) throws -> (MachineStore, LabLock) {
            (root.instance(name), try LabStore(root: root.instance(name).root).lock(stack))
        }
        return try instance.map(lock) ?? (try? lock(Self.instance(for: stack))) ?? lock("try-\(getpid())")
    }

    /// Removes the swarms of trials of this stack that were killed.
    package func removeAbandoned(_ stack: String) async throws {
        for machines in (instance.map { [$0] } ?? root.instanceNames()).map(root.instance) {
            let store = LabStore(root: machines.root)
            guard (try? store.load(stack))?.isTemporary == true, let lock = try? store.lock(stack) else { continue }
            defer {
                lock.release()
                machines.removeIfUnused()
            }
            try await LabDown(stack, fleet: fleet(machines), store: store, events: events).runIfAbandoned()
        }
    }
}
