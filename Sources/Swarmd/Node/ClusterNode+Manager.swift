import FoundationEssentials
import IPAddresses
import SwarmGateway
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import SwarmSupport

/// The manager on this node: starting, supervising, stopping.
extension ClusterNode {
    /// Starts the node's manager in the background, unless it runs or the node has none. The attempts last until other managers are there.
    func startManager() {
        guard case .active(let node) = state, case .stopped = node.manager, node.record.role == .manager,
            node.record.membership.hasStore, !hasLostAddress
        else { return }
        let starting = Task(executorPreference: Task.executor) { await self.startManagerWithRetries() }
        state.updateNode { $0.manager = .starting(starting) }
    }

    private func startManagerWithRetries() async {
        while !Task.isCancelled {
            do {
                try await operations.with { try await self.resumeManager(within: .seconds(24 * 3600)) }
                break
            } catch let error as UnsupportedVersion {
                logger.error("cannot start the manager", metadata: ["error": "\(error)"])
                state.updateNode { $0.manager = .unsupported(error) }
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
        if !Task.isCancelled, let node = state.node, case .starting = node.manager {
            state.updateNode { $0.manager = .stopped }
        }
    }

    /// Ends attempts to start the manager, which would keep other operations waiting.
    func interruptManagerStart() {
        guard let node = state.node, case .starting(let task) = node.manager else { return }
        task.cancel()
        state.updateNode { $0.manager = .stopped }
    }

    /// Starts the manager on the node's existing store.
    func resumeManager(within limit: Duration) async throws {
        try Task.checkCancellation()
        guard case .active(let node) = state, node.runningManager == nil, let parts = try managerParts(of: node.record) else {
            return
        }
        if let backup = node.record.membership.backup {
            await adopt(try await startManager(parts, from: backup, unlockKey: node.record.unlockKey, within: limit))
        } else {
            await adopt(
                try await ManagerRuntime.start(
                    parts, .newCluster, within: limit, in: environment, prepare: { store, _ in try await store.requireSupport() },
                    missedKeys: { try await self.missedStoreKeys() }))
        }
    }

    /// - Returns: nil if the node takes no part in the store.
    func managerParts(of record: NodeRecord) throws -> ManagerRuntime.Parts? {
        let membership = record.membership
        guard membership.hasStore, let listen = HostPort(membership.listenAddress),
            let advertise = HostPort(membership.advertiseAddress),
            var keys = try files.credentialFolder.managerKeys(unlockKey: record.unlockKey)
        else { return nil }
        keys.peer = try validPeerCredentials(keys.peer, of: record, at: advertise.host)
        return ManagerRuntime.Parts(
            credentials: record.credentials, keys: keys, listen: listen, advertise: advertise,
            electionSeconds: membership.electionSeconds, isAlone: Array(membership.managers.keys) == [record.nodeID])
    }

    /// Makes a started manager the node's own, and supervises it.
    func adopt(_ runtime: ManagerRuntime) async {
        guard
            let record = state.updateNode({ node in
                node.manager = .running(runtime)
                return node.record
            })
        else { return await runtime.stop() }
        // The node's certificate may have been renewed while the manager started.
        try? runtime.identity.update(record.credentials)
        Task(executorPreference: Task.executor) { await self.supervise(runtime) }
        report()
    }

    /// - Parameter namingSuccessor: false leaves the other managers to an election, as Docker's leader does.
    func stopManager(namingSuccessor: Bool = true) async {
        interruptManagerStart()
        let hasOthers = (state.membership?.managers.count ?? 0) > 1
        await state.node?.runningManager?.stop(namingSuccessor: namingSuccessor || !hasOthers)
        state.updateNode { $0.manager = .stopped }
    }

    /// Does the node's work for a manager until it ends, and starts another one if it failed.
    private func supervise(_ runtime: ManagerRuntime) async {
        let work = Task(executorPreference: Task.executor) {
            await withDiscardingTaskGroup { group in
                group.addTask { await self.followUnlockKey(of: runtime) }
                group.addTask { await self.followStoreKeys(of: runtime) }
                group.addTask { await runtime.recoverKeys(logger: self.logger) { try await self.missedStoreKeys() } }
                group.addTask { await self.renewPeerCertificates(of: runtime) }
                group.addTask { await self.announceAddress(of: runtime) }
                group.addTask { for await change in runtime.changes { await self.publish(change) } }
            }
        }
        let end = await runtime.end()
        work.cancel()
        switch end {
        case .stopped: break
        case .removed: await recoverFromRemoval(of: runtime)
        case .failed(let error):
            logger.error("the manager has ended, restarting it", metadata: ["error": "\(error)"])
            await operations.with { await self.restartManager(insteadOf: runtime) }
        }
    }

    private func restartManager(insteadOf runtime: ManagerRuntime) async {
        guard state.node?.runningManager?.id == runtime.id else { return }
        await stopManager()
        report()
        startManager()
    }

    /// Seals the node's keys as the swarm's settings say.
    private func followUnlockKey(of runtime: ManagerRuntime) async {
        for await state in runtime.manager.view.states() {
            guard let cluster = state.cluster else { continue }
            await operations.with { await self.sealKeys(with: cluster.unlockKey) }
        }
    }

    private func publish(_ change: SwarmChange) {
        swarmEvents.send(
            SwarmEvent(
                kind: change.kind.rawValue, action: change.action.rawValue, id: change.id, attributes: change.attributes,
                time: now()))
    }
}
