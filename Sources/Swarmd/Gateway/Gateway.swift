import DockerAPIServer
import FoundationEssentials
import Logging
import NIOCore
import NIOPosix

/// Gateway serves the Docker Engine API of a node.
///
/// It answers requests about the swarm with the help of a `SwarmBackend`. Everything else it forwards to the engine byte for
/// byte, including hijacked and upgraded connections.
public struct Gateway: Sendable {
    private let configuration: GatewayConfiguration
    private let backend: any SwarmBackend
    private let logger: Logger
    private let group: (any EventLoopGroup)?
    var limits = GatewayLimits()

    /// - Parameter group: Event loops to run on; nil creates one.
    public init(
        _ configuration: GatewayConfiguration, backend: any SwarmBackend, logger: Logger, group: (any EventLoopGroup)? = nil
    ) {
        self.configuration = configuration
        self.backend = backend
        self.logger = logger
        self.group = group
    }

    /// Serves until the task is cancelled.
    ///
    /// - Parameter listening: Called once clients can connect, with the TLS port if there is one.
    /// - Throws: If a listener cannot be opened.
    public func run(listening: @Sendable (_ port: Int?) -> Void = { _ in }) async throws {
        if let group {
            try await serve(on: group, listening: listening)
        } else {
            let own = MultiThreadedEventLoopGroup(numberOfThreads: 1)
            let result: Result<Void, any Error>
            do {
                try await serve(on: own, listening: listening)
                result = .success(())
            } catch {
                result = .failure(error)
            }
            try? await own.shutdownGracefully()
            try result.get()
        }
    }

    private func serve(on group: any EventLoopGroup, listening: @Sendable (Int?) -> Void) async throws {
        let engine = Engine(socket: configuration.engineSocket, group: group)
        let service = GatewayService(
            engine: engine, identity: EngineIdentity(engine), networkIDs: NetworkIDs(engine), backend: backend,
            events: SwarmEventHub(backend), logger: logger,
            limits: limits, now: { .init(nanoseconds: Int64(Date.now.timeIntervalSince1970 * 1000) * 1_000_000) },
            activation: configuration.activationSocket.map {
                EngineActivation(socket: $0, link: configuration.engineSocket, group: group)
            })
        let (connections, accepted) = AsyncStream<Listener.Accepted>.makeStream()
        let local = try await Listener.unix(path: configuration.dockerSocket, group: group, accepted: accepted)
        var listeners = [local]
        defer { for listener in listeners { listener.close() } }
        var port: Int?
        if let endpoint = configuration.endpoint {
            let remote = try await Listener.tcp(
                address: endpoint.address, port: endpoint.port,
                credentials: TLSCredentials(authority: endpoint.authority, certificate: endpoint.certificate, key: endpoint.key),
                group: group, accepted: accepted)
            listeners.append(remote)
            port = remote.port
        }
        logger.info(
            "serving the Docker API",
            metadata: ["socket": "\(configuration.dockerSocket)", "port": "\(port.map(String.init) ?? "none")"])
        listening(port)
        await withDiscardingTaskGroup { tasks in
            tasks.addTask { await service.events.run() }
            for await connection in connections {
                tasks.addTask { await ClientSession(service: service, accepted: connection).run() }
            }
            tasks.cancelAll()
        }
    }
}
