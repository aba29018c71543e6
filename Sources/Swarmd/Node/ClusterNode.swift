import Basics
import DockerAPI
import Logging
import NIOPosix
import SwarmAgent
import SwarmGateway
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSupport

/// A node's part in a swarm: owns the membership state, and orders the operations that change it.
///
/// ```
/// inactive ──init──▶ active                                               NewSwarm
/// inactive ──join──▶ joining ──admitted by a manager──▶ active            JoinAttempt
/// active ──init --force-new-cluster──▶ active                             ForcedCluster
/// active ──removed by a manager──▶ removed
/// any state ──leave──▶ inactive
/// any state ──engine stops──▶ stopped ──engine starts──▶ as after a restart
///
/// after a restart:   inactive,   active,   failed,                        Resumption
///                    locked ──unlock──▶ active
/// ```
///
/// The types on the right prepare a `NodeRecord`. From it, an `ActiveNode` runs the worker, the agent and the manager.
///
/// `NodeFiles` survives a restart: membership, certificate and keys, the store's data, assigned tasks. A restarted node resumes from
/// them without asking a manager. Its containers have kept running.
///
/// Operations that change the state (init, join, leave, unlock, role changes, renewals) run one at a time, in `operations`. Those that
/// may wait long for other managers can be interrupted. Requests are answered at any time, from the present state. Two changes happen
/// outside of `operations`, so check the state again after each `await`: the agent may report a removal at any time, and a join goes on
/// after its request has timed out.
@NodeActor
public final class ClusterNode {
    private(set) var state = MembershipState.inactive {
        didSet { if oldValue.node !== state.node { oldValue.node?.saved.close() } }
    }

    let environment: NodeEnvironment
    let engine: EngineMonitor
    private let address: AdvertisedAddress
    private let workers: WorkerFactory
    private let directory: StateDirectory?
    private let joinLimits: JoinLimits
    private let operations = OperationLock()
    private let swarmEvents = Broadcast<SwarmEvent>(buffering: .bufferingOldest(1024))
    private let nodeReports = Broadcast<NodeReport>(buffering: .bufferingNewest(1))

    /// - Parameters:
    ///   - checkEngine: returns true if the engine responds. Called every second.
    ///   - describe: reads the host's and the engine's description. Called from time to time.
    public nonisolated init(
        _ configuration: Configuration, group: MultiThreadedEventLoopGroup, logger: Logger,
        now: @escaping @Sendable () -> Timestamp, checkEngine: @escaping @Sendable () async -> Bool = { true },
        describe: @escaping @Sendable () async -> SwarmNode.Description
    ) {
        let environment = NodeEnvironment(
            files: NodeFiles(
                stateDirectory: configuration.stateDirectory, runDirectory: configuration.runDirectory,
                credentialsLink: configuration.certificatesLink),
            group: group, logger: logger,
            hostNetworks: { configuration.hasOverlayNetworks ? HostNetworks.current() : [] }, now: now)
        let engine = EngineMonitor(check: checkEngine, describe: describe, logger: logger)
        self.environment = environment
        self.engine = engine
        address = AdvertisedAddress(logger: logger)
        workers = WorkerFactory(
            engineSocket: configuration.engineSocket, hasOverlayNetworks: configuration.hasOverlayNetworks, engine: engine,
            environment: environment)
        directory = configuration.openedDirectory
        joinLimits = configuration.joinLimits
    }

    var reservations: AddressReservations { AddressReservations(client: client, logger: logger) }
    private var client: ManagerClient { ManagerClient(host: self, group: environment.group) }
    private var files: NodeFiles { environment.files }
    private var logger: Logger { environment.logger }

    // MARK: Starting and stopping

    /// Resumes the node's part in its swarm. Earlier requests would find the node in no swarm.
    public func resume() async { await operations.with { await self.resumeFromFiles() } }

    /// Runs the node until cancelled.
    public func run() async {
        let engineChecks = Task(executorPreference: Task.executor) { await self.followEngine() }
        let addressChecks = Task(executorPreference: Task.executor) { await self.followAddress() }
        let stopped = AsyncStream<Void>.makeStream()
        await withTaskCancellationHandler {
            for await _ in stopped.stream {}
        } onCancel: {
            stopped.continuation.finish()
        }
        engineChecks.cancel()
        addressChecks.cancel()
        await stop()
    }

    /// Stops all that runs for the node. The files stay.
    func stop() async {
        interruptOperations()
        await operations.with { await self.state.node?.stop() }
    }

    /// Interrupts operations that may wait long for managers.
    private func interruptOperations() {
        if case .joining(let attempt) = state { attempt.cancel() }
        state.node?.interruptOperations()
    }

    private func resumeFromFiles() async {
        var saved: Membership?
        address.recordEngineStart()
        do {
            saved = try files.membership()
            guard var membership = saved else { return try await reset() }
            try files.eraseBackups(except: membership.backup)
            membership = try address.follow(membership, save: files.save) ?? membership
            saved = membership
            let resumption = Resumption(of: membership, in: environment)
            if try resumption.isLocked {
                state = .locked(membership)
                await workers.stopContainersOfLockedNode()
            } else {
                activate(try resumption.record()).manager.start()
            }
        } catch {
            logger.error("cannot resume the node's part in the swarm", metadata: ["error": "\(error)"])
            state = .failed("\(error)", saved)
        }
    }

    /// Removes what is left of an interrupted attempt to enter a swarm, or of a membership whose files were deleted.
    private func reset() async throws {
        try files.eraseAll()
        await workers.removeLeftovers()
        state = .inactive
    }

    private func activate(_ record: NodeRecord) -> ActiveNode {
        let context = ActiveNode.Context(
            environment: environment, operations: operations, client: client, workers: workers, address: address,
            onChange: { self.report() }, onSwarmChange: { self.publish($0) },
            onEngineEnd: {
                // Not a child of the calling task, which ends with the node.
                Task(executorPreference: Task.executor) { await self.stopWithEngine() }
            })
        let node = ActiveNode(record, context: context)
        state = .active(node)
        do {
            try files.linkCredentials()
        } catch {
            logger.notice("cannot link the node's certificate", metadata: ["error": "\(error)"])
        }
        return node
    }

    // MARK: Entering a swarm

    public func initialize(_ request: SwarmInitRequest) async throws -> String {
        // If the other managers are lost for good, this one's start would wait for them forever.
        if request.forceNewCluster == true { state.node?.interruptOperations() } else { try state.requireInactive() }
        defer { state.node?.manager.start() }
        return try await operations.with { try await self.initializeSwarm(request) }
    }

    private func initializeSwarm(_ request: SwarmInitRequest) async throws -> String {
        if request.forceNewCluster == true, case .active(let node) = state { return try await forceNewCluster(request, on: node) }
        try state.requireInactive()
        try engine.requireCompatibility()
        let swarm = try NewSwarm(request, in: environment)
        let runtime = try await swarm.start(with: workers, describing: engine)
        await activate(swarm.record).manager.adopt(runtime)
        await runtime.waitUntilInformed()
        return swarm.record.nodeID
    }

    public func join(_ request: SwarmJoinRequest) async throws {
        try state.requireInactive()
        try await operations.with { try await self.joinSwarm(request) }
    }

    private func joinSwarm(_ request: SwarmJoinRequest) async throws {
        try state.requireInactive()
        try engine.requireCompatibility()
        let plan = try JoinPlan(request, on: .current())
        try files.eraseAll()
        let attempt = JoinAttempt(plan, limits: joinLimits, client: client, engine: engine, in: environment)
        state = .joining(attempt)
        try await attempt.run(activate: { try await self.completeJoin($0, manager: $1) }, onFailure: { self.abandonJoin() })
    }

    private func completeJoin(_ record: NodeRecord, manager runtime: ManagerRuntime?) async throws {
        let node = activate(record)
        if let runtime {
            await node.manager.adopt(runtime)
            await runtime.waitUntilInformed()
        }
        // The join is complete when the leader knows the node.
        while case .active = state, !state.hasSession, !Task.isCancelled { try await Task.sleep(for: Timeouts.ofThisHost.poll) }
    }

    private func abandonJoin() {
        guard case .joining = state else { return }
        try? files.eraseAll()
        state = .inactive
    }

    // MARK: Recovery and autolock

    private func forceNewCluster(_ request: SwarmInitRequest, on node: ActiveNode) async throws -> String {
        let former = node.record
        let cluster = try ForcedCluster(request, from: former, in: environment)
        address.forget()
        guard let parts = try ManagerRuntime.Parts.saved(for: cluster.record, in: environment) else { throw state.notManager }
        await node.stop()
        do {
            let runtime = try await cluster.start(parts)
            let manager = activate(cluster.record).manager
            await manager.adopt(runtime)
            // The user may power this manager off right after the answer.
            if let key = try? await runtime.manager.control.unlockKey() { manager.sealKeys(with: key.isEmpty ? nil : key) }
            return former.nodeID
        } catch {
            activate(former).manager.start()
            throw error
        }
    }

    public func unlock(_ key: String) async throws {
        try state.requireLocked()
        try await operations.with { try await self.unlockSwarm(with: key) }
    }

    private func unlockSwarm(with key: String) async throws {
        try await Resumption(of: try state.requireLocked(), in: environment).unlock(with: key) { record in
            let manager = activate(record).manager
            manager.start()
            // The next request is likely to need the manager. If the others are still locked, it starts in the background.
            try await manager.resume(within: .seconds(10))
        }
    }

    /// Seals a manager's keys on disk.
    ///
    /// - Parameter key: empty if autolock is off.
    func sealKeys(with key: String) async {
        await operations.with { await self.state.node?.manager.sealKeys(with: key.isEmpty ? nil : key) }
    }

    // MARK: Leaving a swarm

    public func leave(force: Bool) async throws {
        let isJoining = if case .joining = state { true } else { false }
        if force { interruptOperations() } else { try state.requireLeavable(force: false) }
        defer { state.node?.manager.start() }
        try await operations.with { try await self.leaveSwarm(force: force, wasJoining: isJoining) }
    }

    private func leaveSwarm(force: Bool, wasJoining: Bool) async throws {
        // The attempt to join may have ended when it was cancelled.
        if wasJoining, case .inactive = state { return }
        try state.requireLeavable(force: force)
        if case .joining(let attempt) = state {
            attempt.cancel()
            await attempt.waitUntilEnded()
        }
        // Docker's nodes do not announce it: they are down once their heartbeats are overdue.
        if case .active(let node) = state { await reservations.releaseAll(of: node.worker) }
        await state.node?.stop()
        let worker =
            state.node?.worker ?? workers.makeWorker(nodeID: state.record?.nodeID ?? "", tunnelKey: workers.loadTunnelKey())
        await worker.removeAll()
        do {
            try files.eraseAll()
        } catch {
            state = .failed("cannot erase the node's part in the swarm: \(error)", state.membership)
            throw error
        }
        state = .inactive
        address.forget()
    }

    public func removed() async {
        guard case .active(let node) = state else { return }
        logger.notice("a manager removed this node from the swarm")
        node.saved.markRemoved()
        state = .removed(node)
    }

    // MARK: Following the engine and the host

    /// Stops and resumes the node. Docker's Swarm mode is a part of the engine: it stops with it, and reads its files at each start.
    public func engineChanged(isRunning: Bool) async {
        if await needsStop(isEngineGone: !isRunning) { await stopWithEngine() }
        if isRunning { await resumeAfterEngine() }
    }

    private func followEngine() async {
        await engine.run { status in
            if status == .responding {
                await resumeAfterEngine()
            } else if await needsStop(isEngineGone: status == .gone) {
                await stopWithEngine()
            }
        } onChange: {
            report()
        }
    }

    private func needsStop(isEngineGone: Bool) async -> Bool {
        if isEngineGone, state.membership != nil { return true }
        return await directory?.isReplaced == true
    }

    private func stopWithEngine() async {
        interruptOperations()
        await operations.with { await self.enterStoppedState() }
    }

    private func resumeAfterEngine() async {
        guard case .stopped = state else { return }
        await operations.with { await self.leaveStoppedState() }
    }

    private func enterStoppedState() async {
        if case .stopped = state { return }
        if case .joining(let attempt) = state { await attempt.waitUntilEnded() }
        logger.notice("the node stops until its engine starts")
        await state.node?.stop()
        state = .stopped(state.membership)
    }

    private func leaveStoppedState() async {
        guard case .stopped(let membership) = state else { return }
        do {
            if await directory?.isReplaced == true {
                logger.notice("the node's files were deleted or replaced")
                try await directory?.open()
            }
            await resumeFromFiles()
        } catch {
            logger.error("cannot open the node's files", metadata: ["error": "\(error)"])
            state = .failed("\(error)", membership)
        }
    }

    /// Checks the host's address from time to time, until cancelled.
    private func followAddress() async {
        while !Task.isCancelled {
            try? await Task.sleep(for: .seconds(5))
            guard !Task.isCancelled, case .active(let node) = state else { continue }
            guard await node.record.membership.hasMoved() || address.isLost else { continue }
            state.node?.manager.interruptStart()
            await operations.with { await self.state.node?.useNewAddress() }
        }
    }

    // MARK: Reports and events

    public func reports() async -> AsyncStream<NodeReport> {
        _ = await engine.lastDescription()
        return nodeReports.subscribe(first: [currentReport])
    }

    public func events() async -> AsyncStream<SwarmEvent> { swarmEvents.subscribe() }

    private var currentReport: NodeReport {
        state.node?.report(with: engine) ?? NodeReport(description: engine.description, isServing: false)
    }

    private func report() { nodeReports.send(currentReport) }

    private func publish(_ change: SwarmChange) {
        swarmEvents.send(
            SwarmEvent(
                kind: change.kind.rawValue, action: change.action.rawValue, id: change.id, attributes: change.attributes,
                time: environment.now()))
    }
}
