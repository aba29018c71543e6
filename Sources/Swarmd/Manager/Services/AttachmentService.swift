import DockerAPI
import FoundationEssentials
import GRPCCore
import IPAddresses
import SwarmModel
import SwarmRPC

/// Attaches nodes' plain containers to networks, while this manager leads.
struct AttachmentService: WireAttachments.SimpleServiceProtocol {
    let leaderTerm: CurrentLeaderTerm
    let view: ClusterView
    let now: @Sendable () -> Timestamp

    func attach(request: WireAttachRequest, context: ServerContext) async throws -> WireAttachResponse {
        let (node, term) = try caller(context)
        do {
            let attachment = try await self.request(request, from: node)
            let task = try await term.orchestration.attach(attachment)
            let bytes = try JSONEncoder().encode(task)
            return .with { $0.task = bytes }
        } catch let error as APIError {
            throw error.rpc
        }
    }

    func detach(request: WireDetachRequest, context: ServerContext) async throws -> WireDetachResponse {
        let (node, term) = try caller(context)
        try await term.orchestration.detach(request.taskID.isEmpty ? nil : request.taskID, from: node)
        return WireDetachResponse()
    }

    /// Validates a request for an attachment: the network must exist and be attachable.
    private func request(_ wire: WireAttachRequest, from node: String) async throws -> AttachmentRequest {
        let state: ClusterState
        let network: Versioned<Network>
        do {
            state = try await view.latest().state
            network = try state.network(wire.network)
        } catch let error as APIError where error.status == 404 {
            throw APIError.remote(.notFound, error.message)
        }
        guard network.value.spec.isAttachable == true else {
            throw APIError.remote(.permissionDenied, "network \(wire.network) not manually attachable")
        }
        guard wire.isWellFormed else {
            throw APIError.remote(.invalidArgument, "invalid names or DNS servers of a container")
        }
        let address = IPv4Address(wire.address)
        guard wire.address.isEmpty || address != nil else {
            throw APIError.remote(.invalidArgument, "invalid address \(wire.address): swarm networks support IPv4 only")
        }
        var generator = SystemRandomNumberGenerator()
        let task = TaskRecord(
            id: Identifier.make(using: &generator), now: now(), container: wire.containerName.isEmpty ? nil : wire.containerName,
            nodeID: node,
            network: network.value.id, aliases: wire.aliases, nameservers: wire.nameservers)
        return AttachmentRequest(task: task, address: address, revision: network.version)
    }

    private func caller(_ context: ServerContext) throws -> (String, LeaderTerm) {
        guard let term = leaderTerm.current else { throw NotLeader(leader: view.current?.leader?.address) }
        return (try context.node.nodeID, term)
    }
}

extension WireAttachRequest {
    /// True if the request contains only names and addresses, in reasonable numbers. All nodes in the network receive them.
    fileprivate var isWellFormed: Bool {
        (aliases + [containerName]).allSatisfy { $0 == $0.bounded(to: 255) } && aliases.count <= 100
            && nameservers.allSatisfy { IPAddress($0) != nil } && nameservers.count <= 100
    }
}
