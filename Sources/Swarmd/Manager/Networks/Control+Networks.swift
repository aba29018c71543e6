import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmStore

extension Control {
    /// Lists all networks.
    ///
    /// - Parameter verbose: include each network's services.
    public func networks(verbose: Bool = false) async throws -> [NetworkResource] {
        let (state, tasks) = try await view.latest()
        let networks = state.networks.values.map(\.value).sorted { $0.name < $1.name }
        return verbose ? networks.map { detailed($0, in: state, tasks) } : networks.map(\.apiObject)
    }

    /// - Parameters:
    ///   - name: an ID, a name or an ID prefix, tried in this order.
    ///   - verbose: include the network's services.
    /// - Returns: the network with its nodes.
    public func network(_ name: String, verbose: Bool) async throws -> NetworkResource {
        let (state, tasks) = try await view.latest()
        let network = try state.network(name).value
        var resource = verbose ? detailed(network, in: state, tasks) : network.apiObject
        let peers = state.peers(of: network.id).map { peer in
            NetworkResource.Peer(name: peer.nodeID, address: state.nodes[peer.nodeID]?.value.address ?? "")
        }
        resource.peers = peers.isEmpty ? nil : peers
        return resource
    }

    /// - Returns: the network's ID.
    public func createNetwork(_ request: NetworkCreateRequest) async throws -> String {
        let spec = try request.spec()
        try await requireSpace()
        var generator = SystemRandomNumberGenerator()
        let id = Identifier.make(using: &generator)
        let name = StoreKey.name(spec.name ?? "", in: "networks")
        let taken = APIError(409, "network with name \(spec.name ?? "") already exists")
        try await retrying {
            let state = try await latestState()
            let networks = state.networks.inOrder.map(\.value)
            guard !networks.contains(where: { $0.name.lowercased() == spec.name?.lowercased() }) else { throw taken }
            guard let cluster = state.cluster else { throw APIError.noCluster }
            let transaction = try Transaction.creating(
                spec, id: id, now: now(), allocations: state.allocations[StoreKey.networkAllocations], cluster: cluster,
                networks: networks, nodes: state.nodes.inOrder.map(\.value), host: hostNetworks())
            let conflict = try await objects.attempt(transaction)
            if conflict?.condition.key == name { throw taken }
            return conflict == nil
        }
        return id
    }

    public func removeNetwork(_ name: String) async throws {
        // A container that was just stopped or removed may still count until its node reports it.
        for attempt in 1... {
            do {
                return try await removeUnused(name)
            } catch let inUse as NetworkInUse {
                guard inUse.isByContainer, attempt < Self.removalAttempts else { throw inUse.error }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }

    private static let removalAttempts = 5

    /// The reason for not removing a network.
    private struct NetworkInUse: Error {
        var error: APIError
        /// True if only plain containers use it.
        var isByContainer = false

        init(_ network: Network, by user: String, isByContainer: Bool = false) {
            error = .remote(.failedPrecondition, "network \(network.id) is in use by \(user)")
            self.isByContainer = isByContainer
        }
    }

    private func removeUnused(_ name: String) async throws {
        try await retrying {
            let (state, tasks) = try await view.latest()
            let current = try state.network(name)
            let network = current.value
            try checkUnused(network, in: state, tasks)
            var transaction = Transaction()
            transaction.require(StoreKey.network(network.id), modRevision: current.version)
            // Services that start to use the network meanwhile change this key.
            transaction.require(StoreKey.networkReferences, as: state.allocations[StoreKey.networkReferences])
            transaction.delete(StoreKey.network(network.id))
            transaction.delete(StoreKey.name(network.name, in: "networks"))
            return try await objects.attempt(transaction) == nil
        }
    }

    /// Removes unused networks, except the ingress network.
    ///
    /// - Parameter filter: selects the networks to consider.
    /// - Returns: the names of the removed networks.
    public func pruneNetworks(where filter: (NetworkResource) -> Bool) async throws -> [String] {
        var removed: [String] = []
        let networks = try await latestState().networks.inOrder.map(\.value)
        for network in networks where !network.isIngress && filter(network.apiObject) {
            do {
                try await removeUnused(network.id)
                removed.append(network.name)
            } catch is NetworkInUse {
                continue
            } catch let error as APIError where error.status == 400 || error.status == 404 {
                // In use, or already removed.
                continue
            }
        }
        return removed
    }

    private func checkUnused(_ network: Network, in state: ClusterState, _ tasks: [String: Versioned<TaskRecord>]) throws {
        let services = state.livingServices.map(\.value)
        if network.isIngress {
            if let user = services.first(where: { $0.spec.endpoint?.hasIngressPorts ?? false }) {
                throw APIError.remote(
                    .failedPrecondition, "ingress network cannot be removed because service \(user.id) depends on it")
            }
        } else if let user = services.first(where: { $0.spec.taskTemplate.networkIDs.contains(network.id) }) {
            throw NetworkInUse(network, by: "service \(user.id)")
        }
        let living = Set(services.map(\.id))
        // Tasks of a removed service are shutting down.
        let users = tasks.values.lazy.map(\.value).filter { task in
            task.networks.contains { $0.networkID == network.id } && task.desiredState <= .running
                && task.status.state <= .running
                && (task.isAttachment ? !task.isStoppedContainer : living.contains(task.serviceID))
        }
        if let user = users.min(by: { $0.id < $1.id }) {
            throw NetworkInUse(network, by: "task \(user.id)", isByContainer: user.isAttachment)
        }
    }
}

extension ClusterState {
    /// Returns the spec with network names replaced by IDs.
    ///
    /// - Throws: status 404 if a network does not exist.
    func resolvingNetworks(of spec: ServiceSpec) throws -> ServiceSpec {
        var spec = spec
        // Beside the task's networks, the deprecated field has no effect, and may name any.
        let isIgnored = spec.taskTemplate.networks.nonEmpty != nil
        spec.networks = try spec.networks.map { isIgnored ? (try? resolved($0)) ?? $0 : try resolved($0) }
        spec.taskTemplate.networks = try spec.taskTemplate.networks.map(resolved)
        return spec
    }

    private func resolved(_ attachments: [NetworkAttachmentConfig]) throws -> [NetworkAttachmentConfig] {
        var resolved: [NetworkAttachmentConfig] = []
        for attachment in attachments {
            var attachment = attachment
            let target = attachment.target ?? ""
            if !TaskSpec.predefinedNetworks.contains(target) {
                let network = try network(target).value
                guard !network.isIngress else {
                    throw ServiceValidation.refusal(
                        "Service cannot be explicitly attached to the ingress network \"\(network.name)\"")
                }
                attachment.target = network.id
            }
            if let index = resolved.firstIndex(where: { $0.target == attachment.target }) {
                resolved[index].merge(attachment)
            } else {
                resolved.append(attachment)
            }
        }
        return resolved
    }
}

extension NetworkAttachmentConfig {
    /// Adds the aliases and options that another entry for the same network has.
    fileprivate mutating func merge(_ other: NetworkAttachmentConfig) {
        for alias in other.aliases ?? [] where aliases?.contains(alias) != true { aliases = (aliases ?? []) + [alias] }
        if let options = other.driverOptions { driverOptions = options.merging(driverOptions ?? [:]) { _, own in own } }
    }
}

extension Network: Named {}
