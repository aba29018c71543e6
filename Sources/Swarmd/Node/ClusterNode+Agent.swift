import DockerAPI
import NIOSSL
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmSupport

/// The agent's calls, which go to the parts of the active node.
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

    public func apply(_ desired: DesiredNodeState) async { await state.node?.roles.apply(desired) }

    public func sessionChanged(error: String?) async {
        guard let node = state.node else { return }
        guard error == nil else { return node.session.disconnect() }
        node.session.connect(to: node.runningManager?.manager.view.current?.leader?.nodeID)
    }

    public func refused(_ reason: String) async {
        guard let text = state.node?.session.refuse(for: reason) else { return }
        environment.logger.error("the leader refuses this node: \(text)")
    }

    public func leaderFellSilent(at address: String) async {
        guard let node = state.node, let id = node.record.membership.managers.first(where: { $0.value == address })?.key else {
            return
        }
        node.session.silentLeader = id
        await node.worker.avoid(silentLeader: id)
    }

    public func leaderIsBack() async {
        state.node?.session.silentLeader = nil
        await state.node?.worker.forgetSilentLeader()
    }

    /// Asks the leader to wait for this node during an upgrade or a restart. Before another stop, the leader takes the node's
    /// tasks out of load balancing, as Docker's nodes do when they leave the gossip.
    public func announceStop(isUpgrade: Bool) async {
        guard state.hasSession else { return }
        if isUpgrade { await handOverLeadership() }
        do {
            try await Agent(self, worker: nil, group: environment.group, logger: environment.logger)
                .announceStop(isUpgrade: isUpgrade)
            if !isUpgrade { try await Task.sleep(for: Timeouts.ofThisHost.drain) }
        } catch {
            environment.logger.notice("stopping without the leader's knowledge", metadata: ["error": "\(error)"])
        }
    }

    /// Lets another manager lead, if this one does, and waits for a session with it. What a leader was told ends with its term.
    private func handOverLeadership() async {
        let timeouts = Timeouts.ofThisHost
        do {
            guard let runtime = state.node?.runningManager, let successor = try await runtime.successor() else { return }
            // The agent may notice only later that its session with this manager has ended.
            state.node?.session.disconnect()
            try await runtime.members.moveLeader(to: successor, within: timeouts.connection)
            _ = try await hasSession(within: timeouts.leaderDiscovery)
        } catch {
            environment.logger.notice("no other manager has taken over before the upgrade", metadata: ["error": "\(error)"])
        }
    }

    /// Waits for a session with the leader, and returns whether there is one.
    func hasSession(within limit: Duration) async throws -> Bool {
        let end = ContinuousClock.now + limit
        while !state.hasSession, .now < end { try await Task.sleep(for: Timeouts.ofThisHost.poll) }
        return state.hasSession
    }
}
