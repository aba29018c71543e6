import DockerAPI
import FoundationEssentials
import SwarmModel

/// The state that the leader wants a node to be in.
public struct DesiredNodeState: Sendable, Equatable {
    public var role: NodeRole
    /// True if the node must renew its certificate now, because of a root rotation.
    public var renewsCertificate: Bool
    /// `host:port` of all managers' management ports, by node ID.
    public var managers: [String: String]
    /// The root certificates to trust, PEM.
    public var roots: String
    /// The store's election timeout.
    public var electionSeconds = SwarmSpec().electionSeconds
    /// True if the node is paused or drained.
    public var isUnavailable = false
    /// The IDs of the nodes that would be missing from this node's gossip. The node's own ID stands for all others.
    public var isolatedNodes: Set<String> = []

    public init(role: NodeRole, renewsCertificate: Bool, managers: [String: String], roots: String) {
        self.role = role
        self.renewsCertificate = renewsCertificate
        self.managers = managers
        self.roots = roots
    }

    /// Returns nil if the role is unknown or the root certificates are not valid text.
    public init?(_ wire: WireDesiredNodeState) {
        guard let role = NodeRole(rawValue: wire.role), let roots = String(bytes: wire.rootCertificate, encoding: .utf8) else {
            return nil
        }
        self.role = role
        renewsCertificate = wire.renew
        isUnavailable = wire.unavailable
        isolatedNodes = Set(wire.isolated)
        electionSeconds = wire.electionSeconds
        managers = Dictionary(wire.managers.map { ($0.nodeID, $0.address) }) { first, _ in first }
        self.roots = roots
    }

    public var wire: WireDesiredNodeState {
        .with { wire in
            wire.role = role.rawValue
            wire.renew = renewsCertificate
            wire.unavailable = isUnavailable
            wire.electionSeconds = electionSeconds
            wire.managers = managers.sorted { $0.key < $1.key }.map { id, address in
                .with {
                    $0.nodeID = id
                    $0.address = address
                }
            }
            wire.isolated = isolatedNodes.sorted()
            wire.rootCertificate = Data(roots.utf8)
        }
    }
}
