import DockerAPI
import FoundationEssentials
import GRPCCore
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

/// Signs node certificates: the first in exchange for a join token, renewals for known nodes.
struct CertificateService: WireCertificateAuthority.SimpleServiceProtocol {
    let objects: ClusterStore
    let now: @Sendable () -> Timestamp

    static let tokenRefusal = RPCError(
        code: .invalidArgument, message: "A valid join token is necessary to join this cluster")

    func getRootCertificate(
        request: WireGetRootCertificateRequest, context: ServerContext
    ) async throws -> WireGetRootCertificateResponse {
        let cluster = try await mappingErrors { try await objects.cluster().value }
        return .with { $0.certificate = Data(cluster.root.pair.certificate.utf8) }
    }

    func issueNodeCertificate(
        request: WireIssueNodeCertificateRequest, context: ServerContext
    ) async throws -> WireIssueNodeCertificateResponse {
        try await mappingErrors {
            switch Caller(context) {
            case .unauthenticated: try await admit(request, from: context.callerAddress)
            case .node(let peer): try await renew(request, for: peer)
            case .expired(let peer):
                try await renew(request, for: peer) { try Self.checkReturn(of: $0, expired: peer.notAfter, now: Date(now())) }
            }
        }
    }

    /// Creates a node for a caller with a valid join token.
    private func admit(
        _ request: WireIssueNodeCertificateRequest, from sender: IPAddress?
    ) async throws -> WireIssueNodeCertificateResponse {
        let cluster = try await objects.cluster().value
        let role = try Self.role(of: request.token, in: cluster)
        try request.versions.requireCurrent()
        guard let availability = Availability(rawValue: request.availability.isEmpty ? "active" : request.availability) else {
            throw RPCError(code: .invalidArgument, message: "invalid Availability: \"\(request.availability)\"")
        }
        let dataPath = IPAddress(request.dataPath)
        guard request.dataPath.isEmpty || dataPath != nil else {
            throw RPCError(code: .invalidArgument, message: "the data path address of the new node is not an IP address")
        }
        let id = Self.id(for: request)
        if let known = try await objects.node(id)?.value {
            // The response may have been lost, but only before the node has reported anything.
            guard known.role == role, known.description == SwarmNode.Description() else { throw Self.tokenRefusal }
        }
        let (response, expiry) = try issue(request, id: id, role: role, cluster: cluster)
        var node = Node(
            id: id, now: now(), role: role, availability: availability, address: sender.map { "\($0)" } ?? "",
            certificateExpiry: expiry)
        node.dataPathAddress = dataPath.map { "\($0)" }
        var transaction = Transaction()
        transaction.require(absent: StoreKey.node(id))
        try transaction.put(node)
        // A conflict means that the node was admitted before.
        _ = try await objects.attempt(transaction)
        return response
    }

    /// Derives the ID of a new node from its request, so that the node is admitted only once, however often it repeats the request.
    private static func id(for request: WireIssueNodeCertificateRequest) -> String {
        var digest = StreamDigest()
        digest.update([UInt8](request.signingRequest))
        let words = [digest.text.prefix(16), digest.text.dropFirst(16).prefix(16)].map { UInt64($0, radix: 16) ?? 0 }
        return Identifier.make(words[0], words[1])
    }

    /// Returns the role that a join token grants. Secrets are compared in constant time.
    private static func role(of text: String, in cluster: Cluster) throws -> NodeRole {
        guard let token = try? JoinToken(parsing: text) else { throw tokenRefusal }
        if try token.hasSameSecret(as: JoinToken(parsing: cluster.joinTokens.manager)) { return .manager }
        if try token.hasSameSecret(as: JoinToken(parsing: cluster.joinTokens.worker)) { return .worker }
        throw tokenRefusal
    }

    /// The time for which a node can renew an expired certificate: 365 days.
    private static let returnLimit: TimeInterval = 365 * 86400

    /// Checks that a node may renew its expired certificate, because it was off until now. An old copy of the certificate must not be
    /// accepted beside the node itself.
    static func checkReturn(of node: Node, expired: Date, now: Date) throws {
        let advice = "leave the swarm and join it again"
        guard now.timeIntervalSince(expired) <= returnLimit else {
            throw RPCError(
                code: .permissionDenied, message: "the certificate of node \(node.id) expired more than a year ago: \(advice)")
        }
        guard node.state != .ready else {
            throw RPCError(
                code: .permissionDenied,
                message: "the certificate of node \(node.id) has expired, and the node is connected with another one")
        }
    }

    /// Issues a new certificate for the node's current role.
    ///
    /// - Parameter check: throws if the node may not have one.
    func renew(
        _ request: WireIssueNodeCertificateRequest, for peer: PeerIdentity, check: (Node) throws -> Void = { _ in }
    ) async throws -> WireIssueNodeCertificateResponse {
        let cluster = try await objects.cluster().value
        guard let node = try await objects.node(peer.nodeID)?.value else { throw RPCError.notInSwarm(peer.nodeID) }
        try check(node)
        let (response, expiry) = try issue(request, id: node.id, role: node.role, cluster: cluster)
        let renewed = try await objects.changeNode(node.id) { node in
            var node = node
            node.certificateExpiry = expiry
            return node
        }
        guard renewed != nil else { throw RPCError.notInSwarm(node.id) }
        return response
    }

    private func issue(
        _ request: WireIssueNodeCertificateRequest, id: String, role: NodeRole, cluster: Cluster
    ) throws -> (WireIssueNodeCertificateResponse, expiry: Timestamp) {
        let chain: String
        let life = cluster.certificateLifetime
        do {
            chain = try RootAuthority(cluster.signingRoot).issue(
                signingRequest: request.signingRequest, nodeID: id, role: role, clusterID: cluster.id, lifetime: life,
                now: Date(now()))
        } catch let error as SecurityError where error.code == .invalidSigningRequest {
            throw RPCError(code: .invalidArgument, message: error.message)
        }
        let response = WireIssueNodeCertificateResponse.with {
            $0.nodeID = id
            $0.role = role.rawValue
            $0.certificate = Data(chain.utf8)
            $0.rootCertificate = Data(cluster.trustedRoots.utf8)
        }
        return (response, now() + life)
    }
}

extension Cluster {
    /// The lifetime of new node certificates.
    var certificateLifetime: Duration { .nanoseconds(spec.withDefaults.authority?.nodeCertificateExpiry ?? 0) }
}

/// Translates API errors into gRPC errors for callers on other nodes.
func mappingErrors<Answer>(_ body: () async throws -> Answer) async throws -> Answer {
    do {
        return try await body()
    } catch let error as APIError {
        throw error.rpc
    }
}
