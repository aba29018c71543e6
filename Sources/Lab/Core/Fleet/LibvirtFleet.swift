import Basics
import Foundation
import MachineCore
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// The machines of one store, on libvirt.
public struct LibvirtFleet: FleetDriver {
    let machines: Machines
    /// The folder with `docker-machine`, first on the `PATH` of host commands.
    let programs: URL

    /// - Parameters:
    ///   - storagePath: the folder of the machine store.
    ///   - libvirtURI: nil for `LIBVIRT_DEFAULT_URI`, else `qemu:///system`.
    ///   - programs: the folder with `docker-machine`, for host commands.
    public init(storagePath: URL, libvirtURI: String? = nil, programs: URL) {
        self.machines = Machines(store: MachineStore(root: storagePath), libvirtURI: libvirtURI)
        self.programs = programs
    }

    public func machines() async throws -> [FleetMachine] {
        let described = await mapConcurrently(machines.all()) { await Self.describe($0.name, $0.machine) }
        return described.sorted { $0.name < $1.name }
    }

    private static func describe(_ name: String, _ loaded: Result<Machine, any Error>) async -> FleetMachine {
        guard let machine = try? loaded.get() else { return FleetMachine(name: name, state: .error) }
        let (id, network) = (machine.configuration.driver.domainUUID, machine.configuration.driver.network)
        var described = FleetMachine(name: name, id: id, state: nil, network: network)
        do {
            guard let state = try await machine.stateIfPresent() else { return described }
            described.presence = .present(state)
            (described.address, described.url) = (machine.address(in: state), machine.url(in: state))
        } catch {
            described.presence = .unknown("\(error)")
        }
        let driver = machine.configuration.driver
        (described.reservedAddress, described.subnet) = (driver.ipAddress.isEmpty ? nil : driver.ipAddress, driver.hostOnlyCIDR)
        described.furtherAddresses = machine.configuration.driver.cards?.compactMap(\.address) ?? []
        described.system = driver.system
        return described
    }

    public func check(_ orchestrator: Orchestrator) throws { try machines.check(orchestrator) }

    public func shouldBeLight() async -> Bool { await machines.shouldBeLight() }

    public func kernelSupport() async -> KernelSupport { await machines.kernelSupport() }

    public var processor: String? { machines.acceleratingProcessor }

    public func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        try await machines.create(request, log: log)
    }

    public func finishProvisioning(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        try await machines.finishProvisioning(request, log: log)
    }

    public func provisionAgain(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        try await machines.provisionAgain(request, log: log)
    }

    public func withOtherSwarmd(among names: [String]) async -> [String] { await machines.withOtherSwarmd(among: names) }

    public func updateSwarmd(_ names: [String]) async throws { try await machines.updateSwarmd(together: names) { _ in } }

    public func changeEngine(of name: String, to engine: EngineSource) async throws -> String {
        try await machines.machine(name).changeEngine(to: engine) { _ in }
    }

    public func fetch(_ engine: EngineSource, log: @escaping @Sendable (String) -> Void) async throws {
        _ = try await EngineCache(store: machines.store).archive(for: engine, log: log)
    }

    public func fetch(_ system: SystemSource, log: @escaping @Sendable (String) -> Void) async throws {
        _ = try await machines.image(of: system, log: log)
    }

    public func consoleTail(of name: String) async -> String? { try? await machines.machine(name).consoleTail() }

    public func start(_ name: String) async throws { try await machines.machine(name).start { _ in } }

    public func revive(_ name: String) async throws -> Bool {
        let machine = try machines.machine(name)
        try await machine.finishStart { _ in }
        return try await SharedFolders(machine).revive()
    }

    public func stop(_ name: String) async throws {
        await machines.disconnect([name])
        try await machines.machine(name).stop { _ in }
    }

    public func kill(_ name: String) async throws {
        await machines.disconnect([name])
        try await machines.machine(name).kill { _ in }
    }

    public func remove(_ name: String) async throws {
        await machines.recover { _ in }
        guard machines.store.exists(name) else { return }
        await machines.disconnect([name])
        try await machines.machine(name).remove { _ in }
    }

    public func run(
        _ command: String, on name: String, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await run(command, on: name, input: input, timeout: timeout, keepsOutput: true, output: output)
    }

    public func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws
        -> Int32
    {
        try await run(command, on: name, input: nil, timeout: timeout, keepsOutput: false, output: output).status
    }

    private func run(
        _ command: String, on name: String, input: Data?, timeout: Duration, keepsOutput: Bool, output: @escaping OutputHandler
    ) async throws -> CommandResult {
        let machine = try machines.machine(name)
        _ = try await machine.address()
        try await SharedFolders(machine).revive()
        var client = machine.ssh
        client.sharesConnection = true
        client.keepsOutput = keepsOutput
        do {
            return try await client.run(command, input: input, timeout: timeout, output: output)
        } catch CommandError.timedOut { throw CommandTimedOut(after: timeout) }
    }

    public var hostVariables: [String: String] {
        let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
        return [
            "PATH": path.split(separator: ":").contains { $0 == programs.path } ? path : "\(programs.path):\(path)",
            "MACHINE_STORAGE_PATH": machines.store.root.path, "MACHINE_CACHE_PATH": machines.store.cache.path,
            "LIBVIRT_DEFAULT_URI": machines.libvirtURI,
        ]
    }

    public func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        var bash = Processes.Command("bash", ["-c", command])
        bash.directory = directory
        bash.input = input
        bash.environment = environment.changes
        bash.timeout = timeout
        do {
            return try await bash.run(output: output)
        } catch CommandError.timedOut { throw CommandTimedOut(after: timeout) }
    }

    public func loadImages(_ archive: URL, for lab: String?) async throws -> [LoadedImage] {
        let images = try await LoadedImages(store: machines.store, owner: lab).load(archive)
        if lab != nil, try await !machines.canServePrivateImages() { _ = try await loadImages(archive, for: nil) }
        return images
    }

    public func standInNotice(for order: ImageOrder) async -> String? { await machines.standInNotice(for: order) }

    public func standInNotice(about names: [String]) -> String? { StandInRecord(store: machines.store).notice(about: names) }

    public func prefetch(_ image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String? {
        try await imagePrefetch(for: lab, order, access).fetch(image)
    }

    public func version(ofImage image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String?
    {
        try await imagePrefetch(for: lab, order, access).version(of: image)
    }

    private func imagePrefetch(for lab: String, _ order: ImageOrder, _ access: RegistryAccess) throws -> ImagePrefetch {
        let logins = DockerLogins(clientFolder: ImageEngine.clientFolder())
        return try ImagePrefetch(store: machines.store, owner: lab, order: order, logins: logins, access: access)
    }

    public func close(network: String, of members: [String], with policy: NetworkPolicy) async throws {
        try await machines.close(network: network, of: members, with: policy)
    }

    public func verify(network: String) async throws { try await machines.verify(network: network) }

    public func open(network: String) async throws { try await machines.open(network: network) }

    public func refusals(in network: String, since: Date) async throws -> Set<Refusal> {
        try await machines.refusals(in: network, since: since)
    }

    public func directAddresses() async -> [String] {
        let drivers = machines.all().compactMap { try? $0.machine.get().configuration.driver }
        var subnets = Set(drivers.compactMap(\.hostOnlyCIDR))
        // A step may create the first machine.
        if subnets.isEmpty { subnets = [ProcessInfo.processInfo.environment["LIBVIRT_CIDR"] ?? "192.168.99.1/24"] }
        // Some clients do not know subnets.
        return subnets.compactMap { try? MachineSubnet($0).block.description }.sorted()
            + drivers.map(\.ipAddress).filter { !$0.isEmpty }.sorted()
    }

    public func environment(of name: String) async throws -> [String: String] {
        let machine = try machines.machine(name)
        return [
            "DOCKER_TLS_VERIFY": "1", "DOCKER_HOST": try await machine.url(), "DOCKER_CERT_PATH": machine.folder.path,
            "DOCKER_MACHINE_NAME": name,
        ]
    }

    public var dockerConfiguration: URL? { ImageEngine.clientFolder() }

    public func sshConfiguration(of name: String) async throws -> String {
        try machines.machine(name).ssh.configuration(for: name)
    }

    public func shell(on name: String, asRoot: Bool) async throws -> Int32 {
        let machine = try machines.machine(name)
        _ = try await machine.address()
        try await SharedFolders(machine).revive()
        return try await machine.ssh.command(asRoot ? ["-t", "sudo -i"] : []).runAttached()
    }

    public func runAttached(_ command: String, on name: String, output: @escaping OutputHandler) async throws -> Int32 {
        let machine = try machines.machine(name)
        _ = try await machine.address()
        try await SharedFolders(machine).revive()
        return try await machine.ssh.command(["--", command]).runAttached()
    }

    public func swarm(of name: String) async throws -> any SwarmClient {
        let machine = try machines.machine(name)
        guard machine.hasEngine else { return AbsentEngine(machine: name) }
        return try EngineSwarm(await machine.endpoint())
    }
}
