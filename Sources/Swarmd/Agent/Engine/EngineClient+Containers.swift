import DockerAPI
import DockerAPIClient
import FoundationEssentials
import NIOCore
import SwarmModel

extension EngineClient {
    /// Creates a container in all its networks and returns its ID.
    func create(_ configuration: ContainerConfiguration, name: String) async throws -> String {
        do {
            return try await post(configuration, name: name)
        } catch let error as APIError where error.message.contains("cannot be connected to network endpoints") {
            // Engines before version 25 accept one network and connect the others afterwards.
            let endpoints = configuration.networking?.endpoints ?? [:]
            guard let first = configuration.host.networkMode, endpoints[first] != nil else { throw error }
            var alone = configuration
            alone.networking?.endpoints = endpoints.filter { $0.key == first }
            let id = try await post(alone, name: name)
            do {
                for (network, endpoint) in endpoints.sorted(by: { $0.key < $1.key }) where network != first {
                    try await connect(id, to: network, endpoint)
                }
            } catch {
                try? await remove(id)
                throw error
            }
            return id
        }
    }

    private func connect(_ container: String, to network: String, _ endpoint: NetworkingConfiguration.Endpoint) async throws {
        struct Body: Encodable {
            var container: String
            var endpoint: NetworkingConfiguration.Endpoint
            enum CodingKeys: String, CodingKey {
                case container = "Container"
                case endpoint = "EndpointConfig"
            }
        }
        var request = Request(.POST, "/networks/\(network)/connect")
        request.body = ByteBuffer(bytes: try JSONEncoder().encode(Body(container: container, endpoint: endpoint)))
        try await send(request)
    }

    private func post(_ configuration: ContainerConfiguration, name: String) async throws -> String {
        struct Created: Decodable {
            var id: String
            enum CodingKeys: String, CodingKey { case id = "Id" }
        }
        var request = Request(.POST, "/containers/create")
        request.query = [("name", name)]
        request.body = ByteBuffer(bytes: try JSONEncoder().encode(configuration))
        request.timeout = .minutes(5)
        return try await send(request).decode(Created.self).id
    }

    func start(_ container: String) async throws {
        var request = Request(.POST, "/containers/\(container)/start")
        request.timeout = .minutes(5)
        try await send(request)
    }

    /// Sends the container its stop signal, and kills it after the grace period.
    ///
    /// Docker drops a fraction of a second from `grace`. The container's own period is rounded up.
    func stop(_ container: String, grace: Duration) async throws {
        var request = Request(.POST, "/containers/\(container)/stop")
        if grace.components.attoseconds > 0 || grace == .zero { request.query = [("t", "\(grace.components.seconds)")] }
        request.timeout = .seconds(grace.components.seconds + 60)
        try await send(request)
    }

    /// Removes a container, running or not, with its anonymous volumes. Succeeds if it does not exist.
    func remove(_ container: String) async throws {
        var request = Request(.DELETE, "/containers/\(container)")
        request.query = [("force", "1"), ("v", "1")]
        request.timeout = .minutes(2)
        do {
            try await send(request)
        } catch let error as APIError where error.status == 404 || error.status == 409 {
            // 409: removal is in progress already.
        }
    }

    /// Returns nil if the container does not exist.
    func inspect(_ container: String) async throws -> ContainerInspection? {
        do {
            return try await send(Request(.GET, "/containers/\(container)/json")).decode(ContainerInspection.self)
        } catch let error as APIError where error.status == 404 {
            return nil
        }
    }

    /// Lists the containers of a node's tasks, or those of all nodes if nil.
    func containers(of nodeID: String?) async throws -> [ContainerSummary] {
        var request = Request(.GET, "/containers/json")
        request.query = [
            ("all", "1"), ("filters", try Self.filters(["label": [TaskLabels.nodeID + (nodeID.map { "=\($0)" } ?? "")]])),
        ]
        return try await send(request).decode([ContainerSummary].self)
    }

    /// Encodes filters for a query.
    static func filters(_ filters: [String: [String]]) throws -> String {
        String(decoding: try JSONEncoder().encode(filters), as: UTF8.self)
    }
}
