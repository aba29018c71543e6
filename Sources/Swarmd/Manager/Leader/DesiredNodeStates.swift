import DockerAPI
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// The roles, certificates and managers that nodes should have. The part that all nodes share is derived once.
struct DesiredNodeStates {
    private let nodes: [String: Versioned<Node>]
    private let managers: [String: String]
    private let roots: String
    /// The public key that node certificates must be signed with; nil unless the root certificate is being replaced.
    private let newIssuer: String?
    private let removed: Set<String>
    private let isolated: Set<String>
    private let cluster: Cluster

    /// - Returns: nil if the state is incomplete.
    init?(_ state: ClusterState) {
        guard let cluster = state.cluster else { return nil }
        self.cluster = cluster
        nodes = state.nodes
        removed = state.removed
        isolated = Set(state.nodes.values.lazy.map(\.value).filter { $0.isIsolated == true }.map(\.id))
        managers = Dictionary(state.managers.compactMap { node in node.manager.map { (node.id, $0.address) } }) { first, _ in
            first
        }
        roots = cluster.trustedRoots
        newIssuer = cluster.nextRoot == nil ? nil : cluster.newestIssuer ?? ""
    }

    /// Returns nil for a node that is not part of the swarm.
    subscript(id: String) -> DesiredNodeState? {
        guard let node = nodes[id]?.value else { return nil }
        // The node's report of its issuer may be outdated. An unnecessary renewal does no harm.
        let renewsCertificate = newIssuer != nil && node.description.tlsInfo?.issuerPublicKey != newIssuer
        var state = DesiredNodeState(role: node.role, renewsCertificate: renewsCertificate, managers: managers, roots: roots)
        state.electionSeconds = cluster.spec.electionSeconds
        state.isUnavailable = node.spec.availability != Availability.active.rawValue
        state.isolatedNodes = isolated
        return state
    }

    var heartbeatPeriod: Duration { cluster.spec.heartbeatPeriod }

    /// Nil if the swarm has several managers.
    var onlyManager: String? { managers.count == 1 ? managers.keys.first : nil }

    func isRemoved(_ id: String) -> Bool { removed.contains(id) }
}

extension Cluster {
    /// The public key of the newest root, as nodes report the issuer of their certificates.
    var newestIssuer: String? { try? RootAuthority(signingRoot).issuer.publicKey.base64EncodedString() }
}
