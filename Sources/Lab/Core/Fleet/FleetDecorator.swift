import Foundation
import MachineCore
import MachineHost
import MachineModel
import MachineRegistry

/// A fleet that changes some operations of another one, and passes the others on. All commands on machines go through its own `run`.
package protocol FleetDecorator: Fleet {
    var fleet: any Fleet { get }
}

extension FleetDecorator {
    package func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.create(request, log: log)
    }
    package func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await fleet.runOnHost(
            command, directory: directory, environment: environment, input: input, timeout: timeout, output: output)
    }
    package func machines() async throws -> [FleetMachine] { try await fleet.machines() }
    package func check(_ orchestrator: Orchestrator) throws { try fleet.check(orchestrator) }
    package func shouldBeLight() async -> Bool { await fleet.shouldBeLight() }
    package func kernelSupport() async -> KernelSupport { await fleet.kernelSupport() }
    package func finishProvisioning(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.finishProvisioning(request, log: log)
    }
    package func provisionAgain(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.provisionAgain(request, log: log)
    }
    package func withOtherSwarmd(among names: [String]) async -> [String] { await fleet.withOtherSwarmd(among: names) }
    package func updateSwarmd(_ names: [String]) async throws { try await fleet.updateSwarmd(names) }
    package func changeEngine(of name: String, to engine: EngineSource) async throws -> String {
        try await fleet.changeEngine(of: name, to: engine)
    }
    package func fetch(_ engine: EngineSource, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.fetch(engine, log: log)
    }
    package func start(_ name: String) async throws { try await fleet.start(name) }
    package func stop(_ name: String) async throws { try await fleet.stop(name) }
    package func kill(_ name: String) async throws { try await fleet.kill(name) }
    package func hold(_ name: String, _ holds: Set<Hold>, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.hold(name, holds, log: log)
    }
    package func holds(of name: String) async throws -> Set<Hold> { try await fleet.holds(of: name) }
    package func startFaultTimer(for lab: String) async throws { try await fleet.startFaultTimer(for: lab) }
    package func restore(_ name: String, from checkpoint: String) async throws { try await fleet.restore(name, from: checkpoint) }
    package func remove(_ name: String) async throws { try await fleet.remove(name) }
    package func suspend(_ names: [String]) async throws { try await fleet.suspend(names) }
    package func resume(_ names: [String], log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.resume(names, log: log)
    }
    package func checkpoint(_ checkpoint: String, of machines: [String]) async throws {
        try await fleet.checkpoint(checkpoint, of: machines)
    }
    package func rewind(
        to checkpoint: String, of machines: [String], unresponsive: [String], log: @escaping @Sendable (String) -> Void
    )
        async throws
    {
        try await fleet.rewind(to: checkpoint, of: machines, unresponsive: unresponsive, log: log)
    }
    package func removeCheckpoint(_ checkpoint: String, of machines: [String], log: @escaping @Sendable (String) -> Void)
        async throws
    {
        try await fleet.removeCheckpoint(checkpoint, of: machines, log: log)
    }
    package var hostVariables: [String: String] { fleet.hostVariables }
    package func standInNotice(for order: ImageOrder) async -> String? { await fleet.standInNotice(for: order) }
    package func standInNotice(about machines: [String]) -> String? { fleet.standInNotice(about: machines) }
    package func close(network: String, of members: [String], with policy: NetworkPolicy) async throws {
        try await fleet.close(network: network, of: members, with: policy)
    }
    package func verify(network: String) async throws { try await fleet.verify(network: network) }
    package func open(network: String) async throws { try await fleet.open(network: network) }
    package func refusals(in network: String, since: Date) async throws -> Set<Refusal> {
        try await fleet.refusals(in: network, since: since)
    }
    package func version(ofImage image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws
        -> String?
    {
        try await fleet.version(ofImage: image, for: lab, order: order, access: access)
    }
    package func prefetch(_ image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String? {
        try await fleet.prefetch(image, for: lab, order: order, access: access)
    }
    package func revive(_ name: String) async throws -> Bool { try await fleet.revive(name) }
    package var processor: String? { fleet.processor }
    package func loadImages(_ archive: URL, for lab: String?) async throws -> [LoadedImage] {
        try await fleet.loadImages(archive, for: lab)
    }
    package func directAddresses() async -> [String] { await fleet.directAddresses() }
    package func environment(of name: String) async throws -> [String: String] { try await fleet.environment(of: name) }
    package var dockerConfiguration: URL? { fleet.dockerConfiguration }
    package func sshConfiguration(of name: String) async throws -> String { try await fleet.sshConfiguration(of: name) }
    package func shell(on name: String, asRoot: Bool) async throws -> Int32 { try await fleet.shell(on: name, asRoot: asRoot) }
    package func fetch(_ system: SystemSource, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.fetch(system, log: log)
    }
    package func consoleTail(of name: String) async -> String? { await fleet.consoleTail(of: name) }
    package func swarm(of name: String) async throws -> any SwarmClient { try await fleet.swarm(of: name) }
}
