import Basics
import DockerAPI
import DockerAPIClient
import MachineHost
import MachineModel

/// Replaces swarmd in machines. All nodes of a swarm need the same release, so they get it together. Their containers keep running.
extension Machines {
    /// Returns the machines whose swarmd differs from the one on this computer. Returns none if this computer has no swarmd.
    public func withOtherSwarmd(among names: [String]) async -> [String] {
        guard let present = try? SwarmdDisk.find(for: store).digest else { return [] }
        var others: [String] = []
        for name in names {
            if let running = try? await machine(name).driver.runningSwarmd(), running != present { others.append(name) }
        }
        return others
    }

    /// Replaces swarmd in running machines, and in all others of this store that are in a swarm with one of them.
    public func updateSwarmd(inSwarmsOf names: [String], log: @escaping Log) async throws {
        let outdated = await withOtherSwarmd(among: store.names())
        guard !outdated.isEmpty else { return }
        let candidates = Set(outdated + names).sorted()
        let managers = Dictionary(uniqueKeysWithValues: zip(candidates, await mapConcurrently(candidates, managerIDs)))
        let swarms = Set(names.flatMap { managers[$0] ?? [] })
        let nodes = outdated.filter { names.contains($0) || managers[$0]?.isDisjoint(with: swarms) == false }
        for name in nodes where !names.contains(name) { log("\"\(name)\" is in the same swarm, so it gets the new swarmd, too.") }
        try await updateSwarmd(together: nodes, log: log)
    }

    /// Replaces swarmd in the managers at once, and then in the others: a new leader waits for old workers, which an old one may not do.
    ///
    /// - Throws: the first error, after all machines were tried. A machine whose new swarmd does not start continues with its own.
    public func updateSwarmd(together names: [String], log: @escaping Log) async throws {
        let roles = await mapConcurrently(names) { name in
            try? await EngineClient(machine(name).endpoint()).ping(timeout: .seconds(20))
        }
        let managers = zip(names, roles).filter { $1 == "active/manager" }.map(\.0)
        var failure: (any Error)?
        for group in [managers, names.filter { !managers.contains($0) }] {
            do {
                try await mapConcurrently(group) { try await machine($0).updateSwarmd(log: log) }
            } catch {
                try Task.checkCancellation()
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
    }

    /// Returns the node IDs of the managers that a machine knows; none if it is in no swarm, or does not answer.
    @Sendable private func managerIDs(of name: String) async -> Set<String> {
        let info = try? await EngineClient(machine(name).endpoint()).info(timeout: .seconds(60))
        return Set(info?.swarm.remoteManagers?.map(\.nodeID) ?? [])
    }
}
