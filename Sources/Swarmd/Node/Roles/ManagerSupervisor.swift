import Basics
import FoundationEssentials
import Logging
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import SwarmSupport

/// Starts and stops the manager on this node, restarts it after a failure, and keeps its keys up to date meanwhile.
@NodeActor
final class ManagerSupervisor {
    private enum State {
        /// The node is a worker, or an operation has stopped its manager for the moment.
        case stopped
        /// The task repeats attempts to start the manager until one succeeds.
        case starting(Task<Void, Never>)
        case running(ManagerRuntime)
        case unsupported(UnsupportedVersion)
    }

    /// The supervisor's notifications.
    struct Listener {
        /// Called when a manager has started, has failed, or has lost its store.
        let onChange: @NodeActor () -> Void
        let onSwarmChange: @NodeActor (SwarmChange) -> Void
        /// Called after the other managers have removed this node's member from the store.
        let onRemoval: @NodeActor () async -> Void
    }

    private var state = State.stopped
    private let saved: SavedNode
    private let address: AdvertisedAddress
    private let certificate: CertificateRenewal
    private let client: ManagerClient
    private let operations: OperationLock
    private let environment: NodeEnvironment
    private let listener: Listener

    init(
        of saved: SavedNode, at address: AdvertisedAddress, certificate: CertificateRenewal, client: ManagerClient,
        operations: OperationLock, in environment: NodeEnvironment, listener: Listener
    ) {
        self.saved = saved
        self.address = address
        self.certificate = certificate
        self.client = client
        self.operations = operations
        self.environment = environment
        self.listener = listener
    }

    var running: ManagerRuntime? { if case .running(let runtime) = state { runtime } else { nil } }

    /// Set if this swarmd does not support the swarm's version.
    var unsupported: UnsupportedVersion? { if case .unsupported(let error) = state { error } else { nil } }

    /// True on members of the store, and while a manager runs.
    var hasStore: Bool { running != nil || saved.record.membership.hasStore }

    private var logger: Logger { environment.logger }

    // MARK: Starting

    /// Starts the manager in the background, unless it runs or the node has none. The attempts last until other managers are there.
    func start() {
        guard saved.isActive, case .stopped = state, saved.record.role == .manager, saved.record.membership.hasStore,
            !address.isLost
        else { return }
        state = .starting(Task(executorPreference: Task.executor) { await self.resumeWithRetries() })
    }

    /// Ends attempts to start the manager, which would keep other operations waiting.
    func interruptStart() {
        guard case .starting(let task) = state else { return }
        task.cancel()
        state = .stopped
    }

    /// Starts the manager on the node's existing store. The caller must be an operation.
    func resume(within limit: Duration) async throws {
        try Task.checkCancellation()
        let record = saved.record
        guard saved.isActive, running == nil, let parts = try ManagerRuntime.Parts.saved(for: record, in: environment) else {
            return
        }
        let runtime: ManagerRuntime
        if let restore = PendingRestore(of: record.membership, in: environment) {
            runtime = try await restore.startManager(parts, unlockKey: record.unlockKey, within: limit) {
                try self.saved.updateMembership { $0.backup = nil }
            }
        } else {
            runtime = try await ManagerRuntime.start(
                parts, .newCluster, within: limit, in: environment, prepare: { store, _ in try await store.requireSupport() },
                missedKeys: { try await self.storeKeys.missedKeys() })
        }
        await adopt(runtime)
    }

    /// Joins the store of the other managers. The node has a manager's certificate already, and the caller must be an operation.
    func joinStore() async throws {
        let joined = try await ManagerRuntime.join(saved.record, through: client, in: environment)
        do {
            try saved.markStoreJoined(unlockKey: joined.unlockKey)
        } catch {
            await joined.runtime.stop()
            throw error
        }
        await adopt(joined.runtime)
        await joined.runtime.waitUntilInformed()
    }

    /// Makes a started manager the node's own, and supervises it.
    func adopt(_ runtime: ManagerRuntime) async {
        guard !saved.isClosed else { return await runtime.stop() }
        state = .running(runtime)
        // The node's certificate may have been renewed while the manager started.
        try? runtime.identity.update(saved.record.credentials)
        Task(executorPreference: Task.executor) { await self.supervise(runtime) }
        listener.onChange()
    }

    private func resumeWithRetries() async {
        while !Task.isCancelled {
            do {
                try await operations.with { try await self.resume(within: .seconds(24 * 3600)) }
                break
            } catch let error as UnsupportedVersion {
                logger.error("cannot start the manager", metadata: ["error": "\(error)"])
                state = .unsupported(error)
                return
            } catch is EtcdProcess.Removed {
                return await recoverFromRemoval(of: nil)
            } catch {
                if Task.isCancelled { return }
                logger.warning("cannot start the manager, retrying", metadata: ["error": "\(error)"])
                try? await Task.sleep(for: .seconds(1))
            }
        }
        // It may have turned out that there is none to start. Whoever has cancelled this task has changed the state already.
        if !Task.isCancelled, case .starting = state { state = .stopped }
    }

    // MARK: Stopping

    /// - Parameter namingSuccessor: false leaves the other managers to an election, as Docker's leader does.
    func stop(namingSuccessor: Bool = true) async {
        interruptStart()
        let hasOthers = saved.record.knowsOtherManagers
        await running?.stop(namingSuccessor: namingSuccessor || !hasOthers)
        state = .stopped
    }

    /// Stops the manager and erases its store. The other managers have removed its member already, and the caller must be an operation.
    func eraseStore() async throws {
        try saved.updateMembership { $0.hasStore = false }
        await stop()
        try saved.eraseStore()
    }

    /// Erases the store after other managers have removed this node's member from it.
    ///
    /// - Parameter runtime: the manager that found out; nil if it could not start.
    private func recoverFromRemoval(of runtime: ManagerRuntime?) async {
        await operations.with { await self.loseStore(of: runtime) }
        await listener.onRemoval()
    }

    private func loseStore(of runtime: ManagerRuntime?) async {
        guard !saved.isClosed, saved.record.membership.hasStore, running?.id == runtime?.id else { return }
        logger.notice("the other managers removed this node from the store")
        do {
            try await eraseStore()
        } catch {
            logger.error("cannot erase the node's store", metadata: ["error": "\(error)"])
        }
        listener.onChange()
    }

    // MARK: While a manager runs

    /// Does the node's work for a manager until it ends, and starts another one if it failed.
    private func supervise(_ runtime: ManagerRuntime) async {
        let peerCertificate = PeerCertificateRenewal(runtime: runtime, saved: saved, operations: operations, logger: logger) {
            self.running?.id == runtime.id
        }
        let work = Task(executorPreference: Task.executor) { [storeKeys, logger, listener] in
            await withDiscardingTaskGroup { group in
                group.addTask { await self.followUnlockKey(of: runtime) }
                group.addTask { await storeKeys.follow(in: runtime) }
                group.addTask { await runtime.recoverKeys(logger: logger) { try await storeKeys.missedKeys() } }
                group.addTask { await peerCertificate.run() }
                group.addTask { await runtime.announceAddress(logger: logger) }
                group.addTask { for await change in runtime.changes { await listener.onSwarmChange(change) } }
            }
        }
        let end = await runtime.end()
        work.cancel()
        switch end {
        case .stopped: break
        case .removed: await recoverFromRemoval(of: runtime)
        case .failed(let error):
            logger.error("the manager has ended, restarting it", metadata: ["error": "\(error)"])
            await operations.with { await self.restart(insteadOf: runtime) }
        }
    }

    private func restart(insteadOf runtime: ManagerRuntime) async {
        guard running?.id == runtime.id else { return }
        await stop()
        listener.onChange()
        start()
    }

    private var storeKeys: StoreKeyFollower {
        StoreKeyFollower(
            saved: saved, client: client, logger: logger, runningManager: { self.running },
            renewCertificate: { try await self.certificate.renew() },
            onRemoval: { runtime in
                self.interruptStart()
                // In a task of its own, because the recovery cancels the caller.
                Task(executorPreference: Task.executor) { await self.recoverFromRemoval(of: runtime) }
            })
    }

    /// Seals the node's keys as the swarm's settings say.
    private func followUnlockKey(of runtime: ManagerRuntime) async {
        for await state in runtime.manager.view.states() {
            guard let cluster = state.cluster else { continue }
            await operations.with { await self.sealKeys(with: cluster.unlockKey) }
        }
    }

    /// Seals the keys on disk with another unlock key, or with none. Does nothing on a worker, whose key is never sealed.
    func sealKeys(with text: String?) {
        guard running != nil, text != saved.record.unlockKey?.text else { return }
        do {
            try saved.seal(with: try text.map { try UnlockKey(parsing: $0) })
        } catch {
            logger.error("cannot seal the node's keys with the new unlock key", metadata: ["error": "\(error)"])
        }
    }
}
