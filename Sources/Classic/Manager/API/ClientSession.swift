import ClassicDiscovery
import DockerAPI
import DockerAPIClient
import DockerAPIServer
import HTTPFraming
import IPAddresses
import NIOCore

/// Serves one client connection until it closes.
struct ClientSession: Sendable {
    let service: ManagerService
    let accepted: Listener.Accepted

    var client: HTTPConnection { accepted.connection }
    var cluster: Cluster { service.cluster }

    func run() async {
        defer { client.close() }
        do {
            if let credentials = accepted.credentials {
                guard try await client.beginTLS(credentials, within: .seconds(30)) else { return }
            }
            while let head = try await client.readHead(within: .seconds(30)) {
                guard try await serve(head) else { return }
            }
        } catch let error as HTTPError {
            try? await client.write(Response.plain(error).serialized(commonFields: [], closing: true, now: cluster.now()))
            await client.linger()
        } catch let error as TLSCredentials.Unreadable {
            cluster.logger.error("\(error)")
        } catch {
            cluster.logger.debug("client connection ended", metadata: ["error": "\(error)"])
        }
    }

    /// - Returns: true if another request may follow on this connection.
    private func serve(_ head: ByteBuffer) async throws -> Bool {
        let request = try RequestHead(head.readableBytesView)
        guard let target = try RequestTarget(request.target) else { throw HTTPError.malformed("malformed request target") }
        let call = APICall(head: head, request: request, target: target)
        cluster.logger.debug("HTTP request received", metadata: ["method": "\(request.method)", "uri": "\(request.target)"])
        do {
            if request.method == "OPTIONS", service.allowsOtherOrigins { return try await reply(.empty(), to: call) }
            guard let route = Route(method: request.method, path: target.path) else { throw APIError(404, "404 page not found") }
            if ![.ping, .info].contains(route), let primary = try await service.primary() {
                do { return try await forward(call, target: request.target, to: primary) } catch let error
                    as EngineConnection.Unreachable
                {
                    throw APIError(500, "Unable to reach primary cluster manager (\(error)): \(primary)")
                }
            }
            return try await serve(route, call)
        } catch let error as APIError {
            return try await reply(error, to: call)
        } catch let error as EngineConnection.Unreachable {
            return try await reply(APIError(500, error.description), to: call)
        }
    }

    private func serve(_ route: Route, _ call: APICall) async throws -> Bool {
        switch route {
        case .container(let name, let action):
            let found = try await cluster.snapshot.reachableContainer(name)
            return try await forward(call, path: ["containers", found.container.id, action], to: found.engine)
        case .exec(let id, let action):
            guard let engine = await cluster.engine(ofExec: id) else { throw APIError(404, "Exec \(id) not found") }
            return try await forward(call, path: ["exec", id, action], to: engine)
        case .image(let name, let action):
            let tag = action == "push" ? call.target.value("tag") : ""
            guard
                let engine = await cluster.snapshot.engine(
                    withImage: tag.isEmpty ? name : "\(name):\(tag)", anyTag: action != "json")
            else { throw APIError(404, "No such image: \(name)") }
            return try await forward(call, path: call.target.path, to: engine)
        case .anyEngine:
            guard let engine = try await cluster.select(.init()).first else { return false }
            return try await forward(call, path: call.target.path, to: engine)
        case .saveImages: return try await saveImages(call)
        case .events: return try await streamEvents(call)
        case .waitForContainer(let name): return try await wait(for: name, call)
        case .pullImage, .loadImages: return try await distribute(call, isPull: route == .pullImage)
        case .build: return try await build(call)
        default: return try await reply(await response(to: route, call), to: call)
        }
    }

    /// Answers the calls whose response is short.
    private func response(to route: Route, _ call: APICall) async throws -> Response {
        let body = try await client.readBody(of: call.request, limit: 16 << 20, within: .seconds(60))
        guard let body else { throw HTTPError(413, "http: request body too large") }
        switch route {
        case .ping:
            return Response(status: 200, fields: [("Content-Type", "text/plain; charset=utf-8")], body: ByteBuffer(string: "OK"))
        case .info: return .json(await service.information())
        case .version: return .json(await service.version())
        case .listContainers:
            return .json(try ContainerList(call.target).select(from: await cluster.snapshot, now: cluster.now()))
        case .createContainer: return try await createContainer(call, body)
        case .inspectContainer(let name): return try await inspectContainer(name, call)
        case .removeContainer(let name): return try await removeContainer(name, call)
        case .renameContainer(let name): return try await renameContainer(name, call)
        case .changeContainer(let name, let action): return try await changeContainer(name, action, call, body)
        case .createExec(let name): return try await createExec(name, call, body)
        case .commit: return try await commit(call, body)
        case .listImages: return try await listImages(call)
        case .tagImage(let name): return try await tagImage(name, call)
        case .removeImage(let name): return try await removeImage(name, call)
        case .listNetworks: return try await listNetworks(call)
        case .createNetwork: return try await createNetwork(call, body)
        case .inspectNetwork(let name): return try await inspectNetwork(name, call)
        case .removeNetwork(let name): return try await removeNetwork(name, call)
        case .changeNetwork(let name, let action): return try await changeNetwork(name, action, call, body)
        case .listVolumes: return try await listVolumes(call)
        case .createVolume: return try await createVolume(call, body)
        case .inspectVolume(let name): return try await inspectVolume(name, call)
        case .removeVolume(let name): return try await removeVolume(name)
        default: throw APIError(404, "404 page not found")
        }
    }

    // MARK: - Responses

    /// - Returns: true if another request may follow on this connection.
    func reply(_ response: Response, to call: APICall) async throws -> Bool {
        let keepsAlive = call.request.keepsAlive && call.request.minorVersion == 1
        var bytes = response.serialized(commonFields: await service.commonFields(), closing: !keepsAlive, now: cluster.now())
        if call.request.method == "HEAD" { bytes.moveWriterIndex(to: bytes.writerIndex - response.body.readableBytes) }
        try await client.write(bytes)
        return keepsAlive
    }

    /// Sends an error as plain text, without reading the rest of the request.
    private func reply(_ error: APIError, to call: APICall) async throws -> Bool {
        cluster.logger.error("HTTP error: \(error.message)", metadata: ["status": "\(error.status)"])
        let response = Response(
            status: error.status, fields: [("Content-Type", "text/plain; charset=utf-8"), ("X-Content-Type-Options", "nosniff")],
            body: ByteBuffer(string: error.message + "\n"))
        var bytes = response.serialized(commonFields: await service.commonFields(), closing: true, now: cluster.now())
        if call.request.method == "HEAD" { bytes.moveWriterIndex(to: bytes.writerIndex - response.body.readableBytes) }
        try await client.write(bytes)
        await client.linger()
        return false
    }

    // MARK: - Forwarding

    /// Forwards a request to an engine byte for byte, with another path.
    func forward(_ call: APICall, path: [String], to engine: Engine) async throws -> Bool {
        try await forward(call, target: call.engineTarget(path), to: engine.address)
    }

    private func forward(_ call: APICall, target: String, to address: HostPort) async throws -> Bool {
        let server: HTTPConnection
        do {
            server = try await cluster.connection(to: address).client.open()
        } catch let error as EngineUnreachable {
            throw await cluster.connection(to: address).failure(error)
        }
        defer { server.close() }
        let proxied = ProxiedRequest(client: client, engine: server, request: call.request)
        switch try await proxied.run(head: HeadEditor.replacingTarget(of: call.head, with: target)) {
        case .next: return true
        case .close:
            await client.closeWrite()
            return false
        case .switched:
            await ByteTunnel.run(client: client, engine: server)
            return false
        case .broken: return false
        case .malformed(let error): throw error
        case .unanswered: throw APIError(500, "\(address) closed the connection without a response")
        }
    }
}

/// A client's request.
struct APICall: Sendable {
    let head: ByteBuffer
    let request: RequestHead
    let target: RequestTarget

    /// Returns the target for an engine: another path, with the client's API version and query.
    func engineTarget(_ path: [String]) -> String {
        let query = request.target.firstIndex(of: "?").map { request.target[$0...] } ?? ""
        return enginePath(path) + query
    }

    /// Returns a path with the client's API version, so that the engine responds in the format that the client expects.
    func enginePath(_ path: [String]) -> String {
        let version = target.version.map { "/v\($0)" } ?? ""
        return version
            + path.map {
                "/"
                    + $0.split(separator: "/", omittingEmptySubsequences: false).map { PercentEncoding.encode(String($0)) }
                    .joined(separator: "/")
            }.joined()
    }

    /// The query, for requests of the manager's own.
    var query: [(name: String, value: String)] {
        target.query.sorted { $0.key < $1.key }.flatMap { name, values in values.map { (name: name, value: $0) } }
    }
}
