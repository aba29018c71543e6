import DockerAPI
import FoundationEssentials
import Logging
import SwarmAgent
import SwarmGateway
import SwarmModel
import SwarmRPC

/// The addresses of standalone containers in networks of the swarm. The leader assigns them, and the worker sets the networks up.
struct AddressReservations: Sendable {
    let client: ManagerClient
    let logger: Logger

    /// Reserves an address, and waits until the worker has the network.
    func reserve(_ request: ContainerAttachmentRequest, for worker: Worker) async throws -> ContainerAttachment {
        if request.isRunning { try await worker.checkAvailability() }
        let wire = WireAttachRequest.with {
            $0.network = request.network
            $0.address = request.address ?? ""
            $0.aliases = request.aliases
            $0.containerName = request.containerName ?? ""
            $0.nameservers = request.nameservers
        }
        let task: TaskRecord
        do {
            let answer = try await client.callLeader {
                try await WireAttachments.Client(wrapping: $0).attach(wire, options: .within(.seconds(20)))
            }
            task = try JSONDecoder().decode(TaskRecord.self, from: answer.task)
        } catch let error as APIError {
            throw request.refusal(error.status, error.message)
        }
        do {
            let attached = try await worker.attach(task)
            return ContainerAttachment(
                id: attached.id, network: attached.networkName, address: attached.endpoint.address,
                resolver: attached.endpoint.resolver)
        } catch {
            await release([task.id])
            throw request.refusal((error as? APIError)?.status ?? 500, "\(error)")
        }
    }

    /// Releases all addresses of a node that leaves the swarm.
    func releaseAll(of worker: Worker) async {
        if await worker.hasAttachments { await release([""]) }
    }

    /// Tells the leader at once that addresses are free. If that fails, it learns it from the next task statuses.
    func release(_ ids: [String]) async {
        do {
            for id in ids {
                _ = try await client.callLeader(within: .seconds(2)) {
                    try await WireAttachments.Client(wrapping: $0).detach(
                        .with { $0.taskID = id }, options: .within(.seconds(2)))
                }
            }
        } catch {
            logger.debug("cannot tell the leader that a container left a network", metadata: ["error": "\(error)"])
        }
    }
}

extension ContainerAttachmentRequest {
    /// Returns an error in Docker's words.
    func refusal(_ status: Int, _ reason: String) -> APIError {
        APIError(status, "Could not attach to network \(network): \(reason)")
    }
}
