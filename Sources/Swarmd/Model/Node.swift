import DockerAPI

/// A node, as stored. Its version is the store's revision.
public struct Node: Codable, Sendable, Equatable {
    public var id: String
    public var createdAt: Timestamp
    public var updatedAt: Timestamp
    /// The desired role and availability.
    public var spec: SwarmNode.Spec
    /// The version before the last change of `spec`. Clients may update every later one, although the node reports its state meanwhile.
    /// Nil if unknown: then only the current version can be updated.
    public var specBase: UInt64?
    /// Reported by the node.
    public var description: SwarmNode.Description
    public var state: NodeState
    /// True if the node is silent, but not down yet. Its tasks stay, and get no new connections.
    public var isSilent: Bool?
    /// True if a firewall or a lost address would keep the node out of Docker's gossip. Its containers and those of other nodes do
    /// not find each other.
    public var isIsolated: Bool?
    /// The reason for `state`, if there is one.
    public var message: String
    /// The address from which the node last connected, without a port.
    public var address: String
    /// The address for overlay traffic, or nil to use `address`.
    public var dataPathAddress: String?
    /// The node's WireGuard public key, base64, or nil if it has none. It changes when the host reboots.
    public var tunnelKey: String?
    /// The current role. It lags behind `spec.role` during a promotion or demotion.
    public var role: NodeRole
    /// Nil if the node does not run an etcd member.
    public var manager: ManagerPart?
    /// The end of the node's newest certificate. The ID of a removed node must be remembered until then.
    public var certificateExpiry: Timestamp

    /// The node's part in the store's quorum.
    public struct ManagerPart: Codable, Sendable, Equatable {
        /// `host:port` of the management port.
        public var address: String
        /// ID of the etcd member.
        public var member: UInt64
        public var reachability: Reachability

        public init(address: String, member: UInt64, reachability: Reachability) {
            self.address = address
            self.member = member
            self.reachability = reachability
        }
    }

    public init(
        id: String, now: Timestamp, role: NodeRole, availability: Availability, address: String, certificateExpiry: Timestamp
    ) {
        self.id = id
        self.createdAt = now
        self.updatedAt = now
        self.spec = SwarmNode.Spec(labels: [:], role: role.rawValue, availability: availability.rawValue)
        self.description = SwarmNode.Description()
        self.state = .unknown
        self.message = ""
        self.address = address
        self.role = role
        self.manager = nil
        self.certificateExpiry = certificateExpiry
    }

    /// Keeps an earlier version of the node valid for updates if `spec` has not changed since.
    public mutating func followUp(on earlier: Node, version: UInt64) {
        if spec != earlier.spec { specBase = nil } else if specBase == nil { specBase = version - 1 }
    }

    public var desiredRole: NodeRole { NodeRole(rawValue: spec.role) ?? .worker }

    /// The node's address for overlay traffic.
    public var underlay: String { dataPathAddress ?? address }

    /// Returns the node as the API represents it.
    public func apiObject(version: UInt64, leader: String?) -> SwarmNode {
        var spec = spec
        spec.labels = spec.labels ?? [:]
        return SwarmNode(
            id: id, version: ObjectVersion(index: version), createdAt: createdAt, updatedAt: updatedAt, spec: spec,
            description: description,
            status: SwarmNode.Status(
                state: state.rawValue, message: message.isEmpty ? nil : message, address: address),
            managerStatus: manager.map { part in
                SwarmNode.ManagerStatus(
                    leader: leader == id ? true : nil, reachability: part.reachability.rawValue, address: part.address)
            })
    }
}
