import Foundation
import LabCore
import LabFile
import MachineHost
import MachineModel
import MachineRegistry

/// The machines of a student, whose programs may print without end. The labs of all students share the memory of one process.
struct StudentFleet: Fleet {
    let fleet: any Fleet
    /// The most bytes that a command may print.
    var limit = 8 << 20

    func run(
        _ command: String, on name: String, input: Data?, timeout: Duration, output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await OutputLimit(bytes: limit).run(output) {
            try await fleet.run(command, on: name, input: input, timeout: timeout, output: $0)
        }
    }

    func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await OutputLimit(bytes: limit).run(output) {
            try await fleet.runOnHost(
                command, directory: directory, environment: environment.adding(["MACHINE_NO_SHARE": "1"]), input: input,
                timeout: timeout, output: $0)
        }
    }

    func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws -> Int32 {
        try await OutputLimit(bytes: limit).run(output) {
            CommandResult(status: try await fleet.stream(command, on: name, timeout: timeout, output: $0))
        }.status
    }

    func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        // The lab file may have changed since the class began.
        guard request.folders.isEmpty else { throw LabError("the machines of students cannot have \"folders\"") }
        try await fleet.create(request, log: log)
    }

    // MARK: Unchanged

    func machines() async throws -> [FleetMachine] { try await fleet.machines() }
    func check(_ orchestrator: Orchestrator) throws { try fleet.check(orchestrator) }
    func shouldBeLight() async -> Bool { await fleet.shouldBeLight() }
    func withOtherSwarmd(among names: [String]) async -> [String] { await fleet.withOtherSwarmd(among: names) }
    func updateSwarmd(_ names: [String]) async throws { try await fleet.updateSwarmd(names) }
    func changeEngine(of name: String, to engine: EngineSource) async throws -> String {
        try await fleet.changeEngine(of: name, to: engine)
    }
    func fetch(_ engine: EngineSource, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.fetch(engine, log: log)
    }
    func start(_ name: String) async throws { try await fleet.start(name) }
    func stop(_ name: String) async throws { try await fleet.stop(name) }
    func kill(_ name: String) async throws { try await fleet.kill(name) }
    func remove(_ name: String) async throws { try await fleet.remove(name) }
    func suspend(_ names: [String]) async throws { try await fleet.suspend(names) }
    func resume(_ names: [String], log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.resume(names, log: log)
    }
    func checkpoint(_ checkpoint: String, of machines: [String]) async throws {
        try await fleet.checkpoint(checkpoint, of: machines)
    }
    func rewind(to checkpoint: String, of machines: [String], unresponsive: [String], log: @escaping @Sendable (String) -> Void)
        async throws
    {
        try await fleet.rewind(to: checkpoint, of: machines, unresponsive: unresponsive, log: log)
    }
    func removeCheckpoint(_ checkpoint: String, of machines: [String]) async throws {
        try await fleet.removeCheckpoint(checkpoint, of: machines)
    }
    var hostVariables: [String: String] { fleet.hostVariables }
    func standInNotice(for order: ImageOrder) async -> String? { await fleet.standInNotice(for: order) }
    func standInNotice(about machines: [String]) -> String? { fleet.standInNotice(about: machines) }
    func close(network: String, of members: [String], with policy: NetworkPolicy) async throws {
        try await fleet.close(network: network, of: members, with: policy)
    }
    func open(network: String) async throws { try await fleet.open(network: network) }
    func refusals(in network: String, since: Date) async throws -> Set<Refusal> {
        try await fleet.refusals(in: network, since: since)
    }
    func prefetch(_ image: String, for lab: String, order: ImageOrder) async throws -> String? {
        try await fleet.prefetch(image, for: lab, order: order)
    }
    func revive(_ name: String) async throws -> Bool { try await fleet.revive(name) }
    var processor: String? { fleet.processor }
    func loadImages(_ archive: URL, for lab: String?) async throws -> [LoadedImage] {
        try await fleet.loadImages(archive, for: lab)
    }
    func directAddresses() async -> [String] { await fleet.directAddresses() }
    func environment(of name: String) async throws -> [String: String] { try await fleet.environment(of: name) }
    var dockerConfiguration: URL? { fleet.dockerConfiguration }
    func sshConfiguration(of name: String) async throws -> String { try await fleet.sshConfiguration(of: name) }
    func shell(on name: String, asRoot: Bool) async throws -> Int32 { try await fleet.shell(on: name, asRoot: asRoot) }
    func fetch(_ system: SystemSource, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.fetch(system, log: log)
    }
    func consoleTail(of name: String) async -> String? { await fleet.consoleTail(of: name) }
    func swarm(of name: String) async throws -> any SwarmClient { try await fleet.swarm(of: name) }
}
