import FoundationEssentials
import GRPCCore
import IPAddresses
import Logging
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore

/// A manager's part in the replacement of the store's keys: see `StoreKeys`.
@NodeActor
struct StoreKeyFollower {
    let saved: SavedNode
    let client: ManagerClient
    let logger: Logger
    let runningManager: @NodeActor () -> ManagerRuntime?
    let renewCertificate: @NodeActor () async throws -> Void
    /// Called if the other managers have removed this node's member, with the manager that ran when they were asked.
    let onRemoval: @NodeActor (ManagerRuntime?) -> Void

    /// Takes each step of a replacement when it is this manager's turn.
    func follow(in runtime: ManagerRuntime) async {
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
                        if let keys = try await missedKeys() { try await runtime.use(keys) }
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
        guard runningManager()?.id == runtime.id, let present = try saved.managerKeys() else { throw CancellationError() }
        let new = try present.following(keys, nodeID: runtime.nodeID, address: runtime.advertise.host, now: Date())
        try saved.save(new)
        runtime.dataKeys.keys = new.dataKeys
        runtime.manager.view.reload()
    }

    /// Asks the other managers for the store's keys, and saves them.
    ///
    /// - Returns: nil if this manager has them already, or is no member of the store any more.
    func missedKeys() async throws -> ManagerKeys? {
        let record = saved.record
        guard !saved.isClosed, record.knowsOtherManagers else { return nil }
        // The others refuse an expired certificate. The manager's start holds up the regular renewal.
        if !record.credentials.identity.isValid(at: Date()) { try await renewCertificate() }
        let runtime = runningManager()
        guard let new = try await requestKeys(for: record.membership.advertiseAddress) else {
            // The node was demoted and promoted while it was away. etcd cannot find that out, because its peers refuse its certificate.
            onRemoval(runtime)
            return nil
        }
        guard let present = try saved.managerKeys(),
            present.dataKeys != new.dataKeys || present.peer.authority != new.peer.authority
        else { return nil }
        try saved.save(new)
        return new
    }

    /// - Returns: nil if the other managers have removed the member at this address.
    private func requestKeys(for address: String) async throws -> ManagerKeys? {
        let request = WireJoinRequest.with {
            $0.address = address
            $0.versions = .current
        }
        let answer: WireJoinResponse? = try await client.callAny(except: HostPort(address)) { @Sendable connection in
            do {
                return try await WireMembership.Client(wrapping: connection).join(request, options: .within(.seconds(15)))
            } catch let error as RPCError where error.reportsLostMembership {
                return nil
            }
        }
        return try answer.map { try ManagerKeys($0) }
    }
}
