import DockerAPI
import SwarmModel
import SwarmStore

extension Control {
    public func nodes() async throws -> [SwarmNode] {
        let current = try await latestState()
        return current.nodes.inOrder.map { $0.value.apiObject(version: $0.version, leader: current.leader?.nodeID) }
    }

    /// - Parameter name: an ID, a host name or an ID prefix, tried in this order.
    public func node(_ name: String) async throws -> SwarmNode {
        let current = try await latestState()
        let node = try Self.find(name, in: current.nodes.inOrder)
        return node.value.apiObject(version: node.version, leader: current.leader?.nodeID)
    }

    /// Updates a node's role, availability, labels and name.
    public func updateNode(_ name: String, version: UInt64, spec: SwarmNode.Spec) async throws {
        for attempt in 1... {
            do {
                return try await tryUpdateNode(name, version: version, spec: spec)
            } catch let error as APIError where error == .outOfSequence && attempt < 5 {
                // The node may have reported its state in the meantime. The next attempt fails if its spec has changed, too.
            }
        }
    }

    private func tryUpdateNode(_ name: String, version: UInt64, spec: SwarmNode.Spec) async throws {
        let all = try await latestState().nodes.inOrder
        let current = try Self.find(name, in: all)
        guard let role = NodeRole(rawValue: spec.role) else {
            throw APIError(400, "invalid Role: \"\(spec.role)\"")
        }
        guard Availability(rawValue: spec.availability) != nil else {
            throw APIError(400, "invalid Availability: \"\(spec.availability)\"")
        }
        let isCurrent = current.value.specBase.map { $0 < version && version <= current.version } ?? (version == current.version)
        guard isCurrent else { throw APIError.outOfSequence }
        if role == .worker, current.value.desiredRole == .manager {
            try Self.checkDemotion(of: current.value, among: all.map(\.value))
        }

        var node = current.value
        node.spec = spec
        node.spec.labels = spec.labels ?? [:]
        node.specBase = current.version
        node.touch(now())
        var transaction = Transaction()
        transaction.require(StoreKey.node(node.id), modRevision: current.version)
        try transaction.put(node)
        try transaction.checkSize()
        try await objects.commit(transaction)
    }

    static func checkDemotion(of node: Node, among all: [Node]) throws {
        let managers = all.filter { $0.desiredRole == .manager }
        guard managers.count > 1 else {
            throw APIError.remote(.failedPrecondition, "attempting to demote the last manager of the swarm")
        }
        guard Quorum(managers).survivesRemoval(of: node) else { throw APIError.lossOfQuorum }
    }

    /// Removes a node that is down. Its certificate is refused from then on.
    public func removeNode(_ name: String, force: Bool) async throws {
        let state = try await latestState()
        guard state.unreadable[StoreKey.node(name)] == nil else {
            return try await removeUnreadableNode(name, force: force, state)
        }
        let current = try Self.find(name, in: state.nodes.inOrder)
        let node = current.value
        guard node.manager == nil, node.desiredRole == .worker else {
            throw APIError.remote(
                .failedPrecondition,
                "node \(node.id) is a cluster manager and is a member of the raft cluster. "
                    + "It must be demoted to worker before removal")
        }
        guard force || node.state != .ready else {
            throw APIError.remote(.failedPrecondition, "node \(node.id) is not down and can't be removed")
        }
        try await remove(current)
    }

    /// Removes a manager that has given up joining before it could describe itself. It would stay as a node without a name.
    func removeUnlessJoined(_ id: String) async throws {
        guard let node = try await objects.node(id)?.value, node.role == .manager, node.description == SwarmNode.Description()
        else { return }
        if let member = node.manager?.member { try await members.remove(member) }
        try await retrying {
            do {
                if let current = try await objects.node(id) { try await remove(current) }
                return true
            } catch let error as APIError where error == .outOfSequence {
                return false
            }
        }
    }

    private func remove(_ node: Versioned<Node>) async throws {
        var transaction = Transaction()
        transaction.require(StoreKey.node(node.value.id), modRevision: node.version)
        transaction.delete(StoreKey.node(node.value.id))
        try transaction.put(RemovedNode(id: node.value.id, certificateExpiry: node.value.certificateExpiry))
        try await objects.commit(transaction)
    }

    /// Removes a node whose record is damaged. If it was a manager, the leader then removes its store member.
    private func removeUnreadableNode(_ id: String, force: Bool, _ state: ClusterState) async throws {
        guard force else {
            throw APIError.remote(
                .failedPrecondition, "the record of node \(id) cannot be read, so the node may be up. Use --force to remove it")
        }
        let key = StoreKey.node(id)
        guard let entry = try await objects.entry(key), let cluster = state.cluster else {
            throw APIError(404, "node \(id) not found")
        }
        var transaction = Transaction()
        transaction.require(key, modRevision: entry.modRevision)
        transaction.delete(key)
        try transaction.put(RemovedNode(id: id, certificateExpiry: now() + cluster.certificateLifetime))
        try await objects.commit(transaction)
    }

    static func find(_ name: String, in all: [Versioned<Node>]) throws -> Versioned<Node> {
        if let exact = all.first(where: { $0.value.id == name }) { return exact }
        let named = all.filter { $0.value.description.hostname == name || $0.value.spec.name == name }
        let found = named.isEmpty && !name.isEmpty ? all.filter { $0.value.id.hasPrefix(name) } : named
        guard let first = found.first else { throw APIError(404, "node \(name) not found") }
        guard found.count == 1 else { throw APIError(400, "node \(name) is ambiguous (\(found.count) matches found)") }
        return first
    }
}

extension APIError {
    static let lossOfQuorum = APIError.remote(
        .failedPrecondition, "can't remove member from the raft: this would result in a loss of quorum")
}
