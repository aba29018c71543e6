import ClassicDiscovery
import DockerAPI
import DockerAPIClient
import DockerAPIServer
import IPAddresses
import NIOCore
import NIOHTTP1
import NIOPosix

/// Sends requests to an engine, and records in the cluster whether it answers.
struct EngineConnection: Sendable {
    let address: HostPort
    let client: EngineClient
    let cluster: Cluster

    /// The engine does not answer. The cluster knows it already.
    struct Unreachable: Error, CustomStringConvertible { let description: String }

    /// Sends a request and returns the response, even if it is an error.
    ///
    /// - Parameter timeout: nil for requests that may take any time, such as `docker stop`.
    /// - Throws: `Unreachable`.
    func send(
        _ method: HTTPMethod, _ path: String, query: [(name: String, value: String)] = [], body: ByteBuffer? = nil,
        headers: [(name: String, value: String)] = [], timeout: TimeAmount? = .seconds(30)
    ) async throws -> EngineClient.Response {
        var request = EngineClient.Request(method, path)
        (request.query, request.body, request.headers, request.timeout) = (query, body, headers, timeout)
        do {
            let response = try await client.response(to: request)
            await cluster.recordSuccess(address)
            return response
        } catch let error as EngineUnreachable {
            throw await failure(error)
        }
    }

    /// Sends a request.
    ///
    /// - Throws: the engine's error, or `Unreachable`.
    func call(
        _ method: HTTPMethod, _ path: String, query: [(name: String, value: String)] = [], body: ByteBuffer? = nil,
        headers: [(name: String, value: String)] = [], timeout: TimeAmount? = .seconds(30)
    ) async throws -> EngineClient.Response {
        let response = try await send(method, path, query: query, body: body, headers: headers, timeout: timeout)
        guard response.status < 400 else { throw response.error }
        return response
    }

    func json(_ path: String, query: [(name: String, value: String)] = []) async throws -> JSONValue {
        try JSONParser.parse(try await call(.GET, path, query: query).body.readableBytesView)
    }

    /// Passes the engine's events to `handle`, until the connection ends.
    ///
    /// - Parameter started: called once no event can be missed any more.
    func events(started: () async throws -> Void, handle: (JSONValue) async throws -> Void) async throws {
        var request = EngineClient.Request(.GET, "/events")
        request.timeout = nil
        do {
            try await client.stream(request) { _, body in
                try await started()
                var lines = LineSplitter()
                while let bytes = try await body.next() {
                    lines.append(bytes)
                    while let line = lines.next() { try await handle(JSONParser.parse(line.readableBytesView)) }
                }
            }
        } catch let error as EngineUnreachable {
            throw await failure(error)
        }
    }

    func failure(_ error: EngineUnreachable) async -> Unreachable {
        var text = "Cannot connect to the Docker daemon at tcp://\(address). Is the docker daemon running? (\(error.reason))"
        if await cluster.engine(at: address)?.status == .pending {
            text += " Check that the firewall allows port \(address.port)."
        }
        await cluster.recordFailure(address, text)
        return Unreachable(description: text)
    }
}

/// Copies the engine's state to the cluster.
extension EngineConnection {
    /// Reads everything.
    ///
    /// - Parameter inspectsAll: false inspects only containers that are new or have changed their state.
    func refresh(inspectsAll: Bool) async throws {
        let specs = try await call(.GET, "/info").decode(EngineSpecs.self)
        guard (1...1 << 20).contains(specs.NCPU), (1...1 << 50).contains(specs.MemTotal) else {
            throw APIError(
                500, "cannot get resources for this engine, make sure \(address) is a Docker Engine, not a Swarm manager")
        }
        let apiVersion = try await call(.GET, "/version").decode(EngineVersion.self).apiVersion
        let ip = try await resolve()
        let overcommitment = cluster.settings.overcommitment
        await cluster.update(address) {
            specs.apply(to: &$0, ip: ip, overcommitment: overcommitment)
            $0.apiVersion = apiVersion
        }
        try await refreshContainers(inspectsAll: inspectsAll)
        try await refreshImages()
        try await refreshNetworks()
        try await refreshVolumes()
        await cluster.removeDuplicates(on: address)
        await cluster.markHealthy(address)
    }

    private func resolve() async throws -> String {
        if IPAddress(address.host) != nil { return address.host }
        let resolved = try await NIOThreadPool.singleton.runIfActive { [address] in
            try SocketAddress.makeAddressResolvingHost(address.host, port: address.port)
        }
        return resolved.ipAddress ?? ""
    }

    func refreshImages() async throws {
        let images = try await json("/images/json", query: [("all", "1")]).elements.map(Image.init)
        await cluster.update(address) { $0.images = images }
    }

    func refreshNetworks() async throws {
        let networks = try await json("/networks").elements.map(Network.init)
        await cluster.update(address) { $0.networks = networks }
    }

    func refreshVolumes() async throws {
        let volumes = try await json("/volumes")["Volumes"]?.elements.map(Volume.init) ?? []
        await cluster.update(address) { $0.volumes = volumes }
    }

    private func refreshContainers(inspectsAll: Bool) async throws {
        guard let engine = await cluster.engine(at: address) else { return }
        let revision = await cluster.nextRevision()
        var containers: [Container] = []
        for summary in try await json("/containers/json", query: [("all", "1")]).elements {
            if !inspectsAll, let known = engine.containers[summary["Id"]?.string ?? ""],
                known.summary["State"]?.string == summary["State"]?.string
            {
                containers.append(known)
            } else if let container = try await inspect(summary, engine) {
                containers.append(container)
            }
        }
        let current = containers
        await cluster.update(address) { $0.replaceContainers(current, revision: revision) }
    }

    /// Reads one container.
    func refresh(container id: String) async throws {
        guard let engine = await cluster.engine(at: address) else { return }
        let revision = await cluster.nextRevision()
        let filters = "{\"id\":{\"\(id)\":true}}"
        let summary = try await json("/containers/json", query: [("all", "1"), ("filters", filters)]).elements.first
        let container: Container? = if let summary { try await inspect(summary, engine) } else { nil }
        await cluster.update(address) { $0.set(container, id: id, revision: revision) }
    }

    /// - Returns: nil if the container was removed in the meantime.
    private func inspect(_ summary: JSONValue, _ engine: Engine) async throws -> Container? {
        let response = try await send(.GET, "/containers/\(summary["Id"]?.string ?? "")/json")
        if response.status == 404 { return nil }
        guard response.status == 200 else { throw response.error }
        return Container(
            summary: summary, details: response.body, inspection: try response.decode(ContainerInspection.self), engine: engine)
    }
}

/// The used part of `GET /info`.
private struct EngineSpecs: Decodable, Sendable {
    var ID: String
    var Name: String
    var NCPU: Int64
    var MemTotal: Int64
    var Driver: String?
    var KernelVersion: String?
    var OperatingSystem: String?
    var OSType: String?
    var Labels: [String]?
    var ServerVersion: String

    func apply(to engine: inout Engine, ip: String, overcommitment: Double) {
        // Copied machines may share an engine ID, so the address is part of it.
        engine.id = "\(ID)|\(engine.address)"
        (engine.ip, engine.name, engine.version) = (ip, Name, ServerVersion)
        (engine.cpus, engine.memory) = (NCPU, MemTotal)
        engine.totalCPUs = Int64(Double(NCPU) * (1 + overcommitment))
        engine.totalMemory = Int64(Double(MemTotal) * (1 + overcommitment))
        engine.labels = [:]
        for label in Labels ?? [] {
            let parts = label.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            // In constraints, `node` means the engine's name.
            if parts.count == 2, parts[0] != "node" { engine.labels[String(parts[0])] = String(parts[1]) }
        }
        let facts = [
            "storagedriver": Driver, "kernelversion": KernelVersion, "operatingsystem": OperatingSystem, "ostype": OSType,
        ]
        for case (let name, let value?) in facts where !value.isEmpty { engine.labels[name] = value }
    }
}
