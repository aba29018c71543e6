import DockerAPI
import FoundationEssentials
import GRPCCore
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// A joining node's exchange with the managers: it shows the token, and gets a certificate.
@NodeActor
struct Admission {
    private let plan: JoinPlan
    private let limits: JoinLimits
    private let environment: NodeEnvironment
    private let onRetry: @NodeActor (String) -> Void
    private let key = NodeKey()

    /// - Parameter onRetry: receives the reason why no manager has admitted the node yet.
    init(_ plan: JoinPlan, limits: JoinLimits, in environment: NodeEnvironment, onRetry: @escaping @NodeActor (String) -> Void) {
        self.plan = plan
        self.limits = limits
        self.environment = environment
        self.onRetry = onRetry
    }

    /// Asks the managers until one admits or refuses the node.
    ///
    /// - Returns: the node's record, which is not saved yet.
    func request() async throws -> NodeRecord {
        let signingRequest = try key.signingRequest()
        let (roots, manager) = try await findRoots()
        var membership = plan.membership
        if membership.advertiseAddress.isEmpty {
            membership.use(try await ManagerConnection.localAddress(towards: manager, group: environment.group), of: .current())
        }
        membership.managers = ["": manager]
        let request = WireIssueNodeCertificateRequest.with {
            $0.signingRequest = signingRequest
            $0.token = plan.token.text
            $0.availability = plan.availability.rawValue
            $0.dataPath = membership.dataPathAddress
            $0.versions = .current
        }
        let managers = [manager] + plan.managers.filter { $0 != manager }
        return NodeRecord(credentials: try await credentials(request, roots: roots, fromOneOf: managers), membership: membership)
    }

    /// Returns the root certificate from the first manager that answers. The token's digest proves that it is the swarm's.
    private func findRoots() async throws -> (roots: TrustRoots, manager: String) {
        let began = ContinuousClock.now
        var pause = Duration.milliseconds(100)
        while true {
            var last = APIError(503, "no manager is known")
            var hasTimedOut = false
            for address in plan.managers {
                do {
                    return (try await roots(from: address), address)
                } catch let error as SecurityError {
                    throw APIError(500, error.description)
                } catch let error as ManagerUnreachable {
                    last = .remote(
                        .unavailable,
                        "connection error: desc = \"transport: Error while dialing: dial tcp \(address): connect: \(error.reason)\""
                    )
                    hasTimedOut = hasTimedOut || error.isTimeout
                } catch let error as RPCError {
                    last = APIError(error)
                    hasTimedOut = hasTimedOut || error.code == .deadlineExceeded
                } catch is CancellationError where !Task.isCancelled {
                    last = .remote(.unavailable, "the manager at \(address) closed the connection")
                }
            }
            try Task.checkCancellation()
            let elapsed = ContinuousClock.now - began
            // A manager that does not answer may be restarting. Once the request has returned, only the user ends the attempt.
            if !hasTimedOut, elapsed >= limits.refusal, elapsed < limits.admission { throw last }
            onRetry(last.message)
            try await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(2))
        }
    }

    private func roots(from address: String) async throws -> TrustRoots {
        let pem = try await ManagerConnection.with(
            address, tls: try ClientTLS.unverified(key), verifiesName: false, timeout: .seconds(10), group: environment.group
        ) { @Sendable client in
            try await WireCertificateAuthority.Client(wrapping: client).getRootCertificate(
                WireGetRootCertificateRequest(), options: .within(.seconds(15))
            ).certificate
        }
        try plan.token.verify(rootCertificatePEM: pem)
        let roots = try TrustRoots(pem: String(decoding: pem, as: UTF8.self))
        // TLS would only report an untrusted certificate.
        if let problem = roots.validity.problem(of: "the root certificate of the swarm", at: Date()) {
            throw APIError(500, "joining the swarm: \(problem)")
        }
        return roots
    }

    /// Calls one manager after the other until one answers, however long that takes: there may be no leader for the moment.
    ///
    /// - Throws: `APIError` if a manager refuses.
    private func credentials(
        _ request: WireIssueNodeCertificateRequest, roots: TrustRoots, fromOneOf managers: [String]
    ) async throws -> NodeCredentials {
        var pause = Duration.milliseconds(100)
        while true {
            for address in managers {
                do {
                    return try await credentials(request, roots: roots, from: address)
                } catch let error as RPCError where error.code != .unavailable && error.code != .deadlineExceeded {
                    throw APIError(error)
                } catch {
                    try Task.checkCancellation()
                    onRetry("\(error)")
                    environment.logger.info("no manager has admitted this node yet, retrying", metadata: ["error": "\(error)"])
                }
            }
            try await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(5))
        }
    }

    private func credentials(
        _ request: WireIssueNodeCertificateRequest, roots: TrustRoots, from address: String
    ) async throws -> NodeCredentials {
        let response = try await ManagerConnection.with(
            address, tls: try ClientTLS.joining(key, roots: roots), timeout: .seconds(10), group: environment.group
        ) { @Sendable client in
            try await WireCertificateAuthority.Client(wrapping: client).issueNodeCertificate(
                request, options: .within(.seconds(10)))
        }
        return try NodeCredentials(response, key: key)
    }
}
