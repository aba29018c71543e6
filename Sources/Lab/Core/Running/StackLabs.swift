import Crypto
import DockerAPI
import Foundation
import LabCompose
import LabFile
import MachineHost
import MachineModel

/// Creates the labs of `lab try`.
package struct StackLabs: Sendable {
    /// The user's own store.
    let root: MachineStore
    /// The instance that the user has chosen; nil for one that is free.
    package var instance: String?
    let fleet: @Sendable (MachineStore) async throws -> any Fleet
    package var events: LabEvents
    package var keepsSwarm = false
    package var flags = LabSettings.Flags()
    package var up = BuildOptions()

    package init(
        root: MachineStore, instance: String?, fleet: @escaping @Sendable (MachineStore) async throws -> any Fleet,
        events: @escaping LabEvents
    ) {
        (self.root, self.instance, self.fleet, self.events) = (root, instance, fleet, events)
        flags.isTest = true
    }

    /// Returns the line that names the orchestrator of a new swarm.
    package func timingNote() async throws -> String {
        let fleet = try await fleet(root)
        let standard = await LabSettings.defaultOrchestrator(for: flags, on: fleet)
        return await (flags.orchestrator ?? standard).timingNote(
            on: fleet, isFaithful: flags.isFaithful ?? true, isLight: flags.isLight == true)
    }

    /// The usual instance for a stack. It is apart from other labs, whose machines may have the same names.
    package static func instance(for stack: String) -> String { "try-\(stack)" }

    /// Returns the machines of the swarm that an earlier command has kept for a stack.
    package func keptMachines(of stack: String) throws -> [TopologyMachine] {
        let state = try LabStore(root: root.instance(instance ?? Self.instance(for: stack)).root).load(stack)
        guard let state, !state.isAbandonedIfUnlocked else { return [] }
        return TopologyReader.read(state.source).topology?.machines ?? []
    }

    /// Creates a swarm, deploys the stack, and removes the swarm again.
    ///
    /// - Parameter report: gets the result while the swarm is still up.
    package func tryOut(
        _ stack: Stack, from file: URL, on machines: [TopologyMachine], timeout: Duration,
        report: (StackStatus, Workspace) async throws -> Void
    ) async throws -> StackStatus {
        try await removeAbandoned(stack.name)
        let opened = try await open(SwarmOutline(name: stack.name, machines: machines), for: file)
        let lab = opened.lab
        let status: StackStatus
        do {
            await events(.note(lab.timingNote()))
            try await lab.checkFileServers(of: stack)
            let built = try await ImageBuild(events: events).run(stack)
            try await LabBuilder(lab, options: up).reach(.start)
            status =
                if lab.isTemporary {
                    try await StackDeployment(lab, stack: built, timeout: timeout).run()
                } else {
                    try await StackRenewal(lab: lab, stack: built, timeout: timeout).run(wasUp: opened.wasUp)
                }
            try await report(status, lab)
        } catch {
            try? await opened.close()
            throw error
        }
        try await opened.close()
        return status
    }

    /// Locks a lab, and creates no machine yet. The caller has to close it.
    ///
    /// - Parameters:
    ///   - file: the Compose file.
    ///   - isApart: takes a numbered instance, and never one in which the user may have kept a swarm.
    package func open(_ outline: SwarmOutline, for file: URL, isApart: Bool = false) async throws -> StackLab {
        guard Names.isLab(outline.name) else {
            throw LabError(
                "cannot create a swarm for \(outline.name.quoted()): choose another name for the project: \(Names.labRule)")
        }
        let (machines, lock) = try lockInstance(for: outline.name, isApart: isApart)
        do {
            let store = LabStore(root: machines.root)
            let fleet = try await fleet(machines)
            try await LabDown(outline.name, fleet: fleet, store: store, events: events).runIfAbandoned()
            let kept = try store.load(outline.name)
            let found = LabLocator.Found(
                topology: outline.topology, file: file.absoluteURL, source: try outline.source(), warnings: [], isGenerated: true)
            let lab = try await Workspace(found, flags: flags, fleet: fleet, store: store, events: events)
                .within(RunScope(keepsSwarm || kept != nil ? .owned : .temporary))
            return StackLab(lab: lab, wasUp: kept != nil, lock: lock)
        } catch {
            lock.release()
            machines.removeIfUnused()
            throw error
        }
    }

    /// Takes the first instance that is not in use. The names repeat from one command to the next, so that the cache has their swarms.
    private func lockInstance(for stack: String, isApart: Bool) throws -> (MachineStore, LabLock) {
        func lock(_ name: String) throws -> (MachineStore, LabLock) {
            (root.instance(name), try LabStore(root: root.instance(name).root).lock(stack))
        }
        if !isApart {
            if let instance { return try lock(instance) }
            if let usual = try? lock(Self.instance(for: stack)) { return usual }
        }
        let digest = SHA256.hash(data: Data(stack.utf8)).prefix(3).hexadecimal
        let names = (1...99).map { "\((instance ?? "try").prefix(40))-\(digest)-\($0)" }
        for name in names.dropLast() where !isKept(stack, in: name) {
            if let free = try? lock(name) { return free }
        }
        return try lock(names[names.count - 1])
    }

    private func isKept(_ stack: String, in instance: String) -> Bool {
        (try? LabStore(root: root.instance(instance).root).load(stack))?.isAbandonedIfUnlocked == false
    }

    /// Removes the swarms that killed commands have left for this stack.
    package func removeAbandoned(_ stack: String) async throws {
        for machines in (instance.map { [$0] } ?? root.instanceNames()).map(root.instance) {
            let store = LabStore(root: machines.root)
            guard (try? store.load(stack))?.isAbandonedIfUnlocked == true, let lock = try? store.lock(stack) else { continue }
            defer {
                lock.release()
                machines.removeIfUnused()
            }
            try await LabDown(stack, fleet: fleet(machines), store: store, events: events).runIfAbandoned()
        }
    }
}
