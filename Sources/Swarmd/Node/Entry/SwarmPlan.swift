import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmSecurity

/// The keys and settings of a new swarm.
struct SwarmPlan {
    let cluster: Cluster
    let root: RootAuthority
    let peerAuthority: PeerAuthority
    private let nodeID: String

    init(_ request: SwarmInitRequest, now: Timestamp) throws {
        var generator = SystemRandomNumberGenerator()
        let instant = Date()
        var spec = (request.spec ?? SwarmSpec()).withDefaults
        if request.autoLockManagers == true { spec.encryption?.autoLockManagers = true }
        // Docker's API accepts them, but drops them.
        spec.taskDefaults = SwarmSpec.TaskDefaults()
        root = try RootAuthority.create(now: instant)
        peerAuthority = try PeerAuthority.create(now: instant)
        nodeID = Identifier.make(using: &generator)
        let pools = request.defaultAddressPool ?? []
        let subnetSize = request.subnetSize ?? 0
        cluster = Cluster(
            id: Identifier.make(using: &generator), now: now, spec: spec,
            root: Cluster.Root(pair: Cluster.KeyPair(certificate: root.certificatePEM, key: root.keyPEM)),
            joinTokens: Swarm.JoinTokens(
                worker: JoinToken(rootDigest: root.digest, using: &generator).text,
                manager: JoinToken(rootDigest: root.digest, using: &generator).text),
            unlockKey: spec.encryption?.autoLockManagers == true ? UnlockKey().text : nil,
            peerAuthority: Cluster.KeyPair(certificate: peerAuthority.certificatePEM, key: peerAuthority.keyPEM),
            defaultAddressPool: pools.isEmpty ? ["10.0.0.0/8"] : try pools.map { try Self.checked($0, subnetSize) },
            subnetSize: try Self.checked(subnetSize: subnetSize), dataPathPort: try Self.checked(port: request.dataPathPort ?? 0))
    }

    func identity(now: Date) throws -> NodeIdentity {
        let key = NodeKey()
        let chain = try root.issue(
            signingRequest: try key.signingRequest(), nodeID: nodeID, role: .manager, clusterID: cluster.id,
            lifetime: .nanoseconds(cluster.spec.authority?.nodeCertificateExpiry ?? 0), now: now)
        return try NodeIdentity(certificateChainPEM: chain, key: key, roots: try TrustRoots(root))
    }

    private static func checked(subnetSize: UInt32) throws -> UInt32 {
        guard subnetSize <= 29 else { throw APIError(400, "subnet size is out of range: \(subnetSize)") }
        return subnetSize == 0 ? 24 : subnetSize
    }

    private static func checked(port: UInt32) throws -> UInt32 {
        guard port == 0 || (1024...49151).contains(port) else {
            throw APIError(400, "Datapath port number is not in valid range (1024-49151) : \(port)")
        }
        return port == 0 ? 4789 : port
    }

    /// Checks that a pool in CIDR notation has room for subnets of the given size.
    private static func checked(_ pool: String, _ subnetSize: UInt32) throws -> String {
        let parts = pool.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, let length = UInt32(parts[1]), length <= 32,
            parts[0].split(separator: ".", omittingEmptySubsequences: false).compactMap({ UInt8($0) }).count == 4
        else { throw APIError(400, "invalid CIDR address: \(pool)") }
        guard length <= (subnetSize == 0 ? 24 : subnetSize) else {
            throw APIError(400, "invalid CIDR: \"\(pool)\". Subnet size is too small for pool: \(subnetSize)")
        }
        return pool
    }
}

extension Availability {
    init(requested text: String?) throws {
        guard let value = Availability(rawValue: text.flatMap { $0.isEmpty ? nil : $0 } ?? "active") else {
            throw APIError(400, "invalid Availability: \"\(text ?? "")\"")
        }
        self = value
    }
}
