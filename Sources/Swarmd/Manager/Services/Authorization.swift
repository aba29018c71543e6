import GRPCCore
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// Checks every call to this manager before its service sees it.
///
/// A certificate only proves who the caller is. It outlives the node's removal and demotion, so the store decides whether the node
/// still belongs to the swarm, and in which role.
struct Authorization: ServerInterceptor {
    let objects: ClusterStore
    let view: ClusterView
    let warnings: NodeWarnings

    private static let managerServices = [WireMembership.descriptor, WireLogs.descriptor]

    func intercept<Input: Sendable, Output: Sendable>(
        request: StreamingServerRequest<Input>, context: ServerContext,
        next: @Sendable (StreamingServerRequest<Input>, ServerContext) async throws -> StreamingServerResponse<Output>
    ) async throws -> StreamingServerResponse<Output> {
        try await check(context)
        return try await next(request, context)
    }

    /// Runs a long call, and ends it when its caller is no longer allowed to make it.
    func whileAllowed<Answer: Sendable>(
        _ context: ServerContext, _ call: @escaping @Sendable () async throws -> Answer
    ) async throws -> Answer {
        try await withThrowingTaskGroup(of: Answer.self) { group in
            group.addTask { try await call() }
            group.addTask {
                for await _ in view.states() { try await check(context) }
                throw NotLeader(leader: nil)
            }
            defer { group.cancelAll() }
            guard let answer = try await group.next() else { throw CancellationError() }
            return answer
        }
    }

    private func check(_ context: ServerContext) async throws {
        let service = context.descriptor.service
        guard case .node(let peer) = Caller(context) else {
            // New nodes get their certificate there, in exchange for a token.
            if service == WireCertificateAuthority.descriptor { return }
            throw RPCError(code: .permissionDenied, message: "only nodes of this swarm may use this service")
        }
        let needsManager = Self.managerServices.contains(service)
        func isAllowed(_ node: Node) -> Bool { !needsManager || peer.role == .manager && node.role == .manager }

        let state = view.current
        if let node = state?.nodes[peer.nodeID]?.value, isAllowed(node) { return }
        // The copy may not include a new node or role yet.
        let isRemoved = state?.removed.contains(peer.nodeID) == true
        // A node with a damaged record gets no tasks. It must learn that, because its former tasks run elsewhere.
        if !isRemoved, service == WireDispatcher.descriptor, state?.unreadable[StoreKey.node(peer.nodeID)] != nil { return }
        guard !isRemoved, let node = try await mappingErrors({ try await objects.node(peer.nodeID) })?.value else {
            warnings.warn(peer.nodeID, "a node that is not part of this swarm still has a certificate, and was refused")
            throw RPCError.notInSwarm(peer.nodeID, wasRemoved: isRemoved)
        }
        guard isAllowed(node) else {
            throw RPCError(code: .permissionDenied, message: "node \(node.id) is not a manager of this swarm")
        }
    }
}

extension ServerContext {
    /// The calling node. `Authorization` has checked it.
    var node: PeerIdentity {
        get throws {
            guard case .node(let peer) = Caller(self) else {
                throw RPCError(code: .permissionDenied, message: "only nodes of this swarm may use this service")
            }
            return peer
        }
    }
}
