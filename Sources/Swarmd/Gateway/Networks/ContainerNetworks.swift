import DockerAPI
import DockerAPIServer
import FoundationEssentials
import IPAddresses
import NIOCore
import SwarmModel

/// Attaches standalone containers to overlay networks: reserves an address, then passes it to the engine.
struct ContainerNetworks: Sendable {
    let backend: any SwarmBackend
    let engine: Engine
    let lookup: NetworkLookup
    let target: RequestTarget

    /// Version 1.44 moved the MAC address from the container to its networks.
    private var setsMAC: Bool { target.version.map { APIVersion($0) >= APIVersion("1.44") } ?? true }

    // MARK: - New containers

    /// - Parameter head: The request's original head.
    /// - Returns: Nil if only the engine is responsible.
    func create(_ body: ByteBuffer, head: ByteBuffer) async throws -> Response? {
        guard let draft = ContainerDraft(body) else { return nil }
        let name = target.value("name")
        let container = name.isEmpty ? nil : String(name.drop { $0 == "/" })
        return try await withAttachments { attachments in
            var drafts: [(owner: Owner, draft: ContainerAttachmentRequest)] = []
            for network in draft.networks {
                let owner = try await owner(of: network)
                guard owner != .engine else { continue }
                drafts.append((owner, draft.draft(of: network, container: container)))
            }
            for (owner, draft) in drafts {
                if let attachment = try await attach(draft, owner) { attachments[draft.network] = attachment }
            }
            guard !attachments.isEmpty else { return nil }
            let response = try await engine.forward(head, body: draft.text(with: attachments, setsMAC: setsMAC))
            struct Created: Decodable {
                var id: String
                enum CodingKeys: String, CodingKey { case id = "Id" }
            }
            let created =
                response.status == 201
                ? try? JSONDecoder().decode(Created.self, from: Data(response.body.readableBytesView)) : nil
            return (.json(response.body, status: response.status), created?.id)
        }
    }

    /// Releases the attachments that `body` has made, unless it returns the container that uses them.
    private func withAttachments(
        _ body: (inout [String: ContainerAttachment]) async throws -> (response: Response, container: String?)?
    ) async throws -> Response? {
        var attachments: [String: ContainerAttachment] = [:]
        do {
            let result = try await body(&attachments)
            for attachment in attachments.values {
                if let container = result?.container {
                    await backend.attached(attachment.id, container: container)
                } else {
                    await backend.release(attachment.id)
                }
            }
            return result?.response
        } catch {
            for attachment in attachments.values { await backend.release(attachment.id) }
            throw error
        }
    }

    /// The owner of a network.
    private enum Owner {
        case engine
        case swarm
        /// Only the leader knows: a worker does not know all networks.
        case unknown
    }

    /// - Throws: Status 403 for a network that is not attachable.
    private func owner(of network: String) async throws -> Owner {
        do {
            if let found = try await lookup.find(network) {
                try Self.check(found, as: network)
                return .swarm
            }
        } catch let error as APIError where error.status == 404 && !lookup.isManager {
            // The worker has just left the network, or the network was removed.
            return .swarm
        }
        guard !lookup.isManager, NetworkLookup.isName(network) else { return .engine }
        return try await lookup.local(network) == nil ? .unknown : .engine
    }

    private static func check(_ network: NetworkResource, as name: String) throws(APIError) {
        guard network.isAttachable else {
            throw APIError(
                403,
                "Could not attach to network \(name): rpc error: code = PermissionDenied desc = network \(name) not manually attachable"
            )
        }
    }

    /// - Returns: Nil if the swarm has no such network; the engine then returns its own error.
    private func attach(_ draft: ContainerAttachmentRequest, _ owner: Owner) async throws -> ContainerAttachment? {
        do {
            return try await backend.attach(draft)
        } catch let error as APIError where error.status == 404 {
            guard owner == .unknown else { throw APIError(404, "network \(draft.network) not found") }
            return nil
        }
    }

    // MARK: - Existing containers

    private struct Request: Decodable {
        var container: String?
        enum CodingKeys: String, CodingKey { case container = "Container" }
    }

    struct Container: Decodable {
        struct State: Decodable {
            var isRunning: Bool
            /// In the year 1 if the container has never run, which no `Timestamp` can hold.
            var startedAt: String?
            enum CodingKeys: String, CodingKey {
                case isRunning = "Running"
                case startedAt = "StartedAt"
            }
        }

        struct Settings: Decodable {
            struct Endpoint: Decodable {
                struct Requested: Decodable {
                    var address: String?
                    enum CodingKeys: String, CodingKey { case address = "IPv4Address" }
                }

                var requested: Requested?
                var aliases: [String]?
                /// Empty until the container has run in the network.
                var networkID: String?
                enum CodingKeys: String, CodingKey {
                    case requested = "IPAMConfig"
                    case aliases = "Aliases"
                    case networkID = "NetworkID"
                }
            }

            /// By the network's name.
            var networks: [String: Endpoint?]?
            enum CodingKeys: String, CodingKey { case networks = "Networks" }
        }

        struct Config: Decodable {
            var hostname: String?
            var labels: [String: String]?
            enum CodingKeys: String, CodingKey {
                case hostname = "Hostname"
                case labels = "Labels"
            }
        }

        struct Host: Decodable {
            var nameservers: [String]?
            var isRemovedAtEnd: Bool?
            enum CodingKeys: String, CodingKey {
                case nameservers = "Dns"
                case isRemovedAtEnd = "AutoRemove"
            }
        }

        var id: String
        var name: String
        var host: Host?
        var state: State?
        var settings: Settings?
        var config: Config?
        enum CodingKeys: String, CodingKey {
            case id = "Id"
            case name = "Name"
            case state = "State"
            case settings = "NetworkSettings"
            case config = "Config"
            case host = "HostConfig"
        }

        func isIn(_ network: String) -> Bool { settings?.networks?[network] != nil }
    }

    /// Returns the service whose task a container runs; nil for a standalone container.
    func service(of container: Container) async -> String? {
        guard let labels = container.config?.labels, let service = labels[TaskLabels.serviceName] else { return nil }
        if TaskLabels.areOwn(names: [container.name], label: { labels[$0] }) { return service }
        return await backend.taskContainers().contains(container.id) ? service : nil
    }

    /// Checks that the swarm has a leader, if a standalone container is in one of its networks.
    func requireLeader(for container: Container) async throws {
        if await backend.hasLeader() { return }
        let endpoints = (container.settings?.networks ?? [:]).sorted { $0.key < $1.key }
        for (name, endpoint) in endpoints where ContainerDraft.mayBelongToSwarm(name) {
            guard let id = try await lookup.local(name)?.swarmID else { continue }
            // Docker knows the ID only if the container has run in the network.
            return try await backend.requireLeader(toJoin: endpoint?.networkID.nonEmpty == nil ? name : id)
        }
    }

    /// Reserves the addresses that a standalone container lacks for its next start, because networks were removed and created
    /// again.
    ///
    /// Docker looks for the very network in which a container has run. The engine is left to fail in the same way.
    func rejoin(_ container: Container) async throws {
        let attached = await backend.attachedNetworks(of: container.id)
        for (network, former) in container.settings?.networks ?? [:]
        where NetworkLookup.isName(network) && ContainerDraft.mayBelongToSwarm(network) {
            // Asks only the engine, so that containers start without a manager.
            if let local = try await lookup.local(network), local.swarmID.map(attached.contains) ?? true { continue }
            let owner = try await owner(of: network)
            guard owner != .engine else { continue }
            if former?.networkID.nonEmpty != nil, try await isNewer(network, of: owner, than: container) { continue }
            func connect(at address: String?) async throws {
                let endpoint = JSONValue.object([
                    ("IPAMConfig", .object([("IPv4Address", .string(address ?? ""))])),
                    ("Aliases", .array((former?.aliases ?? []).map(JSONValue.string))),
                ])
                let request = JSONValue.object([("Container", .string(container.id)), ("EndpointConfig", endpoint)])
                _ = try await self.connect(container, to: network, of: owner, ByteBuffer(string: request.text))
            }
            // The new network may have another subnet.
            do { try await connect(at: former?.requested?.address) } catch let error as APIError where error.status == 400 {
                try await connect(at: nil)
            }
        }
    }

    /// Returns true if a network was created after a container's last start. A worker has to join a network to learn that.
    private func isNewer(_ network: String, of owner: Owner, than container: Container) async throws -> Bool {
        let draft = EndpointDraft(.null).draft(network: network, container: nil, hostname: "", nameservers: [])
        guard let start = Timestamp(container.state?.startedAt ?? ""), let attachment = try await attach(draft, owner) else {
            return false
        }
        let created = try? await backend.network(attachment.network, verbose: false).created
        await backend.release(attachment.id)
        return created.map { $0 > start } ?? false
    }

    /// - Returns: Nil if only the engine is responsible.
    func connect(to network: String, _ body: ByteBuffer) async throws -> Response? {
        guard let container = Self.container(in: body) else { return nil }
        let found = try await inspect(container)
        guard let existing = found.container else { return found.response }
        let owner = try await owner(of: network)
        guard owner != .engine else { return try await forward("connect", of: container, network: network, body) }
        return try await connect(existing, to: network, of: owner, body)
    }

    /// Lets the engine connect or disconnect a container in a network of its own.
    private func forward(_ verb: String, of container: String, network: String, _ body: ByteBuffer) async throws -> Response {
        let response = try await engine.post(lookup.prefix + "/networks/\(PercentEncoding.encode(network))/\(verb)", body: body)
        if response.status == 200 { await backend.localNetworksChanged(of: PercentEncoding.encode(container)) }
        return .json(response.body, status: response.status)
    }

    /// - Returns: Nil if the swarm has no such network.
    private func connect(_ existing: Container, to network: String, of owner: Owner, _ body: ByteBuffer) async throws -> Response?
    {
        var request = try JSONParser.parse(body.readableBytesView)
        let endpoint = EndpointDraft(request[field: "EndpointConfig"] ?? .null)
        var draft = endpoint.draft(
            network: network, container: String(existing.name.drop { $0 == "/" }),
            hostname: existing.config?.hostname ?? "", nameservers: try await externalNameservers(of: existing))
        draft.isRunning = existing.state?.isRunning == true
        return try await withAttachments { attachments in
            guard let attachment = try await attach(draft, owner) else { return nil }
            attachments[network] = attachment
            request[field: "EndpointConfig"] = try endpoint.value(for: attachment, setsMAC: true)
            if existing.isIn(attachment.network) {
                guard existing.state?.isRunning == false else {
                    throw APIError(
                        409, "\(existing.name.drop { $0 == "/" }) is already attached to network \(attachment.network)")
                }
                // The engine would keep the container's earlier settings, and still report success.
                _ = try await disconnect(from: network, body)
            }
            // The engine reads the MAC address only from version 1.54 on, so ask for its newest one.
            let response = try await engine.post(
                "/networks/\(attachment.network)/connect", body: ByteBuffer(string: request.text))
            return (.json(response.body, status: response.status), response.status == 200 ? existing.id : nil)
        }
    }

    /// - Returns: Nil if only the engine is responsible.
    func disconnect(from network: String, _ body: ByteBuffer) async throws -> Response? {
        guard let container = Self.container(in: body) else { return nil }
        let global: NetworkResource?
        do {
            global = try await lookup.find(network)
        } catch let error as APIError where error.status == 404 && !lookup.isManager {
            // Only the engine's counterpart was found. The node says why, for example that it is locked.
            global = try await backend.network(network, verbose: false)
        }
        guard let global else { return try await forward("disconnect", of: container, network: network, body) }
        let existing = try await inspect(container).container
        let response = try await engine.post(lookup.prefix + "/networks/\(global.name)/disconnect", body: body)
        if response.status == 200, let existing { await backend.release(container: existing.id, from: global.id) }
        return .json(response.body, status: response.status)
    }

    /// Returns the DNS servers that are not the swarm's own.
    private func externalNameservers(of container: Container) async throws -> [String] {
        guard let nameservers = container.host?.nameservers, let first = nameservers.first else { return [] }
        if let requested = await backend.nameservers(of: container.id, behind: first) { return requested }
        let subnets = try await backend.networks(verbose: false).filter { $0.driver == "overlay" }
            .flatMap { $0.ipam.config ?? [] }.compactMap { IPv4Block($0.subnet ?? "") }
        // All queries of such a container go to swarmd, so the engine cannot ask its loopback interface afterwards.
        return nameservers.filter { server in
            !Nameservers.isLoopback(server) && !subnets.contains { IPv4Address(server).map($0.contains) == true }
        }
    }

    private static func container(in body: ByteBuffer) -> String? {
        let name = (try? JSONBody.decode(Request.self, from: body.readableBytesView))?.container
        return name.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// - Returns: The container, or nil and the engine's error.
    func inspect(_ name: String) async throws -> (container: Container?, response: Response) {
        let response = try await engine.get(lookup.prefix + "/containers/\(PercentEncoding.encode(name))/json")
        let container =
            response.status == 200
            ? try JSONDecoder().decode(Container.self, from: Data(response.body.readableBytesView)) : nil
        return (container, .json(response.body, status: response.status))
    }
}
