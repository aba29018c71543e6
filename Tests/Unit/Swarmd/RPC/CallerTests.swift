import Foundation
import NIOSSL
import SwarmSecurity
import Testing
import X509

@testable import SwarmRPC

/// The judgement of clients by their certificates.
@Suite struct CallerTests {
    private let now = Date()
    private let day: TimeInterval = 86_400

    private struct Unexpected: Error { var caller: Caller }

    private func credentials(of root: RootAuthority, issued: Date) throws -> NodeCredentials {
        let key = NodeKey()
        let chain = try root.issue(
            signingRequest: try key.signingRequest(), nodeID: "n1", role: .worker, clusterID: "swarm", now: issued)
        let roots = try TrustRoots(root)
        return NodeCredentials(identity: try NodeIdentity(certificateChainPEM: chain, key: key, roots: roots), roots: roots)
    }

    @Test func `an expired certificate is known as such`() async throws {
        let root = try RootAuthority.create(now: now - 200 * day)
        let server = try ServerIdentity(try credentials(of: root, issued: now))
        func caller(_ root: RootAuthority, issued: Date) async throws -> Caller? {
            let chain = try NIOSSLCertificate.fromPEMBytes(
                Array(credentials(of: root, issued: issued).identity.certificateChainPEM.utf8))
            guard case .certificateVerified(let metadata) = await server.verify(chain) else { return nil }
            return Caller(
                try metadata.validatedCertificateChain.map { try Certificate(derEncoded: $0.leaf.toDERBytes()) }, now: now)
        }
        let present = try #require(try await caller(root, issued: now - day))
        guard case .node = present else { throw Unexpected(caller: present) }
        let expired = try #require(try await caller(root, issued: now - 100 * day))
        guard case .expired(let peer) = expired else { throw Unexpected(caller: expired) }
        #expect(peer.nodeID == "n1")
        // Another swarm's certificate, and one from the future.
        let other = try RootAuthority.create(now: now - 200 * day)
        #expect(try await caller(other, issued: now - 100 * day) == nil)
        #expect(try await caller(root, issued: now + 2 * day) == nil)
    }
}
