import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmSecurity
import SwarmStore

extension Control {
    /// Returns the swarm's settings and join tokens.
    public func swarm(within limit: Duration = defaultStoreTimeout) async throws -> Swarm {
        let cluster = try await objects.cluster(within: limit)
        return Swarm(cluster: try cluster.value.apiObject(version: cluster.version), joinTokens: cluster.value.joinTokens)
    }

    /// Returns the key that unlocks managers after a restart; empty if autolock is off.
    public func unlockKey() async throws -> String { try await objects.cluster().value.unlockKey ?? "" }

    /// Updates the settings, and rotates tokens, the unlock key and the root certificate on request.
    public func update(version: UInt64, spec: SwarmSpec, flags: SwarmUpdateFlags) async throws {
        let current = try await objects.cluster()
        if let complaint = spec.validationError(changing: current.value.spec) { throw complaint }
        guard current.version == version else { throw APIError.outOfSequence }
        var cluster = current.value
        var generator = SystemRandomNumberGenerator()
        try cluster.change(to: spec, now: now())
        if flags.rotateWorkerToken { cluster.joinTokens.worker = try cluster.newToken(using: &generator) }
        if flags.rotateManagerToken { cluster.joinTokens.manager = try cluster.newToken(using: &generator) }
        if flags.rotateManagerUnlockKey, cluster.unlockKey != nil { cluster.unlockKey = UnlockKey().text }
        cluster.touch(now())
        var transaction = Transaction()
        transaction.require(StoreKey.cluster, modRevision: current.version)
        try transaction.put(cluster)
        try await objects.commit(transaction)
    }
}

extension Cluster {
    /// Returns the swarm as the API represents it.
    public func apiObject(version: UInt64) throws -> ClusterInfo {
        ClusterInfo(
            id: id, version: ObjectVersion(index: version), createdAt: createdAt, updatedAt: updatedAt, spec: spec,
            tlsInfo: try tlsInfo(), rootRotationInProgress: nextRoot != nil, defaultAddressPool: defaultAddressPool,
            subnetSize: subnetSize, dataPathPort: dataPathPort)
    }

    private func tlsInfo() throws -> TLSInfo {
        TLSInfo(try RootAuthority(signingRoot).issuer, trustRoot: root.pair.certificate)
    }

    func newToken(using generator: inout some RandomNumberGenerator) throws -> String {
        JoinToken(rootDigest: try RootAuthority(root).digest, using: &generator).text
    }

    /// Applies a new spec, and its consequences for the unlock key and the root certificate.
    mutating func change(to new: SwarmSpec, now: Timestamp) throws {
        let old = spec
        spec = new.withDefaults
        // Docker's API accepts them, but drops them.
        spec.taskDefaults = old.taskDefaults
        let locks = spec.encryption?.autoLockManagers ?? false
        if locks != (unlockKey != nil) { unlockKey = locks ? UnlockKey().text : nil }

        let certificate = spec.authority?.signingCertificate ?? ""
        let key = spec.authority?.signingKey ?? ""
        // Write-only fields: the signing key belongs to the cluster's secrets.
        spec.authority?.signingCertificate = nil
        spec.authority?.signingKey = nil
        let isForced = spec.authority?.forceRotate != old.authority?.forceRotate
        guard isForced || !certificate.isEmpty || !key.isEmpty else { return }
        let instant = Date(now)
        let next: RootAuthority
        do {
            next =
                certificate.isEmpty && key.isEmpty
                ? try RootAuthority.create(now: instant)
                : try RootAuthority.supplied(certificatePEM: certificate, keyPEM: key, now: instant)
        } catch let error as SecurityError {
            throw APIError.remote(.invalidArgument, error.description)
        }
        if try next.certificatePEM == RootAuthority(root).certificatePEM {
            nextRoot = nil
            return
        }
        nextRoot = Root(
            pair: KeyPair(certificate: next.certificatePEM, key: next.keyPEM),
            crossSigned: try RootAuthority(root).crossSign(next, now: instant))
    }
}
