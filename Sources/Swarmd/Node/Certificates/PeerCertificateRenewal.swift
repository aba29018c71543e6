import Basics
import FoundationEssentials
import Logging
import SwarmSecurity

/// Replaces the certificate by which the other managers' stores know this one, before it expires.
@NodeActor
struct PeerCertificateRenewal {
    let runtime: ManagerRuntime
    let saved: SavedNode
    let operations: OperationLock
    let logger: Logger
    /// Returns false once `runtime` has stopped, which it may do while the renewal waits for its turn.
    let isRunning: @NodeActor () -> Bool

    /// Renews the certificate in time, for as long as a manager runs.
    func run() async {
        var random = SystemRandomNumberGenerator()
        var current: (certificate: String, schedule: RenewalSchedule)?
        while !Task.isCancelled {
            do {
                if let peer = try saved.managerKeys()?.peer, peer.certificate != current?.certificate {
                    let life = try PeerCertificate(pem: peer.certificate).validity
                    current = (peer.certificate, RenewalSchedule(life, using: &random))
                }
                guard let schedule = current?.schedule else { return }
                if let wait = schedule.wait(at: Date()) {
                    try await Task.sleep(for: wait)
                } else {
                    try await operations.with { try await renew() }
                }
            } catch is CancellationError {
                return
            } catch {
                logger.warning("cannot renew the certificate of this node's store", metadata: ["error": "\(error)"])
                try? await Task.sleep(for: .seconds(5))
            }
        }
    }

    private func renew() throws {
        guard isRunning(), let peer = try saved.managerKeys()?.peer else { throw CancellationError() }
        guard let renewed = try peer.renewed(nodeID: runtime.nodeID, address: runtime.advertise.host, now: Date()) else {
            // `StoreKeyFollower` saves it soon.
            throw SecurityError(.invalidRequest, "the key of the store's authority is not known yet")
        }
        try saved.save(renewed)
        logger.info("this node's store has a new certificate")
    }
}
