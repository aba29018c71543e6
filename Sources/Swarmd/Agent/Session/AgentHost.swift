import NIOSSL
import SwarmRPC

/// The node that an agent works for.
public protocol AgentHost: Sendable {
    /// Returns the node's certificate and trusted CAs. Called before each connection, because certificates are renewed.
    func clientTLS() async throws -> NIOSSLContext
    /// Returns the known managers as `host:port`, in any order.
    func managers() async -> [String]
    /// Returns the address at which this node reaches a manager, given the one that the manager advertises.
    func endpoint(of manager: String) async -> String
    /// Returns the node's current report, followed by each change.
    func reports() async -> AsyncStream<NodeReport>
    /// Applies the role and availability that the leader has set.
    func apply(_ state: DesiredNodeState) async
    /// Reports the state of the session: nil if connected, or the reason why not.
    func sessionChanged(error: String?) async
    /// Reports why the leader refuses a session.
    func refused(_ reason: String) async
    /// Reports that the leader, at this address, has stopped sending heartbeats.
    func leaderFellSilent(at address: String) async
    /// Reports that a leader that had fallen silent sends heartbeats again, in the same session.
    func leaderIsBack() async
    /// Called when the node has been removed from the swarm.
    func removed() async
}

extension AgentHost {
    public func endpoint(of manager: String) async -> String { manager }
    public func leaderFellSilent(at address: String) async {}
    public func leaderIsBack() async {}
    public func refused(_ reason: String) async {}
}
