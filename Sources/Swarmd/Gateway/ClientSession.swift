import DockerAPI
import DockerAPIServer
import HTTPFraming
import Logging
import NIOCore

/// State shared by all connections.
struct GatewayService: Sendable {
    let engine: Engine
    let identity: EngineIdentity
    let networkIDs: NetworkIDs
    let backend: any SwarmBackend
    let events: SwarmEventHub
    let logger: Logger
    let limits: GatewayLimits
    let now: @Sendable () -> Timestamp
    let activation: EngineActivation?
    let taskCache = TaskJSONCache()

    /// Starts a stopped engine for a client, if its socket unit does that.
    func startEngine() async {
        guard await activation?.start() == true else { return }
        await backend.engineChanged(isRunning: true)
    }
}

extension Route {
    fileprivate var isEngineChange: Bool { if case .engineChange = self { true } else { false } }
}

/// Serves one client connection until it closes.
struct ClientSession {
    let service: GatewayService
    let accepted: Listener.Accepted

    var client: HTTPConnection { accepted.connection }

    func run() async {
        defer { client.close() }
        do {
            if let credentials = accepted.credentials {
                guard try await client.beginTLS(credentials, within: service.limits.headTimeout) else { return }
            }
            try await serve()
        } catch let error as HTTPError {
            try? await send(.plain(error), closing: true)
            await client.linger()
        } catch let error as TLSCredentials.Unreadable {
            service.logger.error("\(error)")
        } catch {
            service.logger.debug("client connection ended", metadata: ["error": "\(error)"])
        }
    }

    private func serve() async throws {
        var engine: HTTPConnection?
        defer { engine?.close() }
        while let head = try await client.readHead(within: service.limits.headTimeout) {
            let request = try RequestHead(head.readableBytesView)
            let target = try RequestTarget(request.target)
            if let redirection = target?.redirection {
                let response = Response(status: 301, fields: [("Location", redirection)], body: ByteBuffer())
                guard try await sendUnread(response, request) else { return }
                continue
            }
            let route = target.map { Route(method: request.method, target: $0) } ?? .engine
            // With Docker, only the unix socket outlasts the engine.
            if accepted.credentials == nil, !route.isEngineChange { await service.startEngine() }
            switch route {
            case .swarm(.logs(let collection, let name)):
                guard let target, try await sendLogs(of: collection, name, request, target) else { return }
            case .listContainers, .diskUsage:
                guard let target else { return }
                if await service.backend.availability() != "inactive" || TaskContainers.filtersTasks(target) { fallthrough }
                guard try await forward(head, request, .engine, &engine) else { return }
            case .info, .predefinedNetwork, .inspectContainer, .swarm:
                guard let target, try await serveSwarm(request, route, target) else { return }
            case .events:
                guard let target, try await forwardEvents(head, request, target) else { return }
            case .networks(let call):
                guard let target, try await serveNetworks(call, head, request, target, &engine) else { return }
            case .createContainer:
                guard let target, try await serveCreation(head, request, target, &engine) else { return }
            case .startContainer(let name):
                guard let target, try await serveStart(of: name, head, request, target, &engine) else { return }
            case .build:
                guard let target, try await serveBuild(head, request, target, &engine) else { return }
            case .engine, .ping:
                guard try await forward(head, request, route, &engine) else { return }
            case .engineChange(let isRunning):
                await service.backend.engineChanged(isRunning: isRunning)
                guard try await sendUnread(.empty(), request) else { return }
            case .unknown:
                guard try await sendError(APIError(404, "page not found"), request) else { return }
            }
        }
    }

    // MARK: - Requests to the engine

    /// - Returns: True if another request may follow on this connection.
    func forward(
        _ head: ByteBuffer, _ request: RequestHead, _ route: Route, _ engine: inout HTTPConnection?
    ) async throws -> Bool {
        let availability = route == .ping ? await service.backend.availability() : nil
        var retries = engine != nil && ["GET", "HEAD"].contains(request.method) && request.body.isFinished
        while true {
            if engine?.isUsable != true {
                engine?.close()
                engine = nil
                retries = false
            }
            let connection: HTTPConnection
            do {
                connection = if let engine { engine } else { try await service.engine.connect() }
            } catch let error as APIError {
                return try await sendError(error, request)
            }
            engine = connection
            var proxied = ProxiedRequest(client: client, engine: connection, request: request)
            if let availability {
                proxied.rewrite = { HeadEditor.set("Swarm", to: availability, in: $0) }
            }
            switch try await proxied.run(head: head) {
            case .next: return true
            case .close:
                await client.closeWrite()
                return false
            case .switched:
                await ByteTunnel.run(client: client, engine: connection)
                return false
            case .broken: return false
            case .malformed(let error): throw error
            case .unanswered:
                connection.close()
                engine = nil
                // The engine closed an idle connection while the request was on its way.
                if retries { continue }
                return try await sendError(Engine.unreachable, request)
            }
        }
    }

    /// The event stream uses its own engine connection, which closes with it.
    private func forwardEvents(_ head: ByteBuffer, _ request: RequestHead, _ target: RequestTarget) async throws -> Bool {
        let filter: EventFilter
        let engine: HTTPConnection
        do {
            guard request.body.isFinished else { throw APIError(400, "GET /events takes no body") }
            filter = try EventFilter(target)
            engine = try await service.engine.connect()
        } catch let error as APIError {
            return try await sendError(error, request)
        }
        defer { engine.close() }
        let events = await service.events.subscribe(since: filter.since)
        let stream = EventStream(
            client: client, engine: engine, request: request, filter: filter, events: events, networkIDs: service.networkIDs)
        do {
            let head = try filter.engineTarget(target).map { HeadEditor.replacingTarget(of: head, with: $0) } ?? head
            if try await stream.run(head: head) { return true }
        } catch let error as APIError {
            return try await sendError(error, request)
        }
        await client.closeWrite()
        return false
    }

    func sendError(_ error: APIError, _ request: RequestHead) async throws -> Bool {
        try await sendUnread(.error(error), request)
    }

    /// Responds to a request without reading its body.
    private func sendUnread(_ response: Response, _ request: RequestHead) async throws -> Bool {
        let closing = !request.keepsAlive || !request.body.isFinished
        try await send(response, closing: closing, bodiless: request.method == "HEAD")
        if closing { await client.linger() }
        return !closing
    }

    // MARK: - Requests to the swarm

    /// - Returns: True if another request may follow on this connection.
    private func serveSwarm(
        _ request: RequestHead, _ route: Route, _ target: RequestTarget
    ) async throws -> Bool {
        guard let body = try await readBody(request) else {
            try await send(.error(APIError(413, "http: request body too large")), closing: true)
            await client.linger()
            return false
        }
        let response: Response
        do {
            let facts = try await service.identity.facts(for: target.version)
            switch route {
            case .swarm(let call):
                let lookup = NetworkLookup(backend: service.backend, engine: service.engine, prefix: "", isManager: true)
                let body = route.hasServiceSpec ? await PredefinedNetwork.namingNetworks(in: body, lookup) : body
                let api = SwarmAPI(backend: service.backend, taskCache: service.taskCache, engineVersion: facts.maximumVersion)
                response = try await api.respond(to: call, target: target, fields: request.fields, body: body)
            case .predefinedNetwork(let name):
                _ = try await service.backend.control()
                response = try await PredefinedNetwork.inspect(name, target, service.engine)
            case .listContainers:
                response = try await TaskContainers.list(target, service.engine, service.networkIDs, service.backend)
            case .inspectContainer:
                response = try await TaskContainers.inspect(request.target, service.engine, service.networkIDs, service.backend)
            case .diskUsage: response = try await TaskContainers.diskUsage(request.target, service.engine, service.networkIDs)
            default: response = try await information(request)
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch let error as APIError where route.hasServiceSpec {
            response = .error(await NetworkAPI.explainNotFound(error, service.engine))
        } catch {
            if !(error is APIError) { service.logger.error("API request failed", metadata: ["error": "\(error)"]) }
            response = .error(error)
        }
        return try await reply(response, to: request)
    }

    /// - Returns: True if another request may follow on this connection.
    func reply(_ response: Response, to request: RequestHead) async throws -> Bool {
        // HTTP/1.0 clients expect the connection to close after the response.
        let keepsAlive = request.keepsAlive && request.minorVersion == 1
        try await send(response, closing: !keepsAlive)
        return keepsAlive
    }

    /// - Returns: True if another request may follow on this connection.
    private func sendLogs(
        of collection: SwarmCollection, _ name: String, _ request: RequestHead, _ target: RequestTarget
    ) async throws -> Bool {
        let stream: LogStream
        let facts: EngineIdentity.Facts
        let isNew = request.minorVersion == 1
        do {
            facts = try await service.identity.facts(for: target.version)
            guard request.body.isFinished else { throw APIError(400, "requests for logs take no body") }
            let logs = try LogRequest(target)
            let (source, hasTerminal) = try await service.backend.control().source(of: collection, name)
            stream = LogStream(
                client: client, backend: service.backend, selection: logs.selection(source),
                format: LogFormat(request: logs, isMultiplexed: !hasTerminal), isChunked: isNew)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            return try await sendError(error as? APIError ?? APIError(500, "\(error)"), request)
        }
        let keepsAlive = try await stream.run(
            commonFields: facts.commonFields,
            isMultiplexedKnown: APIVersionAdapter(target.version, engine: facts.maximumVersion).knowsMultiplexedStreams,
            now: service.now())
        if !keepsAlive { await client.closeWrite() }
        return keepsAlive && request.keepsAlive
    }

    private func information(_ request: RequestHead) async throws -> Response {
        async let swarm = service.backend.information()
        let engine = try await service.engine.get(request.target)
        await service.identity.update(server: engine.headers.first(name: "server"))
        guard engine.status == 200 else { return .json(engine.body, status: engine.status) }
        return try InfoPatch.merge(engine.body, with: await swarm)
    }

    /// - Returns: Nil if the body is too large.
    func readBody(_ request: RequestHead) async throws -> ByteBuffer? {
        try await client.readBody(of: request, limit: service.limits.maxBodySize, within: service.limits.bodyTimeout)
    }

    func send(_ response: Response, closing: Bool, bodiless: Bool = false) async throws {
        var bytes = response.serialized(
            commonFields: await service.identity.facts().commonFields, closing: closing, now: service.now())
        if bodiless, response.status != 204 { bytes.moveWriterIndex(to: bytes.writerIndex - response.body.readableBytes) }
        try await client.write(bytes)
    }
}
