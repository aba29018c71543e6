import DockerAPI
import FoundationEssentials
import SwarmAgent
import SwarmSecurity
import SwarmStore
import SwarmSupport

/// Autolock: the node's keys on disk are sealed with the swarm's unlock key.
extension ClusterNode {
    @discardableResult
    func requireLocked() throws -> Membership {
        if case .locked(let membership) = state { return membership }
        if case .inactive = state { throw notManager }
        throw APIError(409, "swarm is not locked")
    }

    func unlockSwarm(with text: String) async throws {
        let membership = try requireLocked()
        let key: UnlockKey
        do { key = try UnlockKey(parsing: text) } catch { throw APIError(400, "invalid key string") }
        do {
            try resume(membership, unlockKey: key)
            // The next request is likely to need the manager. If the others are still locked, it starts in the background.
            try await resumeManager(within: .seconds(10))
        } catch is EtcdProcess.StartError {
            logger.info("the manager waits for the other managers")
        } catch let error as SecurityError where error.code == .wrongUnlockKey {
            throw APIError(401, "swarm could not be unlocked: invalid key provided")
        }
    }

    /// Stops the containers in swarm networks that the engine has started for their restart policy. Docker does not start them on a
    /// locked manager. Those that are left from before a restart of swarmd alone go on.
    func stopContainersOfLockedNode() async {
        let unlocked = try? FileManager.default.attributesOfItem(atPath: files.storeSocket)[.modificationDate] as? Date
        guard let start = EngineOptions.start, start > unlocked ?? .distantPast else { return }
        await makeWorker(nodeID: "", tunnelKey: nil).stopAttachedContainers()
    }

    /// Seals a manager's keys on disk with another unlock key, or with none. Does nothing on a worker, whose key is never sealed.
    func sealKeys(with text: String?) {
        guard let node = state.node, node.runningManager != nil, text != node.record.unlockKey?.text else { return }
        let record = node.record
        do {
            let key = try text.map { try UnlockKey(parsing: $0) }
            let folder = files.credentialFolder
            if let keys = try folder.managerKeys(unlockKey: record.unlockKey) { try folder.save(keys, unlockKey: key) }
            try folder.save(record.credentials, unlockKey: key)
            state.updateNode { $0.record.unlockKey = key }
        } catch {
            logger.error("cannot seal the node's keys with the new unlock key", metadata: ["error": "\(error)"])
        }
    }
}
