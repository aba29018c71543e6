import DockerAPI
import IPAddresses
import SwarmModel
import SwarmSecurity
import SwarmStore

/// The control API: the part of the Docker Engine API that manages the swarm. Every manager can serve it, because it depends on
/// nothing but the store.
public struct Control: Sendable {
    let objects: ClusterStore
    let members: any StoreMembers
    let view: ClusterView
    let now: @Sendable () -> Timestamp
    let hostNetworks: @Sendable () -> [IPv4Block]

    /// - Parameters:
    ///   - members: the store's members.
    ///   - view: the manager's copy of the store. Until it is complete, requests read the store itself.
    ///   - hostNetworks: returns the networks that this manager's host needs. New subnets avoid them.
    public init(
        _ objects: ClusterStore, members: any StoreMembers, view: ClusterView,
        hostNetworks: @escaping @Sendable () -> [IPv4Block] = { [] }, now: @escaping @Sendable () -> Timestamp
    ) {
        self.objects = objects
        self.members = members
        self.view = view
        self.now = now
        self.hostNetworks = hostNetworks
    }

    /// Returns the newest state of the swarm, without its tasks.
    func latestState() async throws -> ClusterState { try await view.latest().state }

    /// Refuses new objects once the store needs its remaining space to manage the existing ones.
    func requireSpace() async throws {
        guard await members.hasSpace() else { throw APIError(StoreError.noSpace) }
    }
}

extension Transaction {
    /// Refuses objects so large that the leader could not add its own data to them later.
    func checkSize() throws {
        guard byteCount <= WriteBatch.byteLimit else {
            throw ServiceValidation.refusal(
                "the object would take \(byteCount) bytes in the swarm's store; the maximum is \(WriteBatch.byteLimit)")
        }
    }
}
