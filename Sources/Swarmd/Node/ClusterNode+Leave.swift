import DockerAPI
import SwarmManager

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
        // Docker's nodes do not announce it: they are down once their heartbeats are overdue.
        if case .active = state { await releaseAllAddresses() }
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
