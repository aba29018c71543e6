import DockerAPI
import DockerAPIServer
import HTTPFraming
import NIOCore

extension ClientSession {
    /// Serves a request for `/networks`, or forwards it unchanged if the swarm is not involved.
    ///
    /// - Returns: True if another request may follow on this connection.
    func serveNetworks(
        _ call: Route.NetworkCall, _ head: ByteBuffer, _ request: RequestHead, _ target: RequestTarget,
        _ engine: inout HTTPConnection?
    ) async throws -> Bool {
        let availability = await service.backend.availability()
        guard availability.hasPrefix("active") || (Self.hasSwarmNetworks(availability) && call != .create) else {
            return try await forward(head, request, .engine, &engine)
        }
        let isManager = availability == "active/manager"
        // For some requests, only the body shows whether the network belongs to the swarm.
        guard call.needsBody else {
            let response = await networkResponse(call, request, target, body: ByteBuffer(), isManager: isManager)
            guard let response else { return try await forward(head, request, .engine, &engine) }
            if !request.body.isFinished, try await readBody(request) == nil {
                try await send(response, closing: true)
                await client.linger()
                return false
            }
            return try await reply(response, to: request)
        }
        guard let body = try await readBody(request) else {
            try await send(.error(APIError(413, "http: request body too large")), closing: true)
            await client.linger()
            return false
        }
        if let response = await networkResponse(call, request, target, body: body, isManager: isManager) {
            return try await reply(response, to: request)
        }
        return try await forward(head, request, with: body, &engine)
    }

    /// Creates a container with its overlay networks, or forwards the request unchanged if the swarm is not involved.
    ///
    /// - Returns: True if another request may follow on this connection.
    func serveCreation(
        _ head: ByteBuffer, _ request: RequestHead, _ target: RequestTarget, _ engine: inout HTTPConnection?
    ) async throws -> Bool {
        let availability = await service.backend.availability()
        guard Self.hasSwarmNetworks(availability) else { return try await forward(head, request, .engine, &engine) }
        guard let body = try await readBody(request) else {
            try await send(.error(APIError(413, "http: request body too large")), closing: true)
            await client.linger()
            return false
        }
        let response: Response?
        do {
            response = try await containerNetworks(for: target, availability).create(body, head: head)
        } catch {
            if !(error is APIError) { service.logger.error("API request failed", metadata: ["error": "\(error)"]) }
            response = .error(error)
        }
        if let response { return try await reply(response, to: request) }
        return try await forward(head, request, with: body, &engine)
    }

    /// Starts or restarts a container, and responds once its swarm networks are complete.
    ///
    /// - Returns: True if another request may follow on this connection.
    func serveStart(
        of name: String, _ head: ByteBuffer, _ request: RequestHead, _ target: RequestTarget, _ engine: inout HTTPConnection?
    ) async throws -> Bool {
        let availability = await service.backend.availability()
        guard Self.hasSwarmNetworks(availability), request.body.isFinished else {
            return try await forward(head, request, .engine, &engine)
        }
        do {
            let networks = containerNetworks(for: target, availability)
            let container = try? await networks.inspect(name).container
            let owner: String? = if let container { await networks.service(of: container) } else { nil }
            let standalone = owner == nil ? container : nil
            let isActive = availability.hasPrefix("active")
            if let standalone, isActive { try await networks.rejoin(standalone) }
            let attached = try await checkStart(of: name, standalone, networks, isActive: isActive)
            if owner != nil || attached != nil {
                let response = try await service.engine.forward(head, body: nil, within: .hours(24))
                if let attached { await service.backend.started(attached) }
                if let owner { try TaskContainers.checkStart(response, ofService: owner) }
                return try await reply(
                    response.status < 400 ? .empty(response.status) : .json(response.body, status: response.status), to: request)
            }
        } catch let error as APIError {
            return try await sendError(error, request)
        }
        return try await forward(head, request, .engine, &engine)
    }

    /// Asks the node whether a container may start. A refused restart still stops the container, as in Docker.
    ///
    /// - Parameter standalone: The container, unless it is that of a task.
    /// - Returns: The container's ID; nil if it is in no network of the swarm, or if the node is not active.
    private func checkStart(
        of name: String, _ standalone: ContainerNetworks.Container?, _ networks: ContainerNetworks, isActive: Bool
    ) async throws -> String? {
        let restarts = networks.target.path.last == "restart"
        do {
            if let standalone, restarts || standalone.state?.isRunning == false {
                try await networks.requireLeader(for: standalone)
            }
            return isActive ? try await service.backend.checkStart(of: PercentEncoding.encode(name), restarts: restarts) : nil
        } catch let error as APIError {
            if restarts {
                var stop = networks.target
                stop.path = stop.path.dropLast() + ["stop"]
                _ = try? await service.engine.post(stop.text, within: .hours(24))
            }
            // As the engine does after a failed start. `docker run --rm` waits for it.
            if let standalone, standalone.host?.isRemovedAtEnd == true {
                _ = try? await service.engine.delete("/containers/\(standalone.id)?force=1&v=1")
            }
            throw restarts ? APIError(error.status, "Cannot restart container \(name): \(error.message)") : error
        }
    }

    /// Builds an image in a swarm network, or forwards the request unchanged if the swarm is not involved.
    ///
    /// - Returns: True if another request may follow on this connection.
    func serveBuild(
        _ head: ByteBuffer, _ request: RequestHead, _ target: RequestTarget, _ engine: inout HTTPConnection?
    ) async throws -> Bool {
        let availability = await service.backend.availability()
        guard Self.hasSwarmNetworks(availability) else { return try await forward(head, request, .engine, &engine) }
        let sandbox: BuildSandbox?
        do {
            sandbox = try await BuildSandbox(
                for: target, backend: service.backend, engine: service.engine, lookup: lookup(for: target, availability))
        } catch let error as APIError {
            return try await sendError(error, request)
        }
        defer { sandbox?.close() }
        let head = sandbox.map { HeadEditor.replacingTarget(of: head, with: $0.target.text) } ?? head
        return try await forward(head, request, .engine, &engine)
    }

    /// Until a node leaves, it keeps its networks for the containers that run, also while it is locked or removed. The engine would hand
    /// out their addresses a second time.
    private static func hasSwarmNetworks(_ availability: String) -> Bool {
        !["inactive", "pending"].contains(availability)
    }

    private func containerNetworks(for target: RequestTarget, _ availability: String) -> ContainerNetworks {
        ContainerNetworks(
            backend: service.backend, engine: service.engine, lookup: lookup(for: target, availability), target: target)
    }

    private func lookup(for target: RequestTarget, _ availability: String) -> NetworkLookup {
        NetworkLookup(
            backend: service.backend, engine: service.engine, prefix: target.version.map { "/v\($0)" } ?? "",
            isManager: availability == "active/manager")
    }

    /// Forwards a request after its body was read.
    private func forward(
        _ head: ByteBuffer, _ request: RequestHead, with body: ByteBuffer, _ engine: inout HTTPConnection?
    ) async throws -> Bool {
        var whole = head
        if request.fields["transfer-encoding"] != nil || request.expectsContinue {
            // The body has lost its chunk framing, so it needs a length.
            whole = HeadEditor.dropping(["transfer-encoding", "expect"], from: head)
            whole = HeadEditor.set("Content-Length", to: "\(body.readableBytes)", in: whole)
        }
        whole.writeImmutableBuffer(body)
        var rest = request
        rest.body = .none
        return try await forward(whole, rest, .engine, &engine)
    }

    /// - Returns: Nil if only the engine is responsible.
    private func networkResponse(
        _ call: Route.NetworkCall, _ request: RequestHead, _ target: RequestTarget, body: ByteBuffer, isManager: Bool
    ) async -> Response? {
        do {
            let facts = try await service.identity.facts(for: target.version)
            return try await NetworkAPI(
                backend: service.backend, engine: service.engine,
                adapter: APIVersionAdapter(target.version, engine: facts.maximumVersion), target: target,
                fields: request.fields, body: body, isManager: isManager, now: service.now()
            ).respond(to: call)
        } catch {
            if !(error is APIError) { service.logger.error("API request failed", metadata: ["error": "\(error)"]) }
            return .error(error)
        }
    }
}
