import DockerAPI
import SwarmAgent
import SwarmGateway
import SwarmModel

/// The gateway's calls about standalone containers, which go to the worker and to `AddressReservations`.
extension ClusterNode {
    public func attach(_ request: ContainerAttachmentRequest) async throws -> ContainerAttachment {
        if case .locked = state { throw request.refusal(503, APIError.locked.message) }
        guard case .active(let node) = state else {
            throw request.refusal(503, state.error.isEmpty ? "This node is not part of a swarm" : state.error)
        }
        return try await reservations.reserve(request, for: node.worker)
    }

    public func attached(_ id: String, container: String) async {
        await state.node?.worker.attached(id, container: container)
    }

    public func release(_ id: String) async {
        await state.node?.worker.release(id)
        await reservations.release([id])
    }

    public func release(container: String, from network: String) async {
        guard let worker = state.node?.worker else { return }
        await reservations.release(await worker.disconnected(container, from: network))
    }

    public func attachedNetworks(of container: String) async -> Set<String> {
        await state.node?.worker.attachedNetworks(of: container) ?? []
    }

    public func taskContainers() async -> Set<String> { await state.node?.worker.taskContainers ?? [] }

    public func nameservers(of container: String, behind server: String) async -> [String]? {
        await state.node?.worker.nameservers(of: container, behind: server)
    }

    public func hasLeader() -> Bool { state.hasSession }

    public func requireLeader(toJoin network: String) async throws {
        guard !state.hasSession else { return }
        if case .locked = state { throw APIError(500, "invalid cluster node while attaching to network") }
        guard try await hasSession(within: .seconds(20)) else {
            throw APIError(500, "Could not attach to network \(network): context deadline exceeded")
        }
    }

    public func checkStart(of container: String, restarts: Bool) async throws -> String? {
        try await state.node?.worker.checkStart(of: container, restarts: restarts)
    }

    public func started(_ container: String) async { await state.node?.worker.follow(container) }

    public func localNetworksChanged(of container: String) async {
        await state.node?.worker.localNetworksChanged(of: container)
    }
}
