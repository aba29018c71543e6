import DockerAPI
import FoundationEssentials
import GRPCCore
import IPAddresses
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmSupport

/// Time limits of `docker swarm join`. After a timeout, the attempt continues in the background until the node leaves.
struct JoinLimits: Sendable {
    /// The time for which refused connections are repeated.
    var refusal: Duration = .seconds(10)
    /// The time for a manager to admit the node, as in Swarm mode.
    var admission: Duration = .seconds(20)
    /// The additional time for an admitted node to become ready. On a busy host, a new manager needs more than a few seconds.
    var completion: Duration = .seconds(120)
}

extension ClusterNode {
    func joinSwarm(_ request: SwarmJoinRequest) async throws {
        try requireInactive()
        try requireCompatibleEngine()
        let remotes = (request.remoteAddresses ?? []).filter { !$0.isEmpty }
        guard !remotes.isEmpty else { throw APIError(400, "at least 1 RemoteAddr is required to join") }
        let addresses = HostAddresses.current()
        let listen = try addresses.listen(request.listenAddress ?? "")
        let managers = try remotes.map { try HostAddresses.remote($0).description }
        let chosen = request.advertiseAddress ?? ""
        // Nil for the one from which the node reaches the managers, as in Swarm mode.
        let advertise = chosen.isEmpty && listen.isAnyAddress ? nil : try addresses.advertise(chosen, listen: listen)
        let dataPath = try addresses.dataPath(
            request.dataPathAddress ?? "", advertise: advertise ?? HostPort(host: "", port: listen.port))
        let token: JoinToken
        guard request.joinToken?.isEmpty == false else {
            throw APIError.remote(.invalidArgument, "A valid join token is necessary to join this cluster")
        }
        do { token = try JoinToken(parsing: request.joinToken ?? "") } catch { throw APIError(500, "invalid join token") }
        let availability = try Availability(requested: request.availability)
        let membership = Membership(
            listenAddress: listen.description, advertiseAddress: advertise?.description ?? "", dataPathAddress: dataPath,
            managers: [:], hasStore: false, interface: advertise.flatMap { addresses.interface(of: $0.host) },
            hasFixedAddress: advertise != nil)

        try files.eraseAll()
        let task = Task(executorPreference: Task.executor) {
            do {
                try await self.join(with: token, availability: availability, managers: managers, membership: membership)
            } catch {
                await self.abandonJoin()
                throw error
            }
        }
        state = .joining(JoinAttempt(task: task))
        try await wait(for: task)
    }

    /// Waits for an attempt to join, for as long as a request may take.
    private func wait(for task: Task<Void, any Error>) async throws {
        // A task group would wait for the attempt, too, as nothing but its end ends a wait for its value.
        let (ends, end) = AsyncStream<Result<Void, any Error>>.makeStream()
        Task { end.yield(await task.result) }
        let timer = Task { [joinLimits] in
            try await Task.sleep(for: joinLimits.admission)
            if isAdmitted { try await Task.sleep(for: joinLimits.completion) }
            end.finish()
        }
        defer { timer.cancel() }
        for await result in ends { return try result.get() }
        throw APIError(
            503,
            "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. "
                + "Use the \"docker info\" command to see the current swarm status of your node.")
    }

    /// True if a manager has issued the node's certificate.
    private var isAdmitted: Bool {
        switch state {
        case .joining(let attempt): attempt.record != nil
        case .active: true
        default: false
        }
    }

    func cancelJoin() { if case .joining(let attempt) = state { attempt.task.cancel() } }

    private func updateJoin(_ change: (inout JoinAttempt) -> Void) {
        guard case .joining(var attempt) = state else { return }
        change(&attempt)
        state = .joining(attempt)
    }

    private func abandonJoin() {
        guard case .joining = state else { return }
        try? files.eraseAll()
        state = .inactive
    }

    private func join(
        with token: JoinToken, availability: Availability, managers: [String], membership: Membership
    ) async throws {
        // The engine is slow to answer, so it is asked while managers are.
        let description = Task { await newDescription() }
        let key = NodeKey()
        let signingRequest = try key.signingRequest()
        let (roots, manager) = try await roots(key, token, from: managers)
        var membership = membership
        if membership.advertiseAddress.isEmpty {
            membership.use(try await ManagerConnection.localAddress(towards: manager, group: group), of: .current())
        }
        let dataPath = membership.dataPathAddress
        let credentials = try await callUntilAnswered([manager] + managers.filter { $0 != manager }) { address in
            try await self.certificate(
                key, signingRequest, token, availability, dataPath: dataPath, roots: roots, from: address)
        }
        var record = NodeRecord(credentials: credentials, membership: membership)
        record.membership.managers = ["": manager]
        try files.credentialFolder.save(credentials)
        updateJoin { [record] in $0.record = record }

        var runtime: ManagerRuntime?
        if record.role == .manager {
            let joined: ManagerRuntime.Joined
            do {
                joined = try await ManagerRuntime.join(record, through: managerClient, in: environment)
            } catch {
                try? await makeAgent().leave()
                throw error
            }
            record.membership.hasStore = true
            record.unlockKey = joined.unlockKey
            runtime = joined.runtime
        }
        do {
            try files.save(record.membership)
        } catch {
            await runtime?.stop()
            throw error
        }
        _ = await description.value
        activate(record)
        if let runtime {
            await adopt(runtime)
            await runtime.waitUntilInformed()
        }
        // The join is complete when the leader knows the node.
        while case .active(let node) = state, !node.isConnected, !Task.isCancelled {
            try await Task.sleep(for: Timeouts.ofThisHost.poll)
        }
    }

    /// Returns the root certificate from the first manager that answers. The token's digest proves that it is the swarm's.
    private func roots(
        _ key: NodeKey, _ token: JoinToken, from managers: [String]
    ) async throws -> (roots: TrustRoots, manager: String) {
        let began = ContinuousClock.now
        var pause = Duration.milliseconds(100)
        while true {
            var last = APIError(503, "no manager is known")
            var hasTimedOut = false
            for address in managers {
                do {
                    return (try await roots(key, token, from: address), address)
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
            if !hasTimedOut, elapsed >= joinLimits.refusal, elapsed < joinLimits.admission { throw last }
            updateJoin { $0.lastError = last.message }
            try await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(2))
        }
    }

    private func roots(_ key: NodeKey, _ token: JoinToken, from address: String) async throws -> TrustRoots {
        let pem = try await ManagerConnection.with(
            address, tls: try ClientTLS.unverified(key), verifiesName: false, timeout: .seconds(10), group: group
        ) { client in
            try await WireCertificateAuthority.Client(wrapping: client).getRootCertificate(
                WireGetRootCertificateRequest(), options: .within(.seconds(15))
            ).certificate
        }
        try token.verify(rootCertificatePEM: pem)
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
    private func callUntilAnswered<Answer: Sendable>(
        _ managers: [String], _ call: (String) async throws -> Answer
    ) async throws -> Answer {
        var pause = Duration.milliseconds(100)
        while true {
            for address in managers {
                do {
                    return try await call(address)
                } catch let error as RPCError where error.code != .unavailable && error.code != .deadlineExceeded {
                    throw APIError(error)
                } catch {
                    try Task.checkCancellation()
                    updateJoin { $0.lastError = "\(error)" }
                    logger.info("no manager has admitted this node yet, retrying", metadata: ["error": "\(error)"])
                }
            }
            try await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(5))
        }
    }

    private func certificate(
        _ key: NodeKey, _ signingRequest: Data, _ token: JoinToken, _ availability: Availability, dataPath: String,
        roots: TrustRoots, from address: String
    ) async throws -> NodeCredentials {
        let request = WireIssueNodeCertificateRequest.with {
            $0.signingRequest = signingRequest
            $0.token = token.text
            $0.availability = availability.rawValue
            $0.dataPath = dataPath
            $0.versions = .current
        }
        let response = try await ManagerConnection.with(
            address, tls: try ClientTLS.joining(key, roots: roots), timeout: .seconds(10), group: group
        ) { client in
            try await WireCertificateAuthority.Client(wrapping: client).issueNodeCertificate(
                request, options: .within(.seconds(10)))
        }
        return try NodeCredentials(response, key: key)
    }
}
