import DockerAPI
import DockerAPIServer
import FoundationEssentials
import HTTPFraming
import NIOCore
import SwarmModel

/// Answers requests about networks that belong to the swarm.
struct NetworkAPI {
    let backend: any SwarmBackend
    let engine: Engine
    let adapter: APIVersionAdapter
    let target: RequestTarget
    let fields: HeaderFields
    let body: ByteBuffer
    let isManager: Bool
    let now: Timestamp

    /// - Returns: Nil if only the engine is responsible.
    func respond(to call: Route.NetworkCall) async throws -> Response? {
        switch call {
        case .list: return try await list()
        case .create: return try await create()
        case .prune: return try await prune()
        case .inspect(let name):
            guard let network = try await find(name, verbose: SwarmAPI.boolean("verbose", target)) else { return nil }
            return try await inspection(of: network)
        case .remove(let name):
            guard let network = try await find(name) else { return nil }
            try await backend.serving { try await backend.control().removeNetwork(network.id) }
            return .empty(204)
        case .connect(let name): return try await containers.connect(to: name, body)
        case .disconnect(let name): return try await containers.disconnect(from: name, body)
        }
    }

    private var containers: ContainerNetworks {
        ContainerNetworks(backend: backend, engine: engine, lookup: lookup, target: target)
    }

    private var lookup: NetworkLookup {
        NetworkLookup(backend: backend, engine: engine, prefix: prefix, isManager: isManager)
    }

    private func find(_ name: String, verbose: Bool = false) async throws -> NetworkResource? {
        try await lookup.find(name, scope: target.value("scope"), verbose: verbose)
    }

    /// Returns a network with this node's containers.
    private func inspection(of network: NetworkResource) async throws -> Response {
        let containers = try? await lookup.containers(in: network.id)
        var network = network
        // As in Swarm mode, where the engine answers for networks that exist on this node, and the manager for others.
        if containers != nil { network.labels = network.labels ?? [:] }
        var inspection = try json(of: network)
        if let containers { inspection["Containers"] = containers }
        return .json(inspection)
    }

    private func json(of network: NetworkResource) throws -> JSONValue {
        var value = try JSONValue(encoding: network)
        if adapter.showsIPv4 { value["EnableIPv4"] = .bool(true) }
        return value
    }

    /// Explains a service's "network not found" error if the engine has a local network with that name.
    ///
    /// - Parameter error: The manager's error.
    static func explainNotFound(_ error: APIError, _ engine: Engine) async -> APIError {
        let words = error.message.split(separator: " ")
        guard error.status == 404, words.count == 4, words[0] == "network", words[2...] == ["not", "found"],
            NetworkLookup.isName(String(words[1])),
            let response = try? await engine.get("/networks/\(words[1])"), response.status == 200,
            (try? response.decode(NetworkLookup.Local.self))?.swarmID == nil
        else { return error }
        return APIError(
            403,
            "The network \(words[1]) cannot be used with services. Only networks scoped to the swarm can be used, such as those "
                + "created with the overlay driver.")
    }

    private var prefix: String { target.version.map { "/v\($0)" } ?? "" }

    // MARK: - Lists

    private func list() async throws -> Response {
        let response = try await engine.get(target.text)
        // The engine validates the request.
        guard response.status == 200 else { return .json(response.body, status: response.status) }
        // Without the local counterparts of overlay networks.
        let local = try JSONParser.parse(response.body.readableBytesView).elements.filter {
            ($0["Labels"]?[NetworkLabel.network]?.string).nonEmpty == nil
        }
        let filter = NetworkFilter(try Filters(target.value("filters")))
        let all: [NetworkResource]
        do {
            all = try await backend.networks(verbose: filter.needsUsers)
        } catch let error as APIError {
            // A worker may have no connection to a manager.
            guard !isManager else { throw error }
            all = []
        }
        let listed: [NetworkResource]
        if isManager, filter.dependsOnNode {
            let present = try await lookup.networksOnNode()
            listed = all.filter { filter.includesAsDocker($0, isOnNode: present.contains($0.id)) }
        } else {
            listed = all.filter(filter.includes)
        }
        let networks = listed.map { network in
            var network = network
            (network.services, network.peers) = (nil, nil)
            return network
        }
        return .json(.array(try networks.map(json) + local))
    }

    private func prune() async throws -> Response? {
        var filters = try Filters(target.value("filters"))
        try filters.validate(["label", "label!", "until"])
        var deleted: [String] = []
        if isManager {
            let filter = try NetworkPruneFilter(filters, now: now)
            deleted = try await backend.control().pruneNetworks(where: filter.includes)
        }
        if !filters["label!"].isEmpty {
            // The engine spares only networks with all these labels, so the user's and ours cannot be combined.
            deleted += try await pruneLocal(NetworkPruneFilter(filters, now: now))
            // The request below then matches nothing. It still sends the event.
            _ = filters.remove("label!")
            filters.insert(NetworkLabel.network, for: "label")
        }
        // Keep the local counterparts of swarm networks, and the gateway bridge.
        filters.insert(NetworkLabel.network, for: "label!")
        let response = try await engine.post(prefix + "/networks/prune", query: [("filters", try filters.text)])
        guard response.status == 200, !deleted.isEmpty else { return .json(response.body, status: response.status) }
        let local = try JSONDecoder().decode([String: [String]?].self, from: Data(response.body.readableBytesView))
        return try .json(["NetworksDeleted": deleted + ((local["NetworksDeleted"] ?? nil) ?? [])])
    }

    /// Removes the engine's own networks that match and are not in use, and returns their names.
    private func pruneLocal(_ filter: NetworkPruneFilter) async throws -> [String] {
        var deleted: [String] = []
        for network in try await engine.get("/networks").decode([NetworkResource].self)
        where network.labels?[NetworkLabel.network] == nil && !network.isConfigOnly && filter.includes(network) {
            // The engine refuses built-in networks, and those in use.
            if try await engine.delete("/networks/\(network.id)").status == 204 { deleted.append(network.name) }
        }
        return deleted
    }

    // MARK: - Creation

    private func create() async throws -> Response? {
        // The engine rejects malformed bodies itself.
        guard let request = try? JSONBody.decode(NetworkCreateRequest.self, from: body.readableBytesView) else {
            return nil
        }
        let name = request.name ?? ""
        guard request.isSwarmNetwork else {
            guard isManager, !name.isEmpty, let existing = try? await backend.network(name, verbose: false), existing.name == name
            else { return nil }
            throw APIError(409, "network with name \(name) already exists")
        }
        guard isManager else {
            throw APIError(
                403, "Cannot create a multi-host network from a worker node. Please create the network from a manager node.")
        }
        _ = try JSONBody.decode(NetworkCreateRequest.self, from: body, contentType: fields["content-type"])
        if adapter.setsIPv4, case .bool(false)? = try JSONParser.parse(body.readableBytesView)[field: "EnableIPv4"] {
            throw APIError(400, "IPv4 cannot be disabled in a Swarm scoped network")
        }
        let allowsDuplicate = target.version.map { APIVersion($0) < APIVersion("1.44") } ?? false
        if request.checksDuplicate ?? !allowsDuplicate, !["bridge", "host", "none", "default"].contains(name),
            let local = try await lookup.local(name),
            local.name == name, try await isListed(local)
        {
            throw APIError(409, "network with name \(name) already exists")
        }
        let id = try await backend.serving { try await backend.control().createNetwork(request) }
        return try .json(["Id": id, "Warning": ""], status: 201)
    }

    /// Returns true if clients see a network of the engine. A removed network is listed while it has tasks here.
    private func isListed(_ local: NetworkLookup.Local) async throws -> Bool {
        guard let id = local.swarmID else { return true }
        return try await backend.networks(verbose: false).contains { $0.id == id }
    }
}

extension NetworkCreateRequest {
    /// True if the request is for a swarm network.
    fileprivate var isSwarmNetwork: Bool {
        guard isConfigOnly != true else { return false }
        return driver == "overlay" || scope == "swarm" || isIngress == true
    }
}
