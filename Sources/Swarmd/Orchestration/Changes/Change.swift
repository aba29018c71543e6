import SwarmModel

/// A change to one object in the store, decided by the orchestrator.
public enum Change: Sendable, Equatable {
    case create(TaskRecord)
    case update(TaskRecord)
    case deleteTask(String)
    /// The progress of an update, or the spec after a rollback.
    case service(Service)
    /// Deletes a removed service after its last task.
    case deleteService(String)
    /// Adds a node to a network.
    case peer(NetworkPeer)
    case removePeer(network: String, node: String)

    /// The ID of the changed object.
    public var id: String {
        switch self {
        case .create(let task), .update(let task): task.id
        case .deleteTask(let id), .deleteService(let id): id
        case .service(let service): service.id
        case .peer(let peer): "\(peer.networkID)/\(peer.nodeID)"
        case .removePeer(let network, let node): "\(network)/\(node)"
        }
    }
}
