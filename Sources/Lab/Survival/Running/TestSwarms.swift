import Basics
import Foundation
import LabCompose
import LabCore
import LabFile
import MachineHost

/// The swarms of one run, each in an instance of its own.
actor TestSwarms {
    private let labs: StackLabs
    private let stack: Stack
    private let former: Stack?
    private let file: URL
    private let layout: Layout
    private let options: SurvivalOptions
    private var members: [(swarm: TestSwarm, lab: StackLab)] = []

    /// - Parameters:
    ///   - stack: with its images built, like `former`.
    ///   - file: its Compose file.
    init(of stack: Stack, former: Stack?, from file: URL, layout: Layout, options: SurvivalOptions, labs: StackLabs) {
        self.stack = stack
        self.former = former
        self.file = file
        self.layout = layout
        self.options = options
        self.labs = labs
    }

    /// Adds a swarm whose machines appear with its first deployment. Only the first one reports its progress.
    func add() async throws -> TestSwarm {
        var labs = labs
        if !members.isEmpty { labs.events = { _ in } }
        // Each deployment sets the labels.
        let machines = layout.machines.map { TopologyMachine(name: $0.name, role: $0.role) }
        let opened = try await labs.open(SwarmOutline(name: stack.name, machines: machines), for: file, isApart: true)
        let swarm = TestSwarm(
            opened.lab, stack: stack, former: former, storage: options.storage, layout: layout, options: labs.up,
            timeout: options.timeout)
        members.append((swarm, opened))
        return swarm
    }

    /// Creates further swarms with their machines, and gives each to a queue when it is ready.
    func create(_ count: Int, for queue: SwarmQueue) async {
        guard count > 0 else { return }
        labs.events(.note("Creating \(count.counted("further swarm"))"))
        await withDiscardingTaskGroup { group in
            for _ in 0..<count { group.addTask { await self.createSwarm(for: queue) } }
        }
    }

    private func createSwarm(for queue: SwarmQueue) async {
        do {
            let swarm = try await add()
            try await swarm.create()
            queue.add(SwarmQueue.Seat(swarm: swarm))
        } catch {
            if !Task.isCancelled { labs.events(.note("The trials get one swarm less, because it cannot be created: \(error)")) }
        }
    }

    /// Returns the connections that the closed networks have refused.
    func refusals(since start: Date) async -> Refusals {
        var all = Refusals()
        for member in members { all.add(await Refusals(of: member.lab.lab, since: start)) }
        return all
    }

    /// Removes all swarms, also after a cancellation.
    func close() async throws {
        let members = members
        self.members = []
        // Each lab would remove its machines, too, and reports those that remain. This does it for several labs at once.
        let uncached = members.map(\.swarm).filter { !$0.lab.capabilities.savesMemory && $0.lab.isTemporary }
        _ = try? await uninterrupted {
            try await forEachConcurrently(uncached, limit: 4) { try await $0.removeMachines() }
        }
        var failure: (any Error)?
        for member in members {
            do { try await member.lab.close() } catch { failure = failure ?? error }
        }
        if let failure { throw failure }
    }
}
