import DockerAPI

/// The swarm's settings and secrets, as stored. The store encrypts all values, so the secrets never reach a disk in clear.
public struct Cluster: Codable, Sendable, Equatable {
    public var id: String
    public var createdAt: Timestamp
    public var updatedAt: Timestamp
    /// With all defaults filled in, and without CA keys.
    public var spec: SwarmSpec
    public var root: Root
    /// During a root rotation: the authority that replaces `root`.
    public var nextRoot: Root?
    public var joinTokens: Swarm.JoinTokens
    /// `SWMKEY-1-…`, or nil if autolock is off.
    public var unlockKey: String?
    /// The first CA for connections between etcd members. The store's `keys` have the present one.
    public var peerAuthority: KeyPair
    public var defaultAddressPool: [String]
    public var subnetSize: UInt32
    public var dataPathPort: UInt32

    /// A PEM certificate and its key.
    public struct KeyPair: Codable, Sendable, Equatable {
        public var certificate: String
        public var key: String

        public init(certificate: String, key: String) {
            self.certificate = certificate
            self.key = key
        }
    }

    /// A root certificate authority.
    public struct Root: Codable, Sendable, Equatable {
        public var pair: KeyPair
        /// During a root rotation: this root's certificate signed by the previous root's key, PEM, so that nodes which trust only
        /// the previous root accept certificates of this one.
        public var crossSigned: String?

        public init(pair: KeyPair, crossSigned: String? = nil) {
            self.pair = pair
            self.crossSigned = crossSigned
        }
    }

    public init(
        id: String, now: Timestamp, spec: SwarmSpec, root: Root, joinTokens: Swarm.JoinTokens, unlockKey: String?,
        peerAuthority: KeyPair, defaultAddressPool: [String], subnetSize: UInt32, dataPathPort: UInt32
    ) {
        self.id = id
        self.createdAt = now
        self.updatedAt = now
        self.spec = spec
        self.root = root
        self.joinTokens = joinTokens
        self.unlockKey = unlockKey
        self.peerAuthority = peerAuthority
        self.defaultAddressPool = defaultAddressPool
        self.subnetSize = subnetSize
        self.dataPathPort = dataPathPort
    }

    /// The authority for new certificates: the next root as soon as a rotation has begun.
    public var signingRoot: Root { nextRoot ?? root }

    /// The certificates that nodes trust, PEM: two during a root rotation.
    public var trustedRoots: String { root.pair.certificate + (nextRoot?.pair.certificate ?? "") }
}

/// The timers of a swarm.
extension SwarmSpec {
    /// The interval between the heartbeats of a node.
    public var heartbeatPeriod: Duration { .nanoseconds(withDefaults.dispatcher?.heartbeatPeriod ?? 0) }

    /// The election timeout. Docker's ticks are seconds.
    public var electionSeconds: UInt32 { UInt32(clamping: withDefaults.raft?.electionTick ?? 0) }
}

/// A removed node. Managers refuse its certificate until that expires.
public struct RemovedNode: Codable, Sendable, Equatable {
    public var id: String
    public var certificateExpiry: Timestamp

    public init(id: String, certificateExpiry: Timestamp) {
        self.id = id
        self.certificateExpiry = certificateExpiry
    }
}
