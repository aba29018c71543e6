import Basics
import Foundation
import MachineHost
import MachineModel
import PortProbing
import Processes

/// Starts and stops the registry of a lab network (``RegistryServer``), which the machines' engines use as a mirror of Docker Hub.
public struct ImageRegistry: Sendable {
    /// The port that machines of former releases ask.
    package static let formerPort = 5000

    package let store: MachineStore
    /// The host's address on the lab network.
    package let address: String

    public init(store: MachineStore, address: String) {
        self.store = store
        self.address = address
    }

    private var folder: URL { store.root.appending(path: "registry").appending(path: address) }
    /// JSON, which is YAML. A registry of a former release has the same file among its arguments.
    private var configurationFile: URL { folder.appending(path: "config.yml") }
    private var process: BackgroundProcess {
        BackgroundProcess(pidFile: folder.appending(path: "registry.pid"), logFile: logFile, mark: configurationFile.path)
    }
    public var logFile: URL { folder.appending(path: "registry.log") }
    public var url: String { url(port: ImageOrder.publicFirst.port) }

    package func url(port: Int) -> String { "http://\(address):\(port)" }

    /// The line that the server prints when its ports are open.
    public static let greeting = "Serving container images"

    /// Starts the registry unless it already runs as it should.
    ///
    /// - Throws: `MachineError.failed` with the reason why it does not start.
    package func ensureRunning() async throws {
        let lock = try await FileLock.acquire(folder.appending(path: "lock"))
        defer { withExtendedLifetime(lock) {} }
        _ = try RegistrySettings.current(store: store)
        let program = try BackgroundProcess.program(for: "the image registry")
        let configuration = try configuration(program: program)
        let former = try? JSONDecoder().decode(RegistryServer.Configuration.self, from: Data(contentsOf: configurationFile))
        if former == configuration, processID != nil, await isComplete(configuration) { return }
        await process.stop()
        // Several users or stores can have machines in one network.
        if await isOurs(port: ImageOrder.standInsFirst.port) { return }
        try JSONEncoder().encode(configuration).writePrivately(to: configurationFile)
        try await process.start(program, ["registry", "serve", configurationFile.path])
        try await process.waitUntilReady(saying: Self.greeting, as: "the image registry")
    }

    /// Returns false if the former port was taken when the registry started, and is free now.
    private func isComplete(_ configuration: RegistryServer.Configuration) async -> Bool {
        guard configuration.servesFormerPort else { return true }
        return await TCPProbe.connects(host: address, port: Self.formerPort, timeout: .seconds(2))
    }

    /// Returns true if the program on a port is a registry of Swarmlab.
    package func isOurs(port: Int) async -> Bool {
        guard await TCPProbe.connects(host: address, port: port, timeout: .seconds(2)) else { return false }
        let words = ["--disable", "--silent", "--head", "--noproxy", "*", "--max-time", "5", "\(url(port: port))/v2/"]
        return (try? await Command("curl", words).output())?.contains("Server: \(RegistryResponse.serverName)") ?? false
    }

    /// Stops the registry if it is running.
    public func stop() async {
        await process.stop()
        for name in MachineStore.registryFiles { unlink(folder.appending(path: name).path) }
        rmdir(folder.path)
    }

    /// The registry's PID; nil if it is not running.
    public var processID: Int32? { process.id }

    /// All running registries, ordered by address.
    public static func running(store: MachineStore) -> [ImageRegistry] {
        let folder = store.root.appending(path: "registry")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return names.sorted().map { ImageRegistry(store: store, address: $0) }.filter { $0.processID != nil }
    }

    /// Adds the newest stand-ins to the registry's files, and describes the server for them.
    private func configuration(program: URL) throws -> RegistryServer.Configuration {
        let standIns = try ImageCache(store: store).serveStandIns()
        let hasFormerMachines = store.names().compactMap { try? store.load($0).driver }.contains {
            $0.domainUUID != nil && $0.imageOrder == nil && ($0.hostOnlyCIDR?.hasPrefix("\(address)/") ?? true)
        }
        let file = program.resolvingSymlinksInPath()
        return RegistryServer.Configuration(
            address: address, store: store.root.path, cache: store.cache.path,
            standInDigests: standIns.map(\.description).sorted(), servesFormerPort: hasFormerMachines,
            program: "\(file.path) \(file.modificationDate?.timeIntervalSince1970 ?? 0)")
    }
}
