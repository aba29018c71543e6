import Basics
import LabFile
import MachineHost

/// Removes a lab: its machines, checkpoints and state. The ``LabCache`` keeps what the machines were after the set-up.
public struct LabDown: Sendable {
    let name: String
    let fleet: any Fleet
    let store: LabStore
    let parallel: Int
    let events: LabEvents
    /// False keeps nothing for the next start.
    public var fillsCache = true

    public init(_ name: String, fleet: any Fleet, store: LabStore, parallel: Int = 4, events: @escaping LabEvents = { _ in }) {
        self.name = name
        self.fleet = fleet
        self.store = store
        self.parallel = parallel
        self.events = events
    }

    /// Removes all machines of the lab. Does nothing if the lab is not up.
    ///
    /// - Returns: the removed machines.
    /// - Throws: ``LabError`` with the machines that cannot be removed. The lab then stays in the store.
    public func run() async throws -> [String] {
        guard let state = try store.load(name) else { return [] }
        await store.endRun(of: name)
        let machines = try await fleet.lifecycle.machines().filter { state.machines.contains($0.name) }
        let present = machines.map(\.name)
        if let notice = fleet.images.standInNotice(about: present) { events(.note(notice)) }
        // A killed command leaves machines that run, but are not listed yet.
        for machine in state.machines where !present.contains(machine) { try await fleet.lifecycle.remove(machine) }
        let parked = await park(state, machines)
        var remaining = present.filter { !parked.contains($0) }
        // The cause of a failure may be temporary.
        do {
            for _ in 1...3 where !remaining.isEmpty { remaining = try await remove(remaining) }
        } catch is CancellationError {
            events(.note("Lab \"\(name)\" is only partly removed; \(store.command("down", name)) removes the rest"))
            throw CancellationError()
        }
        guard remaining.isEmpty else {
            throw LabError(
                "cannot remove \(remaining.sorted().joined(separator: ", ")); fix the cause and repeat \(store.command("down", name)), "
                    + "or remove the machines with docker-machine rm -f")
        }
        // Cannot keep the lab: the client only has one useless context more.
        do { try DockerContext(name, fleet, store)?.remove() } catch {
            events(.note("The Docker context of the lab remains: \(error.localizedDescription)"))
        }
        try store.remove(name)
        return present
    }

    /// Removes the lab if a killed run has left it. The caller holds the lab's lock, which shows that this run is over.
    public func runIfAbandoned() async throws {
        guard try store.load(name)?.isAbandonedIfUnlocked == true else { return }
        events(.note("Removing lab \"\(name)\", which an interrupted run has left"))
        _ = try await run()
    }

    /// Returns the machines that are in the cache now. After a failure, they are removed like the others.
    private func park(_ state: LabState, _ machines: [FleetMachine]) async -> [String] {
        guard !state.cachedChain.isEmpty else { return [] }
        do {
            return try await uninterrupted {
                guard fillsCache, let cache = try LabCache(fleet, store) else { return [] }
                events(.machine("cache", "keeping the machines as they were after the set-up"))
                let parked = try await cache.park(state, among: machines)
                try await cache.parking.trimParked(to: cache.limit, leaving: 0)
                let isKept = !parked.isEmpty && cache.entries(of: name).first?.lab.steps.first == state.chain.first
                events(.machineDone("cache", isKept ? "keeps the lab for its next start" : "does not keep the lab"))
                for machine in parked { events(.machineDone(machine, "removed")) }
                return parked
            }
        } catch {
            events(.machineDone("cache", "does not keep the lab: \(error)"))
            return []
        }
    }

    /// Removes machines, and continues after failures. A cancellation leaves each machine whole, or removed.
    ///
    /// - Returns: the machines that cannot be removed.
    private func remove(_ machines: [String]) async throws -> [String] {
        let failed = Collected()
        let (fleet, events) = (fleet, events)
        try await forEachConcurrently(machines, limit: parallel) { machine in
            try Task.checkCancellation()
            events(.machine(machine, "removing"))
            do {
                try await uninterrupted { try await fleet.lifecycle.remove(machine) }
                events(.machineDone(machine, "removed"))
            } catch {
                events(.machineFailed(machine, "cannot be removed: \(error)"))
                failed.add(machine)
            }
        }
        return failed.names
    }
}
