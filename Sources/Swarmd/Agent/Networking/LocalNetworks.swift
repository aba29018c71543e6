import Basics
import DockerAPI
import DockerAPIClient
import Logging
import SwarmModel
import SwarmSupport

/// Creates and removes this node's instances of node-local swarm networks, such as macvlan networks.
actor LocalNetworks {
    private let engine: EngineClient
    private let logger: Logger
    /// Creations and removals run in turn, so that no task gets a network that is about to disappear.
    private let changes = OperationLock()

    init(engine: EngineClient, logger: Logger) {
        self.engine = engine
        self.logger = logger
    }

    /// Returns all endpoints of a task, in the order of its networks.
    ///
    /// - Parameter overlays: its endpoints in overlay networks.
    func endpoints(of task: TaskRecord, besides overlays: [ContainerEndpoint]) async throws -> [ContainerEndpoint] {
        var endpoints = overlays
        for (index, attachment) in task.networks.enumerated() {
            guard let spec = attachment.localSpec else { continue }
            let id = try await changes.withoutInterruption { [engine] in
                try await engine.network(for: spec, of: attachment.networkID)
            }
            let endpoint = ContainerEndpoint(networkID: attachment.networkID, network: id, address: nil, resolver: nil)
            endpoints.insert(endpoint, at: min(index, endpoints.count))
        }
        return endpoints
    }

    /// - Parameter needed: returns the swarm's IDs of the networks that this node's tasks use.
    func removeAll(except needed: @escaping @Sendable () async -> Set<String>) async {
        do {
            try await changes.withoutInterruption { [engine] in
                let (present, needed) = (try await engine.swarmNetworks(), await needed())
                for network in present where network.isLocal && !needed.contains(network.network) {
                    try await engine.removeNetwork(network.id)
                }
            }
        } catch {
            logger.debug("cannot remove node-local networks yet", metadata: ["error": "\(error)"])
        }
    }
}

extension EngineClient {
    /// Returns the ID of the engine's network for a node-local swarm network, and creates it if needed.
    fileprivate func network(for spec: NetworkSpec, of id: String) async throws -> String {
        let present = try await swarmNetworks()
        if let own = present.first(where: { $0.network == id }) { return own.id }
        for former in present where former.name == spec.name { try await removeNetwork(former.id) }
        var settings = spec.localResource(id: id, created: nil)
        // The engine refuses labels beside `ConfigFrom`, so the settings are copied.
        if !settings.configFrom.isEmpty { settings = try await configurationNetwork(settings.configFrom) }
        return try await create(
            NetworkCreateRequest(
                name: spec.name, driver: spec.driver?.name, isIPv6Enabled: settings.isIPv6Enabled, ipam: settings.ipam,
                isInternal: spec.isInternal == true || settings.isInternal, options: settings.options,
                labels: [NetworkLabel.network: id]))
    }

    private func configurationNetwork(_ name: String) async throws -> NetworkResource {
        let all = try await send(Request(.GET, "/networks")).decode([NetworkResource].self)
        guard let found = all.first(where: { $0.isConfigOnly && ($0.name == name || $0.id == name) }) else {
            throw InvalidTask(
                "configuration network \"\(name)\" does not exist on this node: run `docker network create --config-only` there")
        }
        return found
    }
}
