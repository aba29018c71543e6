import DockerAPI
import GRPCCore
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import SwarmSupport

/// Changes of the node's role and trusted roots, as the leader asks for them.
extension ClusterNode {
    public func apply(_ desired: DesiredNodeState) async {
        state.updateNode { $0.desired = desired }
        saveManagers(desired.managers)
        saveSettings(desired)
        await state.node?.agent.worker.follow(desired)
        guard needsChange(to: desired) else { return }
        // A manager that becomes a worker need not wait for the others.
        if desired.role == .worker { interruptManagerStart() }
        // In a task of its own: a store takes long to start, and the session with the leader must go on.
        guard case .active(let node) = state, node.roleChange == nil else { return }
        let change = Task(executorPreference: Task.executor) { await self.reachDesiredState() }
        state.updateNode { $0.roleChange = change }
    }

    /// Repeats attempts to bring the node into the desired state, until one succeeds or the leader changes its mind.
    private func reachDesiredState() async {
        var done: DesiredNodeState?
        while !Task.isCancelled, let desired = state.node?.desired, desired != done, needsChange(to: desired) {
            do {
                try await operations.with {
                    guard await self.state.node?.desired == desired else { return }
                    try await self.change(to: desired)
                }
                done = desired
            } catch {
                guard !Task.isCancelled else { return }
                let reason = (error as? RPCError)?.message ?? "\(error)"
                // Once, and not every second for as long as a port is taken, for example.
                if state.node?.roleError != reason {
                    logger.warning("cannot apply the state that the leader asked for, retrying", metadata: ["error": "\(reason)"])
                }
                state.updateNode { $0.roleError = reason }
                try? await Task.sleep(for: .seconds(1))
            }
        }
        guard !Task.isCancelled else { return }
        state.updateNode { ($0.roleChange, $0.roleError) = (nil, nil) }
        startManager()
    }

    private func needsChange(to desired: DesiredNodeState) -> Bool {
        guard case .active(let node) = state else { return false }
        let credentials = node.record.credentials
        return desired.roots != credentials.roots.pem || desired.renewsCertificate || desired.role != node.record.role
            || node.hasStore != (desired.role == .manager)
    }

    private func change(to desired: DesiredNodeState) async throws {
        guard case .active(let present) = state else { return }
        saveManagers(desired.managers)
        if desired.roots != present.record.credentials.roots.pem {
            let roots = try TrustRoots(pem: desired.roots)
            try replaceCredentials(with: NodeCredentials(identity: present.record.credentials.identity, roots: roots))
        }
        if desired.role != present.record.role || desired.renewsCertificate { try await renewCertificate() }
        guard case .active(let node) = state, node.record.role == desired.role else { return }
        switch desired.role {
        case .manager where !node.hasStore: try await becomeManager()
        case .worker where node.hasStore: try await becomeWorker()
        default: break
        }
    }

    /// Saves the managers' addresses, by which the node finds its swarm again after a restart.
    private func saveManagers(_ managers: [String: String]) {
        guard case .active(let node) = state, !managers.isEmpty, managers != node.record.membership.managers else { return }
        do {
            try updateMembership { $0.managers = managers }
        } catch {
            logger.error("cannot save the manager addresses", metadata: ["error": "\(error)"])
        }
    }

    private func saveSettings(_ desired: DesiredNodeState) {
        guard case .active(let node) = state, node.record.membership.electionSeconds != desired.electionSeconds
        else { return }
        do {
            try updateMembership { $0.electionSeconds = desired.electionSeconds }
        } catch {
            logger.error("cannot save the swarm's settings", metadata: ["error": "\(error)"])
        }
    }

    /// Changes the node's membership, on disk first.
    func updateMembership(_ change: (inout Membership) -> Void) throws {
        let files = files
        try state.updateNode { node in
            change(&node.record.membership)
            try files.save(node.record.membership)
        }
    }

    // MARK: The node's part in the store

    /// Joins the managers. The node has a manager's certificate already.
    private func becomeManager() async throws {
        if state.membership?.advertiseAddress.isEmpty == true {
            // Former versions did not save the address of a worker that had several.
            let address = try await addressTowardsManagers()
            try updateMembership { $0.use(address, of: .current()) }
        }
        guard let record = state.node?.record else { return }
        let joined = try await ManagerRuntime.join(record, through: managerClient, in: environment)
        do {
            try updateMembership { $0.hasStore = true }
        } catch {
            await joined.runtime.stop()
            throw error
        }
        state.updateNode { $0.record.unlockKey = joined.unlockKey }
        await adopt(joined.runtime)
        await joined.runtime.waitUntilInformed()
    }

    private func addressTowardsManagers() async throws -> IPAddress {
        var last: any Error = APIError(503, "no manager of the swarm is known")
        for manager in await managers() {
            do { return try await ManagerConnection.localAddress(towards: manager, group: group) } catch { last = error }
        }
        throw last
    }

    /// Gives up the node's part in the store. The other managers have removed its member already.
    private func becomeWorker() async throws {
        try await eraseStore()
        report()
    }

    private func eraseStore() async throws {
        try updateMembership { $0.hasStore = false }
        await stopManager()
        try state.updateNode { try self.eraseStoreFiles(of: &$0.record) }
    }

    /// Erases the store and its keys on a node that is no member of the store any more.
    ///
    /// Then the node holds none of the swarm's secrets, so autolock does not apply to it, and its own key is saved in clear.
    func eraseStoreFiles(of record: inout NodeRecord) throws {
        try files.eraseStore()
        try files.credentialFolder.eraseManagerKeys()
        guard record.unlockKey != nil else { return }
        try files.credentialFolder.save(record.credentials)
        record.unlockKey = nil
    }

    /// Erases the store after other managers have removed this node's member from it.
    ///
    /// Most often the node is to become a worker. If it was promoted again in the meantime, it has to join the store anew, and the
    /// leader does not repeat that.
    ///
    /// - Parameter runtime: the manager that found out; nil if it could not start.
    func recoverFromRemoval(of runtime: ManagerRuntime?) async {
        await operations.with { await self.loseStore(of: runtime) }
        if let desired = state.node?.desired { await apply(desired) }
    }

    private func loseStore(of runtime: ManagerRuntime?) async {
        guard let node = state.node, node.record.membership.hasStore, node.runningManager?.id == runtime?.id else { return }
        logger.notice("the other managers removed this node from the store")
        do {
            try await eraseStore()
        } catch {
            logger.error("cannot erase the node's store", metadata: ["error": "\(error)"])
        }
        report()
    }
}

extension ActiveNode {
    /// True on members of the store, and while a manager runs.
    fileprivate var hasStore: Bool { runningManager != nil || record.membership.hasStore }
}
