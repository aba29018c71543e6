import FoundationEssentials
import GRPCCore
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// The node's certificate and its renewal.
extension ClusterNode {
    /// Renews the certificate in time, until cancelled.
    func renewCertificates() async {
        var random = SystemRandomNumberGenerator()
        var current: (certificate: String, schedule: RenewalSchedule)?
        while !Task.isCancelled, let identity = state.record?.credentials.identity {
            if identity.certificateChainPEM != current?.certificate {
                current = (identity.certificateChainPEM, RenewalSchedule(identity.peer.validity, using: &random))
            }
            do {
                if let wait = current?.schedule.wait(at: Date()) {
                    try await Task.sleep(for: wait)
                } else {
                    try await operations.with { try await self.renewCertificate() }
                    // If this node's clock is wrong, the new certificate may be invalid, too.
                    try await Task.sleep(for: RenewalSchedule.step)
                }
            } catch is CancellationError where Task.isCancelled {
                // A connection that ends early throws this error, too.
                return
            } catch {
                let reason = (error as? RPCError)?.message ?? "\(error)"
                // Once, and not every five seconds for as long as the node is alone.
                if state.node?.renewalError != reason {
                    logger.warning("cannot renew the node's certificate, retrying", metadata: ["error": "\(reason)"])
                }
                state.updateNode { $0.renewalError = reason }
                try? await Task.sleep(for: .seconds(5))
            }
        }
    }

    /// Gets a new certificate, for the role that managers have given the node.
    func renewCertificate() async throws {
        let key = NodeKey()
        let request = try WireIssueNodeCertificateRequest.with { try $0.signingRequest = key.signingRequest() }
        let response: WireIssueNodeCertificateResponse
        do {
            response = try await managerClient.callAny { client in
                try await WireCertificateAuthority.Client(wrapping: client).issueNodeCertificate(
                    request, options: .within(.seconds(10)))
            }
        } catch {
            // The certificates of all managers have expired if the whole swarm was off or suspended. One that is in contact with the
            // store then issues its own.
            guard let node = state.node, let manager = node.runningManager?.manager else { throw error }
            response = try await manager.renewCertificate(request, of: node.record.credentials.identity.peer)
        }
        try replaceCredentials(with: NodeCredentials(response, key: key))
        logger.info("the node has a new certificate", metadata: ["role": "\(response.role)"])
    }

    /// Saves a new certificate or new roots, and uses them for new connections.
    func replaceCredentials(with new: NodeCredentials) throws {
        guard let node = state.node else { return }
        try files.credentialFolder.save(new, unlockKey: node.record.unlockKey)
        state.updateNode { node in
            node.record.credentials = new
            node.renewalError = nil
        }
        try node.runningManager?.identity.update(new)
        report()
    }
}

/// The certificate and the address by which the other managers' stores know this one.
extension ClusterNode {
    /// Returns the saved credentials, or new ones if other members would refuse their certificate: it expired while the node was off, or
    /// the node's address has changed.
    func validPeerCredentials(_ peer: PeerCredentials, of record: NodeRecord, at address: String) throws -> PeerCredentials {
        let now = Date()
        guard !peer.serves(address, at: now) else { return peer }
        guard let renewed = try peer.renewed(nodeID: record.nodeID, address: address, now: now) else {
            logger.warning("other managers will refuse the certificate of this node's store", metadata: ["address": "\(address)"])
            return peer
        }
        try files.credentialFolder.save(renewed, unlockKey: record.unlockKey)
        logger.info("this node's store has a new certificate", metadata: ["address": "\(address)"])
        return renewed
    }

    private func savedPeerCredentials() throws -> PeerCredentials? {
        try files.credentialFolder.managerKeys(unlockKey: state.record?.unlockKey)?.peer
    }

    private func save(_ peer: PeerCredentials) throws {
        try files.credentialFolder.save(peer, unlockKey: state.record?.unlockKey)
    }

    /// Renews the certificate in time, for as long as a manager runs.
    func renewPeerCertificates(of runtime: ManagerRuntime) async {
        var random = SystemRandomNumberGenerator()
        var current: (certificate: String, schedule: RenewalSchedule)?
        while !Task.isCancelled {
            do {
                if let peer = try savedPeerCredentials(), peer.certificate != current?.certificate {
                    let life = try PeerCertificate(pem: peer.certificate).validity
                    current = (peer.certificate, RenewalSchedule(life, using: &random))
                }
                guard let schedule = current?.schedule else { return }
                if let wait = schedule.wait(at: Date()) {
                    try await Task.sleep(for: wait)
                } else {
                    try await operations.with { try await self.renewPeerCertificate(of: runtime) }
                }
            } catch is CancellationError {
                return
            } catch {
                logger.warning("cannot renew the certificate of this node's store", metadata: ["error": "\(error)"])
                try? await Task.sleep(for: .seconds(5))
            }
        }
    }

    private func renewPeerCertificate(of runtime: ManagerRuntime) throws {
        guard state.node?.runningManager?.id == runtime.id, let peer = try savedPeerCredentials() else {
            throw CancellationError()
        }
        guard let renewed = try peer.renewed(nodeID: runtime.nodeID, address: runtime.advertise.host, now: Date()) else {
            // `followStoreKeys` saves it soon.
            throw SecurityError(.invalidRequest, "the key of the store's authority is not known yet")
        }
        try save(renewed)
        try renewed.write(to: files)
        logger.info("this node's store has a new certificate")
    }

    /// Enters this member's present address into the store, as soon as there is a leader. If this member cannot reach the leader, the
    /// leader enters the address when the node reports it.
    func announceAddress(of runtime: ManagerRuntime) async {
        while !Task.isCancelled {
            do {
                let own = try await runtime.members.status().memberID
                guard let member = try await runtime.members.members(within: .seconds(5)).first(where: { $0.id == own }) else {
                    return
                }
                // Another program may have taken the preferred port.
                let url = runtime.advertise.storePeerURL(after: runtime.storePeers.count > 1 ? member.peerURLs.first : nil)
                if member.peerURLs == [url] { return }
                try await runtime.members.updatePeerURL(own, to: url, within: .seconds(5))
                return logger.notice("the store has this member's new address", metadata: ["url": "\(url)"])
            } catch {
                logger.debug("cannot enter this member's address into the store, retrying", metadata: ["error": "\(error)"])
                try? await Task.sleep(for: .seconds(2))
            }
        }
    }
}
