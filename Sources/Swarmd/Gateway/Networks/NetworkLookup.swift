import DockerAPI
import DockerAPIServer
import FoundationEssentials
import NIOCore
import SwarmModel

/// Resolves a network name to the swarm's network or the engine's.
struct NetworkLookup: Sendable {
    let backend: any SwarmBackend
    let engine: Engine
    /// Path prefix with the API version, such as `/v1.45`; may be empty.
    let prefix: String
    let isManager: Bool

    /// Returns the swarm's network with a name, or nil if the name refers to an engine network or to none.
    ///
    /// - Parameters:
    ///   - name: An ID, a name or an ID prefix, in this order of precedence.
    ///   - scope: `swarm` or `local` to search only there.
    /// - Throws: Status 404 if only the local counterpart of an overlay network matches, status 400 if the name is ambiguous.
    func find(_ name: String, scope: String = "", verbose: Bool = false) async throws -> NetworkResource? {
        let global = scope == "local" ? nil : try await findInSwarm(name, verbose: verbose)
        if let global, global.id == name || scope == "swarm" { return global }
        // An exact name takes precedence over an ID prefix.
        guard let local = try? await local(name) else { return global }
        if let network = local.swarmID {
            if let global { return global }
            if scope != "local", let global = try await findInSwarm(network, verbose: verbose) { return global }
            throw APIError(404, "network \(name) not found")
        }
        guard let global else { return nil }
        if global.name == name, local.name == name {
            throw APIError(400, "network \(name) is ambiguous (2 matches found based on name)")
        }
        if global.name == name { return global }
        if local.name == name { return nil }
        throw APIError(400, "network \(name) is ambiguous (2 matches found based on ID prefix)")
    }

    private func findInSwarm(_ name: String, verbose: Bool) async throws -> NetworkResource? {
        do {
            return try await backend.network(name, verbose: verbose)
        } catch let error as APIError where error.status == 404 || !isManager {
            return nil
        }
    }

    /// A network of the engine.
    struct Local: Decodable {
        var id: String
        var name: String
        var labels: [String: String]?
        var options: [String: String]?

        /// For the local counterpart of a swarm network: the swarm's ID.
        var swarmID: String? { labels?[NetworkLabel.network].nonEmpty }
        var isOverlay: Bool { swarmID.map { Network.isOverlay($0, options: options) } ?? false }

        enum CodingKeys: String, CodingKey {
            case options = "Options"
            case id = "Id"
            case name = "Name"
            case labels = "Labels"
        }
    }

    /// Returns the engine's network with a name, or nil.
    func local(_ name: String) async throws -> Local? {
        guard Self.isName(name) else { return nil }
        let response = try await engine.get(prefix + "/networks/" + name)
        guard response.status == 200 else { return nil }
        return try JSONDecoder().decode(Local.self, from: Data(response.body.readableBytesView))
    }

    /// Returns the IDs of the swarm's networks that have a counterpart in the engine.
    func networksOnNode() async throws -> Set<String> {
        let list = try await engine.get(prefix + "/networks")
        guard list.status == 200 else { return [] }
        return Set(try JSONDecoder().decode([Local].self, from: Data(list.body.readableBytesView)).compactMap(\.swarmID))
    }

    /// Returns this node's containers in an overlay network, in the engine's JSON format. Returns nil if the network does not
    /// exist on this node.
    ///
    /// - Parameter id: The overlay network's ID in the swarm.
    func containers(in id: String) async throws -> JSONValue? {
        let filters = "{\"label\":{\"\(NetworkLabel.network)=\(id)\":true}}"
        let list = try await engine.get(prefix + "/networks", query: [("filters", filters)])
        guard list.status == 200,
            let counterpart = try JSONDecoder().decode([Local].self, from: Data(list.body.readableBytesView)).first
        else { return nil }
        let response = try await engine.get(prefix + "/networks/" + counterpart.id)
        guard response.status == 200 else { return nil }
        return try JSONParser.parse(response.body.readableBytesView)["Containers"]
    }

    /// Returns true if the text has only characters that network names may contain, so that it needs no encoding.
    static func isName(_ name: String) -> Bool {
        !name.isEmpty
            && name.utf8.allSatisfy {
                (0x30...0x39).contains($0) || (0x41...0x5a).contains($0) || (0x61...0x7a).contains($0) || "-_.~".utf8.contains($0)
            }
    }
}
