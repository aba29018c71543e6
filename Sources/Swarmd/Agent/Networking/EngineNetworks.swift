import DockerAPI
import DockerAPIClient
import FoundationEssentials
import IPAddresses
import NIOCore
import SwarmModel

/// Engine networks that represent overlay networks. The engine connects containers to the data plane's bridge, and manages
/// nothing else.
enum EngineNetworks {
    static let bridgeOption = NetworkOption.bridge
    /// The node's address at which containers publish their ports, unless they name one.
    static let bindingOption = "com.docker.network.bridge.host_binding_ipv4"

    /// The engine's network is never internal: `BalancingRules` isolates it, and the engine's resolver must reach the swarm's DNS
    /// server.
    static func request(_ network: NetworkAssignment, own: IPv4Address, bridge: String, mtu: Int) -> NetworkCreateRequest {
        NetworkCreateRequest(
            name: network.name, driver: "bridge",
            ipam: NetworkResource.IPAM(config: [IPAMPool(subnet: network.subnet, gateway: "\(own)")]),
            options: [
                bridgeOption: bridge, NetworkOption.mtu: "\(mtu)",
                "com.docker.network.bridge.enable_icc": "true", "com.docker.network.bridge.enable_ip_masquerade": "true",
            ], labels: [NetworkLabel.network: network.id])
    }

    static let gatewayBridgeName = "docker_gwbridge"

    /// The bridge that connects containers to their node and to the outside: see `GatewayLayer`.
    static let gatewayBridge = NetworkCreateRequest(
        name: gatewayBridgeName, driver: "bridge",
        options: [
            bridgeOption: gatewayBridgeName, "com.docker.network.bridge.enable_icc": "false",
            "com.docker.network.bridge.enable_ip_masquerade": "true",
        ], labels: [NetworkLabel.network: ""])

    /// The used part of a `GET /networks` entry.
    struct Summary: Decodable, Sendable {
        var id: String
        var name: String
        var labels: [String: String]?
        var options: [String: String]?
        var ipam: NetworkResource.IPAM?
        var isInternal: Bool?

        enum CodingKeys: String, CodingKey {
            case id = "Id"
            case name = "Name"
            case labels = "Labels"
            case options = "Options"
            case ipam = "IPAM"
            case isInternal = "Internal"
        }

        /// The ID of the swarm network it represents.
        var network: String { labels?[NetworkLabel.network] ?? "" }
        var isGatewayBridge: Bool { network.isEmpty }
        var isOverlay: Bool { Network.isOverlay(network, options: options) }
        var isLocal: Bool { !isGatewayBridge && !isOverlay }

        var subnet: String? { ipam?.config?.first?.subnet }

        func overlaps(_ request: NetworkCreateRequest) -> Bool {
            guard let own = subnet.flatMap({ IPv4Block($0) }),
                let wanted = request.ipam?.config?.first?.subnet.flatMap({ IPv4Block($0) })
            else { return false }
            return own.overlaps(wanted)
        }

        /// Returns true if containers can join it. A different MTU is accepted, because the network may be in use.
        func isFor(_ request: NetworkCreateRequest) -> Bool {
            let own = ipam?.config?.first
            let wanted = request.ipam?.config?.first
            return own?.subnet == wanted?.subnet && own?.gateway == wanted?.gateway
                && options?[EngineNetworks.bridgeOption] == request.options?[EngineNetworks.bridgeOption]
        }
    }
}

extension EngineClient {
    /// Lists the engine's networks that represent swarm networks, and the gateway bridge.
    func swarmNetworks() async throws -> [EngineNetworks.Summary] {
        var request = Request(.GET, "/networks")
        request.query = [("filters", try Self.filters(["label": [NetworkLabel.network]]))]
        return try await send(request).decode([EngineNetworks.Summary].self)
    }

    /// Creates the gateway bridge, unless there is one already.
    func createGatewayBridge() async throws {
        do {
            _ = try await create(EngineNetworks.gatewayBridge)
        } catch let error as APIError where error.status == 409 {
        }
    }

    /// Returns the options of the gateway bridge. People create it themselves to keep ports off their public addresses.
    private func gatewayBridgeOptions() async throws -> [String: String] {
        do {
            return try await send(Request(.GET, "/networks/\(EngineNetworks.gatewayBridgeName)")).decode(
                EngineNetworks.Summary.self
            ).options ?? [:]
        } catch let error as APIError where error.status == 404 {
            return [:]
        }
    }

    /// The time to wait for the last container to leave a network that has to be replaced. Docker stops containers within 10
    /// seconds by default.
    private static let leave: Duration = .seconds(30)

    /// Returns the ID of the engine's network for an overlay network, and creates it if needed.
    ///
    /// - Parameter network: the ID of the overlay network.
    func network(for request: NetworkCreateRequest, of network: String) async throws -> String {
        let end = ContinuousClock.now + Self.leave
        var request = request
        request.options?[EngineNetworks.bindingOption] = try await gatewayBridgeOptions()[EngineNetworks.bindingOption]
        while true {
            let all = try await swarmNetworks()
            let present = all.filter { $0.network == network || $0.name == request.name || $0.isOverlay && $0.overlaps(request) }
            if let own = present.first(where: { $0.network == network && $0.isFor(request) }) { return own.id }
            do {
                // Outdated addresses, or the name or subnet of a deleted network.
                for summary in present { try await removeNetwork(summary.id) }
                return try await create(request)
            } catch let error as APIError {
                if let bridge = all.first(where: { $0.isGatewayBridge && $0.overlaps(request) }) {
                    throw InvalidTask(
                        "the subnet of network \(request.name ?? network) overlaps \(bridge.subnet ?? "") of \(bridge.name): "
                            + "create the network again with another --subnet")
                }
                guard !present.isEmpty, ContinuousClock.now < end, [403, 409].contains(error.status) else { throw error }
                try await Task.sleep(for: .milliseconds(200))
            }
        }
    }

    /// Creates a network and returns its ID.
    func create(_ network: NetworkCreateRequest) async throws -> String {
        struct Created: Decodable {
            var id: String
            enum CodingKeys: String, CodingKey { case id = "Id" }
        }
        var request = Request(.POST, "/networks/create")
        request.body = ByteBuffer(bytes: try JSONEncoder().encode(network))
        return try await send(request).decode(Created.self).id
    }

    /// Removes a network. Succeeds if it does not exist.
    func removeNetwork(_ id: String) async throws {
        do {
            try await send(Request(.DELETE, "/networks/\(id)"))
        } catch let error as APIError where error.status == 404 {
        }
    }
}
