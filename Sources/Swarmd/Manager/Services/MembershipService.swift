import DockerAPI
import FoundationEssentials
import GRPCCore
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

/// Adds managers to the store's members.
struct MembershipService: WireMembership.SimpleServiceProtocol {
    let objects: ClusterStore
    let members: any StoreMembers
    let view: ClusterView
    let now: @Sendable () -> Timestamp
    /// The addresses at which other members can reach this manager's.
    var storePeers: [HostPort] = []
    var isBlocked: @Sendable (HostPort) async -> Bool = { _ in false }

    func join(request: WireJoinRequest, context: ServerContext) async throws -> WireJoinResponse {
        try await mappingErrors {
            let node = try await manager(context)
            guard node.desiredRole == .manager else {
                throw RPCError(code: .permissionDenied, message: "node \(node.id) is being demoted to worker")
            }
            try request.versions.requireCurrent()
            guard let address = HostPort(request.address) else {
                throw RPCError(code: .invalidArgument, message: "invalid address of the manager")
            }
            // A member of the store, which only asks for the present keys.
            if request.peerAddress.isEmpty {
                guard node.manager != nil else { throw RPCError.notInStore(node.id) }
                return try await keys(for: node, at: address.host)
            }
            // The others may not trust the newest certificates yet.
            guard try await !view.latest().state.isReplacingStoreKeys else { throw Self.replacement }
            guard let peer = HostPort(request.peerAddress) else {
                throw RPCError(code: .invalidArgument, message: "invalid peer address of the new manager")
            }
            guard await !isBlocked(peer) else {
                throw RPCError(
                    code: .aborted,
                    message:
                        "the managers cannot reach this node at \(peer). Open TCP port \(peer.port) in its firewall, and join again"
                )
            }
            // The first manager cannot know which of its ports is open. The second one has tried them.
            if let own = storePeers.first(where: { $0.port == peer.port }) {
                let voters = try await members.voters()
                if voters.count == 1, let only = voters.first { try await members.move(only) { _ in "https://\(own)" } }
            }
            // If a later step fails, the next attempt finds this member by its URL.
            let (id, all) = try await members.add(peerURL: "https://\(peer)", node: node.id)
            let part = Node.ManagerPart(address: address.description, member: id, reachability: .unknown)
            try await objects.changeNode(node.id) { node in
                // A repeated attempt is no change: see `ClusterState.isManagerJoining`.
                guard node.manager != part else { return nil }
                var node = node
                node.manager = part
                node.touch(now())
                return node
            }
            let names = try await names(of: all, joining: (id, node.id))
            var response = try await keys(for: node, at: peer.host)
            response.members = names.map { name, url in
                .with {
                    $0.nodeID = name
                    $0.peerURL = url
                }
            }
            return response
        }
    }

    private static let replacement = RPCError(code: .unavailable, message: "the keys of the store are being replaced")

    /// Returns the store's keys with a new certificate for a manager, after recording that it knows them.
    func keys(for node: Node, at host: String) async throws -> WireJoinResponse {
        let cluster = try await objects.cluster().value
        guard let entry = try await objects.entry(StoreKey.keys),
            case let keys:StoreKeys = try ClusterStore.decode(entry), let dataKeys = keys.dataKeys
        else { throw RPCError(code: .unavailable, message: "the leader has not prepared the keys of the store yet") }
        let credentials = try PeerAuthority(certificatePEM: keys.issuer.certificate, keyPEM: keys.issuer.key)
            .issue(nodeID: node.id, addresses: [host], now: Date(now()))
        var transaction = Transaction()
        // Writing the keys again makes a simultaneous step of their replacement fail, which does not consider this manager.
        transaction.require(StoreKey.keys, modRevision: entry.modRevision)
        transaction.put(StoreKey.keys, entry.value)
        transaction.put(StoreKey.keyStep(node.id), Data("0".utf8))
        guard try await objects.attempt(transaction) == nil else {
            throw Self.replacement
        }
        return .with {
            $0.clusterID = cluster.id
            $0.electionSeconds = cluster.spec.electionSeconds
            $0.dataKey = dataKeys.bytes
            $0.peerAuthority = Data(keys.trustedAuthorities.utf8)
            $0.peerCertificate = Data(credentials.certificatePEM.utf8)
            $0.peerKey = Data(credentials.keyPEM.utf8)
            $0.unlockKey = Data((cluster.unlockKey ?? "").utf8)
        }
    }

    func confirm(request: WireConfirmRequest, context: ServerContext) async throws -> WireConfirmResponse {
        try await mappingErrors {
            let node = try await manager(context)
            guard let part = node.manager, try await members.confirm(part.member) else {
                throw RPCError(code: .failedPrecondition, message: "the new manager has not caught up yet")
            }
            try await objects.changeNode(node.id) { node in
                var node = node
                node.manager?.reachability = .reachable
                node.touch(now())
                return node
            }
            return WireConfirmResponse()
        }
    }

    /// Returns the calling node. `Authorization` has checked it against this manager's copy of the store, which may be older.
    private func manager(_ context: ServerContext) async throws -> Node {
        let id = try context.node.nodeID
        guard let node = try await objects.node(id)?.value, node.role == .manager else {
            throw RPCError(code: .permissionDenied, message: "node \(id) is not a manager of this swarm")
        }
        return node
    }

    /// Returns the members with their names, which are the IDs of their nodes.
    private func names(
        of members: [UInt64: String], joining: (member: UInt64, node: String)
    ) async throws -> [(name: String, url: String)] {
        var names = [joining.member: joining.node]
        for node in try await objects.nodes() {
            if let part = node.value.manager { names[part.member] = node.value.id }
        }
        return members.sorted { $0.key < $1.key }.compactMap { id, url in names[id].map { ($0, url) } }
    }
}
