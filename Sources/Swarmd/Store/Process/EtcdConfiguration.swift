import SwarmSupport

/// Settings for the local etcd process.
public struct EtcdConfiguration: Sendable {
    /// The initial cluster of a member without data. A member with data continues with its cluster in all cases except
    /// `forceNewCluster`.
    public enum Start: Sendable, Equatable {
        /// Creates a cluster with this member only.
        case newCluster
        /// Joins an existing cluster. `EtcdMembers.addLearner` must have added this member, and the list must contain all members
        /// including this one.
        case join([Peer])
        /// Keeps the data and removes all other members. Changes that only the others had are lost. A member that was shut down
        /// cleanly (`EtcdProcess.stop`) keeps everything it had read; a killed one may lose its last changes, because etcd writes
        /// its commit index late. Applies to the first start only, not to restarts after a crash.
        case forceNewCluster
    }

    /// A member's name and peer URL.
    public struct Peer: Sendable, Equatable {
        /// The ID of the member's node.
        public var name: String
        public var url: String

        public init(name: String, url: String) {
            self.name = name
            self.url = url
        }
    }

    /// Paths of the PEM files for TLS between members. etcd reads certificate and key again for every connection, so they can be
    /// replaced while it runs. The certificate serves both as client and server certificate; it must name the host in the member's
    /// peer URL.
    public struct PeerIdentity: Sendable, Equatable {
        public var certificate: String
        public var key: String
        /// The CA certificates, which must sign only certificates of members. etcd reads them only when it starts: see
        /// `EtcdProcess.reloadAuthorities`.
        public var authority: String

        public init(certificate: String, key: String, authority: String) {
            self.certificate = certificate
            self.key = key
            self.authority = authority
        }
    }

    public var executable = "/usr/bin/etcd"
    /// The ID of this node.
    public var name: String
    /// Created if missing.
    public var dataDirectory: String
    /// Created if missing, for its owner only. At most 98 bytes, because the path of the socket may have at most 107.
    public var socketDirectory: String
    /// `https://host:port`, or several with commas between them.
    public var peerListenURL: String
    /// `https://host:port`.
    public var peerAdvertiseURL: String
    public var peerIdentity: PeerIdentity
    public var start: Start
    /// Distinguishes clusters that use the same addresses: the ID of the swarm.
    public var clusterToken: String
    /// Provides the heartbeat interval and the election timeout, with a resolution of one millisecond.
    public var timeouts = Timeouts.ofThisHost
    /// True if this is expected to be the only member, which then need not wait for the election timeout.
    public var isAlone = false
    /// Maximum size of the database in bytes.
    public var quota = 1 << 30
    /// The minimum number of changes retained for watches, unless they are large: see `StoreUpkeep`.
    public var history = 10_000
    /// The number of requests after which etcd saves its state and shortens its log in memory.
    private static let snapshotInterval = 500

    /// Returns the maximum length of the log in memory of a version of etcd.
    static func logLength(in version: String) -> Int { EtcdFlags.keptRequests(in: version) + 2 * snapshotInterval }

    public init(
        name: String, dataDirectory: String, socketDirectory: String, peerListenURL: String, peerAdvertiseURL: String,
        peerIdentity: PeerIdentity, start: Start, clusterToken: String
    ) {
        self.name = name
        self.dataDirectory = dataDirectory
        self.socketDirectory = socketDirectory
        self.peerListenURL = peerListenURL
        self.peerAdvertiseURL = peerAdvertiseURL
        self.peerIdentity = peerIdentity
        self.start = start
        self.clusterToken = clusterToken
    }

    /// The path of the client socket.
    public var socket: String { Self.socket(in: socketDirectory) }

    /// Returns the path of the client socket in a socket directory.
    public static func socket(in directory: String) -> String { "\(directory)/\(socketName)" }

    /// The path of the socket at which etcd accepts swarmd's messages in the name of a member: see `FirstElection`.
    var peerSocket: String { "\(socketDirectory)/\(Self.peerSocketName)" }

    /// etcd 3.4 and 3.5 require a port in a `unix:` URL, and accept no path in the one that they advertise. They create a file with this
    /// name in their working directory.
    private static let socketName = "client:0"
    private static let peerSocketName = "peer:0"

    /// Returns the command line. All settings are flags, because etcd gets none of swarmd's environment variables.
    func arguments(_ flags: EtcdFlags, forcing: Bool, verbose: Bool) -> [String] {
        var arguments = [
            executable,
            "--name=\(name)",
            "--data-dir=\(dataDirectory)",
            "--listen-client-urls=unix://\(Self.socketName)",
            "--advertise-client-urls=unix://\(Self.socketName)",
            "--listen-peer-urls=\(peerListenURL),unix://\(Self.peerSocketName)",
            "--initial-advertise-peer-urls=\(peerAdvertiseURL)",
            "--peer-cert-file=\(peerIdentity.certificate)",
            "--peer-key-file=\(peerIdentity.key)",
            "--peer-trusted-ca-file=\(peerIdentity.authority)",
            "--peer-client-cert-auth",
            "--initial-cluster-token=\(clusterToken)",
            "--heartbeat-interval=\(Int(timeouts.heartbeat / .milliseconds(1)))",
            "--election-timeout=\(Int(timeouts.election / .milliseconds(1)))",
            // etcd wakes up for each batch, also without changes. They are safe in its log meanwhile.
            "--backend-batch-interval=\(Int(timeouts.heartbeat / .milliseconds(1)))ms",
            "--pre-vote",
            // The strict check refuses a second member within 5 s of the first. swarmd checks the quorum itself before it removes
            // a member, and new members have no vote until they have caught up.
            "--strict-reconfig-check=false",
            "--quota-backend-bytes=\(quota)",
            "--max-txn-ops=\(Transaction.sizeLimit)",
            // With room for the encoding and the encryption of values.
            "--max-request-bytes=\(Transaction.byteLimit + 1 << 20)",
            "--auto-compaction-mode=revision",
            "--auto-compaction-retention=\(history)",
            // Limits memory and disk use: fewer log entries in memory, and fewer WAL files of 64 MB each.
            "--snapshot-count=\(Self.snapshotInterval)",
            "--max-snapshots=2",
            "--max-wals=2",
            "--enable-grpc-gateway=false",
            "--logger=zap",
            "--log-outputs=stderr",
            "--log-level=\(verbose ? "info" : "warn")",
        ]
        arguments += flags.arguments
        switch start {
        case .newCluster:
            arguments += ["--initial-cluster=\(name)=\(peerAdvertiseURL)", "--initial-cluster-state=new"]
        case .join(let peers):
            let list = peers.map { "\($0.name)=\($0.url)" }.joined(separator: ",")
            arguments += ["--initial-cluster=\(list)", "--initial-cluster-state=existing"]
        case .forceNewCluster:
            arguments += ["--initial-cluster=\(name)=\(peerAdvertiseURL)"]
            if forcing { arguments.append("--force-new-cluster") }
        }
        return arguments
    }

    /// Lowers the garbage collector's target from 100 % to 25 %: etcd allocates much but retains little. A memory limit
    /// (`GOMEMLIMIT`) would save more, but costs half the processor once the live data exceeds it. Emulated processors are scarcer than
    /// memory.
    static let environment = ["PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "GOGC": HostProcessor.isEmulated ? "100" : "25"]
}
