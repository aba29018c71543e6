import IPAddresses
import SwarmModel

/// Implements overlay networks on this node: bridges and tunnels, DNS, load balancing, published ports.
///
/// `update` always passes the complete state, and the data plane removes everything else. Between sessions with the leader, it
/// continues with the last state.
public protocol DataPlane: Sendable {
    /// Maintains the networks until cancelled. They stay in place then, so that containers keep running.
    func run() async

    /// Sets the networks this node should have. Returns at once, because heartbeats to the leader wait for this call.
    func update(_ networks: NodeNetworks) async

    /// Returns the endpoints of a task's container once its overlay networks are ready, or nil if managers have not sent one of the
    /// networks yet.
    ///
    /// - Throws: an error if a network cannot be created on this node.
    func endpoints(of task: TaskRecord) async throws -> [ContainerEndpoint]?

    /// Changes where the DNS queries of a running container go.
    func redirectNames(_ redirection: NameRedirection) async throws

    /// Stops new connections to a task that is about to stop.
    func drain(_ taskID: String) async

    /// Removes all networks when the node leaves its swarm.
    func removeAll() async
}

extension DataPlane {
    public func redirectNames(_ redirection: NameRedirection) async throws {}
}

/// A data plane without networks, for tests and nodes that need none.
public struct NoDataPlane: DataPlane {
    public init() {}

    public func run() async {}
    public func update(_ networks: NodeNetworks) async {}
    public func endpoints(of task: TaskRecord) async throws -> [ContainerEndpoint]? { [] }
    public func drain(_ taskID: String) async {}
    public func removeAll() async {}
}
