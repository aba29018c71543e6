import DockerAPI
import FoundationEssentials
import SwarmAgent
import SwarmGateway
import SwarmModel
import SwarmRPC

/// Standalone containers in networks of the swarm: the leader assigns their addresses, the worker sets the networks up.
extension ClusterNode {
    public func attach(_ request: ContainerAttachmentRequest) async throws -> ContainerAttachment {
        let refused = "Could not attach to network \(request.network): "
        if case .locked = state { throw APIError(503, refused + APIError.locked.message) }
        guard case .active(let node) = state else {
            throw APIError(503, refused + (state.error.isEmpty ? "This node is not part of a swarm" : state.error))
        }
        if request.isRunning { try await node.agent.worker.checkAvailability() }
        let wire = WireAttachRequest.with {
            $0.network = request.network
            $0.address = request.address ?? ""
            $0.aliases = request.aliases
            $0.containerName = request.containerName ?? ""
            $0.nameservers = request.nameservers
        }
        let task: TaskRecord
        do {
            let answer = try await managerClient.callLeader {
                try await WireAttachments.Client(wrapping: $0).attach(wire, options: .within(.seconds(20)))
            }
            task = try JSONDecoder().decode(TaskRecord.self, from: answer.task)
        } catch let error as APIError {
            throw APIError(error.status, refused + error.message)
        }
        do {
            let attached = try await node.agent.worker.attach(task)
            return ContainerAttachment(
                id: attached.id, network: attached.networkName, address: attached.endpoint.address,
                resolver: attached.endpoint.resolver)
        } catch {
            await releaseAddresses([task.id])
            throw APIError((error as? APIError)?.status ?? 500, refused + "\(error)")
        }
    }

    public func attached(_ id: String, container: String) async {
        await state.node?.agent.worker.attached(id, container: container)
    }

    public func release(_ id: String) async {
        await state.node?.agent.worker.release(id)
        await releaseAddresses([id])
    }

    public func release(container: String, from network: String) async {
        guard let worker = state.node?.agent.worker else { return }
        await releaseAddresses(await worker.disconnected(container, from: network))
    }

    public func attachedNetworks(of container: String) async -> Set<String> {
        await state.node?.agent.worker.attachedNetworks(of: container) ?? []
    }

    public func taskContainers() async -> Set<String> { await state.node?.agent.worker.taskContainers ?? [] }

    public func nameservers(of container: String, behind server: String) async -> [String]? {
        await state.node?.agent.worker.nameservers(of: container, behind: server)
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
        try await state.node?.agent.worker.checkStart(of: container, restarts: restarts)
    }

    public func started(_ container: String) async { await state.node?.agent.worker.follow(container) }

    public func localNetworksChanged(of container: String) async {
        await state.node?.agent.worker.localNetworksChanged(of: container)
    }

    /// Releases the addresses of all standalone containers on this node, which leaves the swarm.
    func releaseAllAddresses() async {
        guard let worker = state.node?.agent.worker, await worker.hasAttachments else { return }
        await releaseAddresses([""])
    }

    /// Tells the leader at once that addresses are free. If that fails, it learns it from the next task statuses.
    private func releaseAddresses(_ ids: [String]) async {
        do {
            for id in ids {
                _ = try await managerClient.callLeader(within: .seconds(2)) {
                    try await WireAttachments.Client(wrapping: $0).detach(
                        .with { $0.taskID = id }, options: .within(.seconds(2)))
                }
            }
        } catch {
            logger.debug("cannot tell the leader that a container left a network", metadata: ["error": "\(error)"])
        }
    }
}
