import Basics
import GRPCCore
import Logging
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmSupport

/// Brings the node's role and trusted roots into the state that the leader asks for: it promotes and demotes the node.
@NodeActor
final class RoleReconciler {
    /// The state that the leader asked for last.
    private(set) var desired: DesiredNodeState?
    /// The reason why the last attempt to reach it failed.
    private(set) var lastError: String?
    private var task: Task<Void, Never>?
    private let saved: SavedNode
    private let worker: Worker
    private let certificate: CertificateRenewal
    private let manager: ManagerSupervisor
    private let client: ManagerClient
    private let operations: OperationLock
    private let logger: Logger
    private let onDemotion: @NodeActor () -> Void

    init(
        of saved: SavedNode, worker: Worker, certificate: CertificateRenewal, manager: ManagerSupervisor, client: ManagerClient,
        operations: OperationLock, logger: Logger, onDemotion: @escaping @NodeActor () -> Void
    ) {
        self.saved = saved
        self.worker = worker
        self.certificate = certificate
        self.manager = manager
        self.client = client
        self.operations = operations
        self.logger = logger
        self.onDemotion = onDemotion
    }

    var isChanging: Bool { task != nil }

    /// Saves the swarm's settings at once, and begins a change of role or roots if one is needed.
    func apply(_ desired: DesiredNodeState) async {
        self.desired = desired
        saveManagers(desired.managers)
        saveSettings(desired)
        await worker.follow(desired)
        guard needsChange(to: desired) else { return }
        // A manager that becomes a worker need not wait for the others.
        if desired.role == .worker { manager.interruptStart() }
        guard task == nil else { return }
        // In a task of its own: a store takes long to start, and the session with the leader must go on.
        task = Task(executorPreference: Task.executor) { await self.reconcile() }
    }

    /// Applies the last state again, after the node has lost its store.
    ///
    /// Most often the node becomes a worker. If it was promoted again in the meantime, it has to join the store anew, and the leader
    /// does not repeat that.
    func reapply() async {
        if let desired { await apply(desired) }
    }

    /// Ends a change, which would keep other operations waiting.
    func interrupt() {
        task?.cancel()
        task = nil
    }

    /// Ends a change, and forgets the desired state.
    func stop() {
        interrupt()
        desired = nil
    }

    /// Repeats attempts to bring the node into the desired state, until one succeeds or the leader changes its mind.
    private func reconcile() async {
        var done: DesiredNodeState?
        while !Task.isCancelled, let desired, desired != done, needsChange(to: desired) {
            do {
                try await operations.with { try await self.change(to: desired) }
                done = desired
            } catch {
                guard !Task.isCancelled else { return }
                let reason = (error as? RPCError)?.message ?? "\(error)"
                // Once, and not every second for as long as a port is taken, for example.
                if lastError != reason {
                    logger.warning("cannot apply the state that the leader asked for, retrying", metadata: ["error": "\(reason)"])
                }
                lastError = reason
                try? await Task.sleep(for: .seconds(1))
            }
        }
        guard !Task.isCancelled else { return }
        task = nil
        lastError = nil
        manager.start()
    }

    private func needsChange(to desired: DesiredNodeState) -> Bool {
        guard saved.isActive else { return false }
        return desired.roots != saved.record.credentials.roots.pem || desired.renewsCertificate
            || desired.role != saved.record.role || manager.hasStore != (desired.role == .manager)
    }

    private func change(to desired: DesiredNodeState) async throws {
        // Both may have changed while this operation waited for its turn.
        guard desired == self.desired, saved.isActive else { return }
        saveManagers(desired.managers)
        let present = saved.record
        if desired.roots != present.credentials.roots.pem {
            try certificate.use(
                NodeCredentials(identity: present.credentials.identity, roots: try TrustRoots(pem: desired.roots)))
        }
        if desired.role != present.role || desired.renewsCertificate { try await certificate.renew() }
        guard saved.isActive, saved.record.role == desired.role else { return }
        switch desired.role {
        case .manager where !manager.hasStore: try await promote()
        case .worker where manager.hasStore: try await demote()
        default: break
        }
    }

    private func promote() async throws {
        if saved.record.membership.advertiseAddress.isEmpty {
            // The stored membership of a worker with several addresses may name none.
            let address = try await client.localAddress()
            try saved.updateMembership { $0.use(address, of: .current()) }
        }
        try await manager.joinStore()
    }

    private func demote() async throws {
        try await manager.eraseStore()
        onDemotion()
    }

    /// Saves the managers' addresses, by which the node finds its swarm again after a restart.
    private func saveManagers(_ managers: [String: String]) {
        guard saved.isActive, !managers.isEmpty, managers != saved.record.membership.managers else { return }
        do {
            try saved.updateMembership { $0.managers = managers }
        } catch {
            logger.error("cannot save the manager addresses", metadata: ["error": "\(error)"])
        }
    }

    private func saveSettings(_ desired: DesiredNodeState) {
        guard saved.isActive, saved.record.membership.electionSeconds != desired.electionSeconds else { return }
        do {
            try saved.updateMembership { $0.electionSeconds = desired.electionSeconds }
        } catch {
            logger.error("cannot save the swarm's settings", metadata: ["error": "\(error)"])
        }
    }
}
