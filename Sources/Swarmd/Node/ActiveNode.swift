import Basics
import DockerAPI
import FoundationEssentials
import SwarmAgent
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmSupport

/// A node in a swarm: connects the parts that run for it, and starts and stops them together.
///
/// Each entry into a swarm and each resumption makes a new one.
@NodeActor
final class ActiveNode {
    /// The services and listeners that outlast an active node.
    struct Context {
        let environment: NodeEnvironment
        let operations: OperationLock
        let client: ManagerClient
        let workers: WorkerFactory
        let address: AdvertisedAddress
        /// Called when the result of `report` may have changed.
        let onChange: @NodeActor () -> Void
        let onSwarmChange: @NodeActor (SwarmChange) -> Void
        /// Called at the end of the engine's events, which comes before the engine stops its containers.
        let onEngineEnd: @NodeActor () -> Void
    }

    let saved: SavedNode
    /// Turns assigned tasks into containers.
    let worker: Worker
    var session = LeaderSession()

    private(set) lazy var certificate: CertificateRenewal = CertificateRenewal(
        of: saved, client: context.client, operations: context.operations, logger: context.environment.logger,
        runningManager: { [weak self] in self?.runningManager }, onChange: context.onChange)

    private(set) lazy var manager: ManagerSupervisor = ManagerSupervisor(
        of: saved, at: context.address, certificate: certificate, client: context.client, operations: context.operations,
        in: context.environment,
        listener: ManagerSupervisor.Listener(
            onChange: context.onChange, onSwarmChange: context.onSwarmChange,
            onRemoval: { [weak self] in await self?.roles.reapply() }))

    private(set) lazy var roles: RoleReconciler = RoleReconciler(
        of: saved, worker: worker, certificate: certificate, manager: manager, client: context.client,
        operations: context.operations, logger: context.environment.logger, onDemotion: context.onChange)

    private let gossip: GossipMonitor
    /// The node's key for encrypted networks; nil if it could not be made.
    private let tunnelKey: TunnelKey?
    private let context: Context
    private var workerTask: Task<Void, Never>?
    private var sessionTask: Task<Void, Never>?

    /// Starts the worker, and the agent that talks to the leader. The manager waits for `manager.start` or `manager.adopt`.
    init(_ record: NodeRecord, context: Context) {
        self.context = context
        saved = SavedNode(record, in: context.environment.files)
        tunnelKey = context.workers.loadTunnelKey()
        worker = context.workers.makeWorker(nodeID: record.nodeID, tunnelKey: tunnelKey)
        gossip = GossipMonitor(in: context.environment)
        let agent = Agent(
            context.client.host, worker: worker, group: context.environment.group, logger: context.environment.logger)
        workerTask = Task(executorPreference: Task.executor) { [worker] in await worker.run() }
        sessionTask = Task(executorPreference: Task.executor) { [worker] in
            await withDiscardingTaskGroup { group in
                // Ends when cancelled, or after it has reported that the node was removed.
                group.addTask { try? await agent.run() }
                group.addTask { await self.certificate.run() }
                group.addTask { await self.followGossipPort() }
                group.addTask { for await _ in worker.engineEnds.subscribe() { await context.onEngineEnd() } }
            }
        }
    }

    var record: NodeRecord { saved.record }
    var runningManager: ManagerRuntime? { manager.running }
    /// True while the agent has a session with the leader.
    var isConnected: Bool { session.isConnected }

    /// True if the node is a manager that cannot answer yet.
    var awaitsManager: Bool {
        guard record.role == .manager, manager.unsupported == nil else { return false }
        guard let runtime = runningManager else { return record.membership.hasStore || roles.isChanging }
        return runtime.manager.view.current == nil
    }

    /// Returns the most urgent reason why the node does not work, for `docker info`.
    func problem(with engine: EngineMonitor) -> String? {
        if let problem = certificate.problem ?? engine.incompatibility ?? session.refusal { return problem }
        if let reason = roles.lastError { return "the node cannot change its role yet: \(reason)" }
        return manager.unsupported.map { "\($0)" }
    }

    /// Returns the node's present state, for the leader.
    func report(with engine: EngineMonitor) -> NodeReport {
        var report = NodeReport(engine.description, of: record, isServing: runningManager != nil, tunnelKey: tunnelKey)
        report.failure = engine.failure ?? ""
        report.isIsolated = context.address.isLost || gossip.isBlocked
        if record.role == .manager {
            report.gossipAge = EngineOptions.start.map { .seconds(Date().timeIntervalSince($0)) } ?? .zero
        } else {
            report.gossipAge = session.age
        }
        return report
    }

    /// Interrupts operations that may wait long for other managers. Call `manager.start` after the operation that goes first.
    func interruptOperations() {
        manager.interruptStart()
        roles.interrupt()
    }

    /// Stops all parts. The files stay, and containers keep running. The caller must be an operation.
    func stop() async {
        manager.interruptStart()
        roles.stop()
        sessionTask?.cancel()
        workerTask?.cancel()
        await workerTask?.value
        await manager.stop(namingSuccessor: false)
    }

    /// Follows a change of the host's address. The caller must be an operation.
    func useNewAddress() async {
        guard saved.isActive else { return }
        let address = context.address
        let wasLost = address.isLost
        do {
            let moved = try address.follow(record.membership) { moved in try saved.updateMembership { $0 = moved } }
            // The store and the management server read their addresses only when they start.
            let stops = moved != nil || address.isLost && runningManager != nil
            if stops { await manager.stop(namingSuccessor: !address.isLost) }
            if stops || address.isLost != wasLost { context.onChange() }
        } catch {
            context.environment.logger.error("cannot save the node's new address", metadata: ["error": "\(error)"])
        }
        manager.start()
    }

    private func followGossipPort() async {
        guard context.workers.hasOverlayNetworks else { return }
        await gossip.run(desired: { saved.isActive && isConnected ? roles.desired : nil }, onChange: context.onChange)
    }
}
