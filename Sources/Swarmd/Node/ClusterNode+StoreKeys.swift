import FoundationEssentials
import GRPCCore
import IPAddresses
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

/// The manager's part in the replacement of the store's keys: see `StoreKeys`.
extension ClusterNode {
    /// Takes each step of a replacement when it is this manager's turn.
    func followStoreKeys(of runtime: ManagerRuntime) async {
        let id = runtime.nodeID
        for await _ in runtime.manager.view.states() {
            while !Task.isCancelled, let state = runtime.manager.view.current,
                state.lacksStoreKeys(id) || state.isBehindStoreKeys(id)
            {
                var pause = Duration.milliseconds(100)
                do {
                    if state.lacksStoreKeys(id) {
                        // The others went on with the replacement while this manager was starting.
                        pause = .seconds(1)
                        if let keys = try await missedStoreKeys() { try await runtime.use(keys) }
                    } else if state.mayFollowStoreKeys(id), let keys = state.storeKeys?.value {
                        try await use(keys, in: runtime)
                    }
                } catch {
                    if Task.isCancelled { return }
                    logger.warning("cannot use the new keys of the store, retrying", metadata: ["error": "\(error)"])
                    // Each attempt reads the whole store.
                    pause = .seconds(2)
                }
                try? await Task.sleep(for: pause)
            }
        }
    }

    private func use(_ keys: StoreKeys, in runtime: ManagerRuntime) async throws {
        try save(keys, for: runtime)
        try await runtime.reloadAuthorities()
        // A member that can write this is in contact with the others, so the next manager may go on.
        var transaction = Transaction()
        transaction.put(StoreKey.keyStep(runtime.nodeID), Data("\(keys.step)".utf8))
        try await runtime.store.commit(transaction)
    }

    /// Saves the keys on disk, before any value depends on them.
    private func save(_ keys: StoreKeys, for runtime: ManagerRuntime) throws {
        guard let node = state.node, node.runningManager?.id == runtime.id,
            let saved = try files.credentialFolder.managerKeys(unlockKey: node.record.unlockKey)
        else { throw CancellationError() }
        let new = try saved.following(keys, nodeID: runtime.nodeID, address: runtime.advertise.host, now: Date())
        try save(new, unlockKey: node.record.unlockKey)
        runtime.dataKeys.keys = new.dataKeys
        runtime.manager.view.reload()
    }

    private func save(_ keys: ManagerKeys, unlockKey: UnlockKey?) throws {
        try files.credentialFolder.save(keys, unlockKey: unlockKey)
        try keys.peer.write(to: files)
    }

    /// Asks the other managers for the store's keys, and saves them.
    ///
    /// - Returns: nil if this manager has them already, or is no member of the store any more.
    func missedStoreKeys() async throws -> ManagerKeys? {
        guard let record = state.node?.record, record.membership.managers.count > 1 else { return nil }
        // The others refuse an expired certificate. The manager's start holds up the regular renewal.
        if !record.credentials.identity.isValid(at: Date()) { try await renewCertificate() }
        let runtime = state.node?.runningManager
        guard let new = try await requestStoreKeys(for: record.membership.advertiseAddress) else {
            // The node was demoted and promoted while it was away. etcd cannot find that out, because its peers refuse its certificate.
            interruptManagerStart()
            // In a task of its own, because the recovery cancels the caller.
            Task(executorPreference: Task.executor) { await self.recoverFromRemoval(of: runtime) }
            return nil
        }
        guard let node = state.node, let saved = try files.credentialFolder.managerKeys(unlockKey: node.record.unlockKey),
            saved.dataKeys != new.dataKeys || saved.peer.authority != new.peer.authority
        else { return nil }
        try save(new, unlockKey: node.record.unlockKey)
        return new
    }

    /// - Returns: nil if the other managers have removed the member at this address.
    private func requestStoreKeys(for address: String) async throws -> ManagerKeys? {
        let request = WireJoinRequest.with {
            $0.address = address
            $0.versions = .current
        }
        let answer: WireJoinResponse? = try await managerClient.callAny(except: HostPort(address)) { client in
            do {
                return try await WireMembership.Client(wrapping: client).join(request, options: .within(.seconds(15)))
            } catch let error as RPCError where error.reportsLostMembership {
                return nil
            }
        }
        return try answer.map { try ManagerKeys($0) }
    }
}
