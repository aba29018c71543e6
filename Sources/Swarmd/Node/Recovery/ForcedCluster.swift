import DockerAPI
import IPAddresses
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmStore

/// The swarm that `docker swarm init --force-new-cluster` makes of a manager's copy of the store, with no other manager.
///
/// This recovers a swarm that has lost its quorum for good.
struct ForcedCluster: Sendable {
    /// The node's record in the recovered swarm.
    let record: NodeRecord
    private let request: SwarmInitRequest
    private let settings: Cluster
    private let availability: Availability?
    private let time: Timestamp
    private let environment: NodeEnvironment

    /// Checks the request, without a change to the node's files.
    ///
    /// - Parameter request: options that are missing keep their value.
    init(_ request: SwarmInitRequest, from former: NodeRecord, in environment: NodeEnvironment) throws {
        if let complaint = request.spec?.validationError() { throw complaint }
        time = environment.now()
        settings = try SwarmPlan(request, now: time).cluster
        availability = try request.availability.flatMap { $0.isEmpty ? nil : try Availability(requested: $0) }
        var record = former
        // Docker chooses the address anew.
        let moved = former.membership.moved(to: .current()) ?? former.membership
        record.membership = try moved.changed(by: request, on: .current())
        let address = record.membership.advertiseAddress
        record.membership.managers = [record.nodeID: HostPort(address)?.description ?? address]
        self.record = record
        self.request = request
        self.environment = environment
    }

    /// Starts the only manager, and saves the membership. The former manager must have stopped.
    ///
    /// - Parameter parts: those for `record`.
    func start(_ parts: ManagerRuntime.Parts) async throws -> ManagerRuntime {
        try await ManagerRuntime.start(parts, .forceNewCluster, within: ManagerRuntime.soleStartLimit, in: environment) {
            objects, status in
            try await objects.makeOnlyManager(record.nodeID, member: status.memberID, at: parts.advertise, now: time)
            if let availability {
                try await objects.changeNode(record.nodeID) { node in
                    var node = node
                    node.spec.availability = availability.rawValue
                    return node
                }
            }
            try await objects.apply(request, like: settings, now: time)
            try environment.files.save(record.membership)
        }
    }
}
