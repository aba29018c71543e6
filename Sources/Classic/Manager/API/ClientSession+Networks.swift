import Basics
import ClassicScheduling
import DockerAPI
import DockerAPIServer
import NIOCore

/// Calls about networks.
extension ClientSession {
    /// Names local networks `ENGINE/NETWORK`.
    func listNetworks(_ call: APICall) async throws -> Response {
        var networks: [JSONValue] = []
        var seen: Set<String> = []
        for (engine, list) in try await collect("networks", call) {
            for var json in list.elements {
                let network = Network(json: json)
                guard seen.insert(network.id).inserted else { continue }
                if network.isLocal { json["Name"] = .string("\(engine.name)/\(network.name)") }
                networks.append(json)
            }
        }
        return .json(.array(networks))
    }

    func createNetwork(_ call: APICall, _ body: ByteBuffer) async throws -> Response {
        var network = try JSONParser.parse(body.readableBytesView)
        if network["Driver"]?.string ?? "" == "" { network["Driver"] = .string("overlay") }
        let (node, name) = ClusterSnapshot.split(network["Name"]?.string ?? "")
        network["Name"] = .string(name)
        var request = PlacementRequest()
        if let node { request.constraints = ["node==\(node)"] }
        guard let engine = try await cluster.select(request).first else {
            throw APIError(500, "No nodes available in the cluster")
        }
        let connection = connection(engine)
        let response = try await connection.call(
            .POST, call.enginePath(["networks", "create"]), body: ByteBuffer(string: network.text))
        // Other engines know a global network, too.
        for engine in await cluster.snapshot.healthy { try await self.connection(engine).refreshNetworks() }
        return .forwarded(response)
    }

    func inspectNetwork(_ name: String, _ call: APICall) async throws -> Response {
        let (engine, network) = try await network(name)
        return .forwarded(
            try await connection(engine).call(.GET, call.enginePath(["networks", network.id]), query: call.query))
    }

    func removeNetwork(_ name: String, _ call: APICall) async throws -> Response {
        let (engine, network) = try await network(name, missing: "No such network \(name)")
        let response = try await connection(engine).call(.DELETE, call.enginePath(["networks", network.id]))
        for engine in await cluster.snapshot.healthy { try await connection(engine).refreshNetworks() }
        return .forwarded(response)
    }

    /// Connects or disconnects a container, on the container's engine.
    func changeNetwork(_ name: String, _ action: String, _ call: APICall, _ body: ByteBuffer) async throws -> Response {
        let network = try await network(name).network
        var request = try JSONParser.parse(body.readableBytesView)
        guard let text = request["Container"]?.string else { throw APIError(404, "Container is not specified") }
        let (engine, container) = try await cluster.snapshot.reachableContainer(text)
        request["Container"] = .string(container.id)
        let connection = connection(engine)
        let response = try await connection.send(
            .POST, call.enginePath(["networks", network.id, action]), body: ByteBuffer(string: request.text))
        try await connection.refresh(container: container.id)
        return .forwarded(response)
    }

    private func network(
        _ name: String, missing: @autoclosure () -> String? = nil
    ) async throws -> (engine: Engine, network: Network) {
        guard let found = await cluster.snapshot.network(name) else {
            throw APIError(404, missing() ?? "No such network: \(name)")
        }
        return found
    }

    /// Sends a list request to all healthy engines, which apply the client's filters.
    ///
    /// - Parameter ignored: filters that the engines must not apply.
    /// - Throws: the error of an engine if none succeeds.
    func collect(_ path: String, _ call: APICall, ignored: [String] = []) async throws -> [(engine: Engine, list: JSONValue)] {
        var filters: Filters
        do { filters = try Filters(call.target.value("filters")) } catch { throw APIError(500, error.message) }
        let nodes = filters.remove("node")
        for name in ignored { _ = filters.remove(name) }
        let engines = await cluster.snapshot.healthy.filter { nodes.isEmpty || nodes.contains($0.name) || nodes.contains($0.id) }
        let query = call.query.filter { $0.name != "filters" } + [(name: "filters", value: try filters.text)]
        let enginePath = call.enginePath(path.split(separator: "/").map(String.init))
        let results = await resultsConcurrently(engines) { try await connection($0).json(enginePath, query: query) }
        let lists = zip(engines, results).compactMap { engine, result in (try? result.get()).map { (engine: engine, list: $0) } }
        if lists.isEmpty, let error = results.first?.failure { throw error }
        return lists
    }
}

extension ClusterSnapshot {
    /// Splits `ENGINE/NAME`.
    static func split(_ text: String) -> (engine: String?, name: String) {
        let parts = text.split(separator: "/", maxSplits: 1)
        return parts.count == 2 ? (String(parts[0]), String(parts[1])) : (nil, text)
    }
}
