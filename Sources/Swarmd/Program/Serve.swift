import ArgumentParser
import DockerAPI
import FoundationEssentials
import Glibc
import Logging
import NIOPosix
import SwarmAgent
import SwarmGateway
import SwarmNodeRuntime

struct Serve: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Serve the Docker API until SIGTERM or SIGINT (default).")

    @OptionGroup var directories: Directories
    @Option(help: "Socket of Docker Engine.")
    var engineSocket = "/run/swarmd/engine.sock"
    @Option(help: "Socket that starts a stopped engine for a client. --engine-socket is then a link that exists while it runs.")
    var activationSocket: String?
    @Option(help: "Path for a link to the folder with the node's certificate, present while the node is in a swarm.")
    var linkCertificates: String?
    @Flag(help: "Keep the state in the engine's directory swarm, as Docker does, and make --state-dir a link to it.")
    var stateInEngineDir = false

    @Option(help: "Socket for clients.")
    var dockerSocket = "/run/docker.sock"
    @Option(help: "ADDRESS:PORT for clients over TLS.")
    var tlsAddress: String?
    @Option(help: "CA certificate for verifying clients (PEM).")
    var tlsCa = "/etc/docker/ca.pem"
    @Option(help: "Server certificate (PEM).")
    var tlsCert = "/etc/docker/server.pem"
    @Option(help: "Server private key (PEM).")
    var tlsKey = "/etc/docker/server-key.pem"
    @Option(help: "Lowest level that is logged: debug, info, notice, warning or error.")
    var logLevel = Logger.Level.info

    mutating func validate() throws {
        guard let tlsAddress else { return }
        guard Self.endpoint(tlsAddress) != nil else { throw ValidationError("\"\(tlsAddress)\" is not ADDRESS:PORT") }
    }

    private static func endpoint(_ text: String) -> (address: String, port: Int)? {
        guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]), colon > text.startIndex
        else { return nil }
        return (String(text[..<colon]), Int(port))
    }

    func run() async throws {
        var logger = Logger(label: "swarmd") { StreamLogHandler.standardError(label: $0) }
        logger.logLevel = logLevel
        let log = logger
        try FileManager.default.createDirectory(
            atPath: directories.runDir, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        let link = StateLink(for: directories.stateDir)
        let path = stateInEngineDir ? try link.take() : link.path
        let directory = StateDirectory(path, isInEngineFolder: stateInEngineDir)
        do { try await directory.open() } catch { throw ValidationError("\(error)") }
        let group = Self.group
        let engine = EngineDescription(socket: engineSocket, group: group)
        var settings = directories.configuration
        settings.stateDirectory = path
        settings.engineSocket = engineSocket
        settings.certificatesLink = linkCertificates
        settings.openedDirectory = directory
        let node = ClusterNode(
            settings, group: group, logger: log, now: SystemClock.now, checkEngine: { await engine.responds() }
        ) { await Self.describe(engine, log) }
        let gateway = Gateway(
            GatewayConfiguration(
                dockerSocket: dockerSocket, engineSocket: engineSocket, activationSocket: activationSocket,
                endpoint: tlsAddress.flatMap(Self.endpoint).map {
                    TLSEndpoint(address: $0.address, port: $0.port, authority: tlsCa, certificate: tlsCert, key: tlsKey)
                }),
            backend: node, logger: log, group: group)
        let metrics = MetricsProxy(for: node, group: group, logger: log)
        let upgrade = "\(directories.runDir)/upgrading"
        try await withTaskExecutorPreference(Self.executor) {
            try await Self.serve(gateway, metrics, for: node, link: link, upgrade: upgrade)
        }
    }

    // Never shut down, as tasks may still run when the process ends.
    private static let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    private static let executor = EventLoopExecutor(group.next())

    /// The path of the running program. It changes when an upgrade moves or deletes that file.
    private static var programPath: String? { try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe") }

    /// - Parameter upgrade: a file that announces an upgrade which has to stop swarmd first.
    private static func serve(
        _ gateway: Gateway, _ metrics: MetricsProxy, for node: ClusterNode, link: StateLink, upgrade: String
    ) async throws {
        let stop = StopSignals()
        let pathAtStart = programPath
        await node.resume()
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { await node.run() }
            tasks.addTask {
                try await gateway.run { _ in
                    // The next start tries again.
                    try? link.finish()
                    ServiceManager.notify("READY=1")
                }
            }
            tasks.addTask { await metrics.run() }
            tasks.addTask {
                await stop.wait()
                guard !Task.isCancelled else { return }
                let isReplaced = unlink(upgrade) == 0 || programPath != pathAtStart
                let returns = isReplaced ? true : await ServiceManager.isRestarting()
                await node.announceStop(isUpgrade: returns)
            }
            try await tasks.next()
            ServiceManager.notify("STOPPING=1")
            tasks.cancelAll()
            try await tasks.waitForAll()
        }
    }

    /// Returns the engine's description, or the system's while the engine does not answer.
    private static func describe(_ engine: EngineDescription, _ logger: Logger) async -> SwarmNode.Description {
        do {
            return try await engine.read()
        } catch {
            logger.debug("the engine does not answer", metadata: ["error": "\(error)"])
            var names = utsname()
            uname(&names)
            return SwarmNode.Description(
                hostname: string(&names.nodename),
                platform: SwarmNode.Platform(architecture: string(&names.machine), os: "linux"))
        }
    }

    private static func string<Tuple>(_ tuple: inout Tuple) -> String {
        withUnsafeBytes(of: &tuple) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }
}

extension Logger.Level: @retroactive ExpressibleByArgument {}
