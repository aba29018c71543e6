import DockerAPI
import SwarmManager
import SwarmModel

extension ClusterNode {
    /// - Throws: the refusal if the node leaves only by force, or is in no swarm.
    func requireLeavable() throws {
        switch state {
        case .inactive: throw notInSwarm
        case .stopped: throw APIError.engineStopped
        case .locked:
            throw APIError(
                503, "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.")
        case .active(let node) where node.record.role == .manager:
            throw APIError(503, leaveWarning(for: node.runningManager?.manager.view.current))
        case .joining, .active, .removed, .failed: break
        }
    }

    private var notInSwarm: APIError { APIError(503, "This node is not part of a swarm") }

    func leaveSwarm(force: Bool) async throws {
        if !force { try requireLeavable() }
        if case .inactive = state { throw notInSwarm }
        if case .stopped = state { throw APIError.engineStopped }
        if case .joining(let attempt) = state {
            attempt.task.cancel()
            _ = await attempt.task.result
        }
        // A join may have succeeded just before it was cancelled.
        if case .active(let node) = state { await announceLeave(of: node) }
        await stopNode()
        let worker =
            state.node?.agent.worker
            ?? makeWorker(nodeID: state.record?.nodeID ?? "", tunnelKey: loadTunnelKey())
        await worker.removeAll()
        do {
            try files.eraseAll()
        } catch {
            state = .failed("cannot erase the node's part in the swarm: \(error)", state.membership)
            throw error
        }
        (state, hasLostAddress) = (.inactive, false)
    }

    /// Tells the managers, if they can be reached. Docker's nodes do not: they are down once their heartbeats are overdue.
    private func announceLeave(of node: ActiveNode) async {
        await releaseAllAddresses()
        guard !state.isFaithful else { return }
        do {
            if let runtime = node.runningManager {
                try await withdraw(runtime, id: node.record.nodeID)
            } else {
                try await makeAgent().leave()
            }
        } catch {
            logger.notice(
                "left the swarm without reaching a manager: the node will be shown as down", metadata: ["error": "\(error)"])
        }
    }

    /// Removes this manager from the store, so that it does not count towards the quorum of the others.
    private func withdraw(_ runtime: ManagerRuntime, id: String) async throws {
        guard let state = runtime.manager.view.current, let node = state.nodes[id]?.value, let part = node.manager else { return }
        guard state.managers.contains(where: { $0.id != id }),
            Quorum(state.managers).survivesRemoval(of: node, voters: try await runtime.members.voters())
        else { return }
        if let successor = try await runtime.successor() { try await runtime.members.transferLeadership(to: successor) }
        try await ClusterStore(runtime.store).markAsLeft(id, now: now())
        logger.notice("\(Kindness.leaveWithoutDemotion)")
        try await runtime.members.remove(part.member)
    }

    /// The refusal of a manager that is to leave without `--force`, in Docker's words.
    private func leaveWarning(for state: ClusterState?) -> String {
        var text = "You are attempting to leave the swarm on a node that is participating as a manager. "
        let way =
            "The only way to restore a swarm that has lost consensus is to reinitialize it with `--force-new-cluster`. "
            + "Use `--force` to suppress this message."
        guard let state else { return text + "Doing so may lose the consensus of your cluster. " + way }
        let all = state.managers.count
        let reachable = state.managers.count { $0.manager?.reachability == .reachable }
        let unreachable = all - reachable
        if reachable == 1 && unreachable == 0 {
            return text
                + "Removing the last manager erases all current state of the swarm. Use `--force` to ignore this message. "
        }
        if reachable - 2 <= unreachable {
            text +=
                "Removing this node leaves \(reachable - 1) managers out of \(all). "
                + "Without a Raft quorum your swarm will be inaccessible. "
        }
        return text + way
    }
}
