import Basics
import FoundationEssentials
import GRPCCore
import Logging
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// Replaces the node's certificate: before it expires, and when the node's role or the swarm's root changes.
@NodeActor
final class CertificateRenewal {
    /// The reason why the last scheduled renewal failed.
    private var lastError: String?
    private let saved: SavedNode
    private let client: ManagerClient
    private let operations: OperationLock
    private let logger: Logger
    private let runningManager: @NodeActor () -> ManagerRuntime?
    private let onChange: @NodeActor () -> Void

    init(
        of saved: SavedNode, client: ManagerClient, operations: OperationLock, logger: Logger,
        runningManager: @escaping @NodeActor () -> ManagerRuntime?, onChange: @escaping @NodeActor () -> Void
    ) {
        self.saved = saved
        self.client = client
        self.operations = operations
        self.logger = logger
        self.runningManager = runningManager
        self.onChange = onChange
    }

    /// The reason why the certificate is invalid, for `docker info`.
    var problem: String? {
        let life = saved.record.credentials.identity.peer.validity
        guard let problem = life.problem(of: "the certificate of this node", at: Date()) else { return nil }
        return lastError.map { "\(problem); it cannot be renewed yet: \($0)" } ?? problem
    }

    /// Renews the certificate in time, until cancelled.
    func run() async {
        var random = SystemRandomNumberGenerator()
        var current: (certificate: String, schedule: RenewalSchedule)?
        while !Task.isCancelled {
            let identity = saved.record.credentials.identity
            if identity.certificateChainPEM != current?.certificate {
                current = (identity.certificateChainPEM, RenewalSchedule(identity.peer.validity, using: &random))
            }
            do {
                if let wait = current?.schedule.wait(at: Date()) {
                    try await Task.sleep(for: wait)
                } else {
                    try await operations.with { try await self.renew() }
                    // If this node's clock is wrong, the new certificate may be invalid, too.
                    try await Task.sleep(for: RenewalSchedule.step)
                }
            } catch is CancellationError where Task.isCancelled {
                // A connection that ends early throws this error, too.
                return
            } catch {
                let reason = (error as? RPCError)?.message ?? "\(error)"
                // Once, and not every five seconds for as long as the node is alone.
                if lastError != reason {
                    logger.warning("cannot renew the node's certificate, retrying", metadata: ["error": "\(reason)"])
                }
                lastError = reason
                try? await Task.sleep(for: .seconds(5))
            }
        }
    }

    /// Gets a new certificate, for the role that managers have given the node.
    func renew() async throws {
        let key = NodeKey()
        let request = try WireIssueNodeCertificateRequest.with { try $0.signingRequest = key.signingRequest() }
        let response: WireIssueNodeCertificateResponse
        do {
            response = try await client.callAny { @Sendable connection in
                try await WireCertificateAuthority.Client(wrapping: connection).issueNodeCertificate(
                    request, options: .within(.seconds(10)))
            }
        } catch {
            // The certificates of all managers have expired if the whole swarm was off or suspended. One that is in contact with the
            // store then issues its own.
            guard let manager = runningManager()?.manager else { throw error }
            response = try await manager.renewCertificate(request, of: saved.record.credentials.identity.peer)
        }
        try use(NodeCredentials(response, key: key))
        logger.info("the node has a new certificate", metadata: ["role": "\(response.role)"])
    }

    /// Saves a new certificate or new roots, and uses them for new connections.
    func use(_ new: NodeCredentials) throws {
        try saved.save(new)
        lastError = nil
        try runningManager()?.identity.update(new)
        onChange()
    }
}
