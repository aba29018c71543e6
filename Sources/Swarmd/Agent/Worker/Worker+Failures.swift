import DockerAPI
import SwarmModel
import SwarmRPC
import SwarmSupport

/// The state that a worker needs to fail where Docker fails.
extension Worker {
    public func follow(_ desired: DesiredNodeState) async {
        isUnavailable = desired.isUnavailable
        guard desired.isolatedNodes != isolatedNodes else { return }
        isolatedNodes = desired.isolatedNodes
        if isComplete { await publishNetworks() }
    }

    /// Checks that a container may start in swarm networks, or join one. Docker schedules a task for that, which needs an active node.
    public func checkAvailability() throws(APIError) {
        guard isUnavailable else { return }
        logger.notice("refused a container in a swarm network, because this node is paused or drained")
        throw APIError(
            500,
            "attaching to network failed, make sure your network options are correct and check manager logs: context deadline exceeded"
        )
    }

    /// Removes a container that the engine's shutdown has stopped, and those of all tasks that had ended before.
    ///
    /// Docker removes them, with their logs and anonymous volumes, while it shuts down. Its API is closed by then, so the worker that
    /// begins with the next engine catches up. A container that stays here goes with its task.
    func removeAfterShutdown(_ container: String) {
        let ended = hasClearedHistory ? [] : entries.values.map(\.task.status).filter(\.state.isTerminal)
        hasClearedHistory = true
        Task { [engine] in
            try? await engine.remove(container)
            for id in ended.compactMap(\.container?.id) where (try? await engine.hasStoppedForShutdown(id)) == true {
                try? await engine.remove(id)
            }
        }
    }

    // MARK: Networks whose tasks are stopping

    /// The networks in which this node has tasks that have yet to go. Docker lists them until then, even if they were removed.
    public var occupiedNetworks: [NetworkResource] {
        occupiedNetworkIDs.compactMap { id in
            nodeNetworks.networks[id].map { nodeNetworks.resource($0, verbose: false) } ?? formerNetworks[id]
        }
    }

    private var occupiedNetworkIDs: Set<String> {
        let tasks = entries.values.map(\.task).filter { !$0.status.state.isTerminal || $0.desiredState == .remove }
        return Set(tasks.flatMap(\.networks).map(\.networkID))
    }

    /// Remembers the occupied networks that an assignment removes.
    func recordFormerNetworks(before next: NodeNetworks) {
        guard Set(next.networks.keys) != Set(nodeNetworks.networks.keys) else { return }
        let former = occupiedNetworks.filter { next.networks[$0.id] == nil }
        formerNetworks = Dictionary(uniqueKeysWithValues: former.map { ($0.id, $0) })
    }

    // MARK: Silent leaders and isolated nodes

    /// Returns the networks as Docker's gossip would show them now. The result must not be kept, because the nodes can return.
    func withoutUnreachableTasks(_ networks: NodeNetworks) -> NodeNetworks {
        let networks = networks.separating(isolatedNodes, seenFrom: configuration.nodeID)
        return silentLeader.map { networks.avoiding(node: $0.nodeID) } ?? networks
    }

    /// Sends no new connections to the tasks of a leader that has fallen silent.
    ///
    /// Docker's nodes notice that through their gossip, and need not wait for the election.
    public func avoid(silentLeader nodeID: String) async {
        guard isComplete, nodeID != configuration.nodeID else { return }
        silentLeader?.end?.cancel()
        silentLeader = (nodeID, nil)
        await publishNetworks()
    }

    /// Ends the suspicion once the present leader has had the time to judge that node.
    func leaveSilentLeaderToSuccessor() {
        guard silentLeader != nil, silentLeader?.end == nil else { return }
        silentLeader?.end = Task(executorPreference: Task.executor) {
            try await Task.sleep(for: Timeouts.ofThisHost.leaderDiscovery * 1.5)
            await self.forgetSilentLeader()
        }
    }

    public func forgetSilentLeader() async {
        guard !hasEnded, let silent = silentLeader else { return }
        defer { silent.end?.cancel() }
        silentLeader = nil
        await publishNetworks()
    }
}

extension NodeNetworks {
    /// Returns the networks without the endpoints that a node cannot know, because it or their own node is isolated.
    func separating(_ isolated: Set<String>, seenFrom node: String) -> NodeNetworks {
        guard !isolated.isEmpty else { return self }
        var networks = self
        networks.endpoints = endpoints.filter { $0.value.nodeID == node || isolated.isDisjoint(with: [node, $0.value.nodeID]) }
        return networks
    }

    /// Returns the networks with the tasks of a node marked as not ready. A service keeps them if it has no others, because the
    /// suspicion may be wrong.
    func avoiding(node: String) -> NodeNetworks {
        let others = Set(endpoints.values.filter { $0.isReady && $0.nodeID != node }.map(\.serviceID)).subtracting([""])
        var networks = self
        for (key, endpoint) in endpoints where endpoint.nodeID == node && others.contains(endpoint.serviceID) {
            networks.endpoints[key]?.isReady = false
        }
        return networks
    }
}
