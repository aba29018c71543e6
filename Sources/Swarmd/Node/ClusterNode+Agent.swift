import DockerAPI
import NIOSSL
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmSupport

extension ClusterNode: AgentHost {
    public func clientTLS() async throws -> NIOSSLContext {
        guard let credentials = state.record?.credentials else { throw APIError(503, "the node has no certificate") }
        return try ClientTLS.node(credentials)
    }

    public func managers() async -> [String] { Array(Set((state.membership?.managers ?? [:]).values)) }

    public func endpoint(of manager: String) async -> String {
        guard let membership = state.membership, manager == membership.advertiseAddress else { return manager }
        return membership.ownManager?.description ?? manager
    }

    public func sessionChanged(error: String?) async {
        state.updateNode { node in
            node.isConnected = error == nil
            guard error == nil else { return }
            node.refusal = nil
            node.firstSession = node.firstSession ?? .now
            if node.silentLeader == node.runningManager?.manager.view.current?.leader?.nodeID { node.silentLeader = nil }
        }
    }

    public func refused(_ reason: String) async {
        // The words of another release do not name the command that upgrades a swarm.
        let text = reason.contains("swarmd") ? UnsupportedVersion.otherRelease.description : reason
        guard text != state.node?.refusal else { return }
        logger.error("the leader refuses this node: \(text)")
        state.updateNode { $0.refusal = text }
    }

    public func leaderFellSilent(at address: String) async {
        guard let node = state.node, let id = node.record.membership.managers.first(where: { $0.value == address })?.key else {
            return
        }
        state.updateNode { $0.silentLeader = id }
        await node.agent.worker.avoid(silentLeader: id)
    }

    public func leaderIsBack() async {
        state.updateNode { $0.silentLeader = nil }
        await state.node?.agent.worker.forgetSilentLeader()
    }

    public func removed() async {
        guard case .active(let node) = state else { return }
        logger.notice("a manager removed this node from the swarm")
        state = .removed(node)
    }

    /// Asks the leader to wait for this node during an upgrade or a restart. Before another stop, the leader takes the node's
    /// tasks out of load balancing, as Docker's nodes do when they leave the gossip.
    public func announceStop(isUpgrade: Bool) async {
        guard state.hasSession else { return }
        if isUpgrade { await handOverLeadership() }
        do {
            try await makeAgent().announceStop(isUpgrade: isUpgrade)
            if !isUpgrade { try await Task.sleep(for: Timeouts.ofThisHost.drain) }
        } catch {
            logger.notice("stopping without the leader's knowledge", metadata: ["error": "\(error)"])
        }
    }

    /// Lets another manager lead, if this one does, and waits for a session with it. What a leader was told ends with its term.
    private func handOverLeadership() async {
        let timeouts = Timeouts.ofThisHost
        do {
            guard let runtime = state.node?.runningManager, let successor = try await runtime.successor() else { return }
            // The agent may notice only later that its session with this manager has ended.
            state.updateNode { $0.isConnected = false }
            try await runtime.members.moveLeader(to: successor, within: timeouts.connection)
            _ = try await hasSession(within: timeouts.leaderDiscovery)
        } catch {
            logger.notice("no other manager has taken over before the upgrade", metadata: ["error": "\(error)"])
        }
    }

    /// Waits for a session with the leader, and returns whether there is one.
    func hasSession(within limit: Duration) async throws -> Bool {
        let end = ContinuousClock.now + limit
        while !state.hasSession, .now < end { try await Task.sleep(for: Timeouts.ofThisHost.poll) }
        return state.hasSession
    }

    var managerClient: ManagerClient { ManagerClient(host: self, group: group) }

    /// - Parameter worker: nil for an agent that only notifies the leader.
    func makeAgent(_ worker: Worker? = nil) -> Agent { Agent(self, worker: worker, group: group, logger: logger) }

    /// - Parameter nodeID: empty if the certificate is sealed or lost. Such a worker can still remove the swarm's containers.
    func makeWorker(nodeID: String, tunnelKey: TunnelKey?) -> Worker {
        let configuration = Worker.Configuration(
            nodeID: nodeID, engineSocket: engineSocket, stateDirectory: files.tasks, runDirectory: files.taskFiles)
        let networks = makeDataPlane(nodeID: nodeID, tunnelKey: tunnelKey)
        return Worker(configuration, networks: networks, group: group, logger: logger, now: environment.now) {
            await self.lastDescription()
        }
    }

    private func makeDataPlane(nodeID: String, tunnelKey: TunnelKey?) -> any DataPlane {
        guard hasOverlayNetworks else { return NoDataPlane() }
        do {
            return try Overlay.ofThisHost(
                nodeID: nodeID, engineSocket: engineSocket, file: files.networks, routerNamespace: files.routerNamespace,
                tunnelKey: tunnelKey,
                hostAddresses: HostNetworks.singleAddresses, group: group, logger: logger)
        } catch {
            logger.error("overlay networks are unavailable on this node", metadata: ["error": "\(error)"])
            return NoDataPlane()
        }
    }

    /// Returns the node's key for encrypted networks, made if necessary; nil if that fails.
    func loadTunnelKey() -> TunnelKey? {
        do {
            try files.makeDirectory(files.runDirectory)
            return try TunnelKey.loadOrCreate(at: files.tunnelKey)
        } catch {
            logger.error("encrypted networks are unavailable on this node", metadata: ["error": "\(error)"])
            return nil
        }
    }
}
