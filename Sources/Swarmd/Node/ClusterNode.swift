import Basics
import DockerAPI
import FoundationEssentials
import IPAddresses
import Logging
import NIOPosix
import SwarmAgent
import SwarmGateway
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmSupport

/// A node's part in a swarm: joins and leaves, runs the agent and the manager, and resumes after a restart.
///
/// ```
/// inactive ──init──▶ active
/// inactive ──join──▶ joining ──admitted by a manager──▶ active
/// active ──removed by a manager──▶ removed
/// any state ──leave──▶ inactive
/// any state ──engine stops──▶ stopped ──engine starts──▶ as after a restart      (see ClusterNode+Engine.swift)
///
/// after a restart:   inactive,   active,   failed,
///                    locked ──unlock──▶ active
/// ```
///
/// `MembershipState` holds the data of each state.
///
/// An active node runs a worker, which turns assigned tasks into containers, and an agent, which talks to the leader. The leader also
/// decides whether the node is a manager. The node then gets a new certificate, and joins the store or gives up its part in it.
///
/// `NodeFiles` survives a restart: membership, certificate and keys, the store's data, assigned tasks. A restarted node resumes from
/// them without asking a manager. Its containers have kept running.
///
/// Operations that change the state (init, join, leave, unlock, role changes, renewals) run one at a time, in `operations`. Those that
/// may wait long for other managers can be interrupted. Requests are answered at any time, from the present state. Two changes happen
/// outside of `operations`, so check the state again after each `await`: the agent may report a removal at any time, and a join goes on
/// after its request has timed out.
public actor ClusterNode {
    public struct Configuration: Sendable {
        /// Directory for persistent state, such as `/var/lib/docker/swarm`.
        public var stateDirectory: String
        /// Directory for runtime files, cleared on reboot, such as `/run/swarmd`.
        public var runDirectory: String
        /// Docker Engine's own socket.
        public var engineSocket: String
        /// Path for a link to the folder with the node's certificate while the node is in a swarm; nil for none.
        public var certificatesLink: String?
        /// The opened `stateDirectory`, if the node is to notice that it was replaced.
        public var openedDirectory: StateDirectory?
        /// False in tests, which must not change the host's network.
        var hasOverlayNetworks = true
        var joinLimits = JoinLimits()

        public init(
            stateDirectory: String, runDirectory: String, engineSocket: String = "/run/swarmd/engine.sock",
            certificatesLink: String? = nil
        ) {
            self.stateDirectory = stateDirectory
            self.runDirectory = runDirectory
            self.engineSocket = engineSocket
            self.certificatesLink = certificatesLink
        }
    }

    let engineSocket: String
    let directory: StateDirectory?
    let hasOverlayNetworks: Bool
    let joinLimits: JoinLimits
    let environment: ManagerRuntime.Environment
    let operations = OperationLock()
    let swarmEvents = Broadcast<SwarmEvent>(buffering: .bufferingOldest(1024))
    private let nodeReports = Broadcast<NodeReport>(buffering: .bufferingNewest(1))
    private let describe: @Sendable () async -> SwarmNode.Description
    private let checkEngine: @Sendable () async -> Bool

    var state = MembershipState.inactive
    /// True while this node lacks the address at which the others know it. Its containers are cut off meanwhile,
    /// and its store does not run.
    var hasLostAddress = false
    /// The host's addresses when the node last resumed from its files, as it does at each start of the engine.
    private(set) var addressesAtStart = HostAddresses([])
    private var description = SwarmNode.Description()
    private var hasEngineFailed = false
    /// The reason why the engine cannot be in the swarm, as last reported.
    private(set) var incompatibility: String?

    /// - Parameters:
    ///   - checkEngine: returns true if the engine responds. Called every second.
    ///   - describe: reads the host's and the engine's description. Called from time to time.
    public init(
        _ configuration: Configuration, group: MultiThreadedEventLoopGroup, logger: Logger,
        now: @escaping @Sendable () -> Timestamp, checkEngine: @escaping @Sendable () async -> Bool = { true },
        describe: @escaping @Sendable () async -> SwarmNode.Description
    ) {
        engineSocket = configuration.engineSocket
        hasOverlayNetworks = configuration.hasOverlayNetworks
        directory = configuration.openedDirectory
        joinLimits = configuration.joinLimits
        environment = ManagerRuntime.Environment(
            files: NodeFiles(
                stateDirectory: configuration.stateDirectory, runDirectory: configuration.runDirectory,
                credentialsLink: configuration.certificatesLink),
            group: group, logger: logger,
            hostNetworks: { configuration.hasOverlayNetworks ? HostNetworks.current() : [] }, now: now)
        self.describe = describe
        self.checkEngine = checkEngine
    }

    var files: NodeFiles { environment.files }
    var group: MultiThreadedEventLoopGroup { environment.group }
    var logger: Logger { environment.logger }
    func now() -> Timestamp { environment.now() }

    /// Resumes the node's part in its swarm. Earlier requests would find the node in no swarm.
    public func resume() async { await operations.with { await self.resumeFromFiles() } }

    /// Runs the node until cancelled.
    public func run() async {
        let refreshing = Task(executorPreference: Task.executor) { await self.followEngine() }
        let following = Task(executorPreference: Task.executor) { await self.followHost() }
        let stopped = AsyncStream<Void>.makeStream()
        await withTaskCancellationHandler {
            for await _ in stopped.stream {}
        } onCancel: {
            stopped.continuation.finish()
        }
        refreshing.cancel()
        following.cancel()
        cancelJoin()
        interruptOperations()
        await operations.with { await self.stopNode() }
    }

    // MARK: Starting and stopping

    func resumeFromFiles() async {
        var saved: Membership?
        addressesAtStart = .current()
        do {
            saved = try files.membership()
            guard var membership = saved else { return try await reset() }
            try files.eraseBackups(except: membership.backup)
            membership = try saveAddressChange(of: membership) ?? membership
            saved = membership
            if try isLocked(membership) {
                state = .locked(membership)
                await stopContainersOfLockedNode()
            } else {
                try resume(membership, unlockKey: nil)
            }
        } catch {
            logger.error("cannot resume the node's part in the swarm", metadata: ["error": "\(error)"])
            state = .failed("\(error)", saved)
        }
    }

    /// Removes what is left of an interrupted attempt to enter a swarm, or of a membership whose files were deleted.
    private func reset() async throws {
        try files.eraseAll()
        if hasOverlayNetworks, await Worker.hasLeftovers(engineSocket: engineSocket, group: group) {
            await makeWorker(nodeID: "", tunnelKey: nil).removeAll()
        }
        state = .inactive
    }

    /// Activates a node that is in a swarm already. It renews its certificate if that has expired.
    ///
    /// - Throws: if the saved keys cannot be used; the state is unchanged then.
    func resume(_ membership: Membership, unlockKey: UnlockKey?) throws {
        if let backup = membership.backup { try restoreKeys(from: backup, for: membership, unlockKey: unlockKey) }
        guard let credentials = try files.credentialFolder.load(unlockKey: unlockKey) else {
            throw APIError(500, "the node's certificate is missing from \(files.credentials): leave the swarm and join it again")
        }
        var record = NodeRecord(credentials: credentials, membership: membership, unlockKey: unlockKey)
        // swarmd may have ended while the node became a worker.
        if !membership.hasStore { try eraseStoreFiles(of: &record) }
        activate(record)
        startManager()
    }

    /// Starts the worker and the agent of a node in a swarm.
    func activate(_ record: NodeRecord) {
        let tunnelKey = loadTunnelKey()
        let worker = makeWorker(nodeID: record.nodeID, tunnelKey: tunnelKey)
        let agent = makeAgent(worker)
        let running = RunningAgent(worker) {
            await withDiscardingTaskGroup { group in
                // Ends when cancelled, or after it has reported that the node was removed.
                group.addTask { try? await agent.run() }
                group.addTask { await self.renewCertificates() }
                group.addTask { await self.followGossipPort() }
                group.addTask { for await _ in worker.engineEnds.subscribe() { await self.engineEnded() } }
            }
        }
        state = .active(ActiveNode(record, tunnelKey: tunnelKey, agent: running))
        do {
            try files.linkCredentials()
        } catch {
            logger.notice("cannot link the node's certificate", metadata: ["error": "\(error)"])
        }
    }

    /// Interrupts operations that may wait long for other managers. Call `startManager` after the operation that goes first.
    func interruptOperations() {
        interruptManagerStart()
        state.updateNode { node in
            node.roleChange?.cancel()
            node.roleChange = nil
        }
    }

    /// Stops all that runs for the node. The files stay.
    func stopNode() async {
        guard let agent = state.node?.agent else { return }
        interruptOperations()
        state.updateNode { $0.desired = nil }
        await agent.stop()
        await stopManager(namingSuccessor: false)
    }

    // MARK: Reports to the leader

    /// Reports changes of the engine's description, and its failure.
    private func followEngine() async {
        var health = EngineHealth()
        var nextDescription = ContinuousClock.now
        while !Task.isCancelled {
            let responds = await checkEngine()
            guard !Task.isCancelled else { return }
            if responds {
                await resumeAfterEngine()
            } else if await needsStop(isEngineGone: hasEngineFailed || !EngineOptions.isRunning) {
                await stopWithEngine()
            }
            health.record(responds: responds, now: .now)
            if health.hasFailed != hasEngineFailed {
                hasEngineFailed = health.hasFailed
                logger.notice("\(hasEngineFailed ? Self.engineFailure : "the Docker Engine on this node responds again")")
                report()
            }
            if responds, description.engine == nil || nextDescription <= .now {
                nextDescription = .now + Timeouts.ofThisHost.engineDescription
                let new = await describe()
                let problem = EngineOptions.ofThisHost().incompatibility
                if new != description || problem != incompatibility {
                    (description, incompatibility) = (new, problem)
                    report()
                }
            } else if !responds {
                // It may return with another version or other labels.
                nextDescription = .now
            }
            try? await Task.sleep(for: responds ? Timeouts.ofThisHost.engineCheck : EngineHealth.interval)
        }
    }

    static let engineFailure = "the Docker Engine on this node does not respond"

    /// Returns the last description, or a new one if there is none yet.
    func lastDescription() async -> SwarmNode.Description {
        description.hostname == nil ? await newDescription() : description
    }

    /// Returns a new description. A node needs one to enter a swarm: a machine that was copied while running may have just got its name.
    func newDescription() async -> SwarmNode.Description {
        description = await describe()
        return description
    }

    private var currentReport: NodeReport {
        guard let node = state.node else { return NodeReport(description: description, isServing: false) }
        var report = NodeReport(
            description, of: node.record, isServing: node.runningManager != nil, tunnelKey: node.tunnelKey)
        report.failure = hasEngineFailed ? Self.engineFailure : incompatibility ?? ""
        report.isIsolated = hasLostAddress || node.isGossipBlocked
        if node.record.role == .manager {
            report.gossipAge = EngineOptions.start.map { .seconds(Date().timeIntervalSince($0)) } ?? .zero
        } else {
            report.gossipAge = node.firstSession.map { .now - $0 } ?? .zero
        }
        return report
    }

    /// Reports the node's present state to the leader.
    func report() { nodeReports.send(currentReport) }

    public func reports() async -> AsyncStream<NodeReport> {
        _ = await lastDescription()
        return nodeReports.subscribe(first: [currentReport])
    }
}

extension NodeReport {
    init(_ description: SwarmNode.Description, of record: NodeRecord, isServing: Bool, tunnelKey: TunnelKey?) {
        let credentials = record.credentials
        self.init(
            description: description, address: HostPort(record.membership.advertiseAddress), isServing: isServing,
            dataPath: IPAddress(record.membership.dataPathAddress), tunnelKey: tunnelKey?.publicBytes ?? [])
        self.description.tlsInfo = TLSInfo(credentials.identity.issuer, trustRoot: credentials.roots.pem)
    }
}
