import DockerAPI
import SwarmManager

/// The requests that each state refuses, in Docker's words.
@NodeActor
extension MembershipState {
    func requireInactive() throws {
        if case .stopped = self { throw APIError.engineStopped }
        guard case .inactive = self else {
            throw APIError(
                503,
                "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one.")
        }
    }

    @discardableResult
    func requireLocked() throws -> Membership {
        if case .locked(let membership) = self { return membership }
        if case .inactive = self { throw notManager }
        throw APIError(409, "swarm is not locked")
    }

    /// - Throws: the refusal if the node is in no swarm, or leaves only by force.
    func requireLeavable(force: Bool) throws {
        switch self {
        case .inactive: throw APIError(503, "This node is not part of a swarm")
        case .stopped: throw APIError.engineStopped
        case .locked where !force:
            throw APIError(
                503, "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.")
        case .active(let node) where !force && node.record.role == .manager:
            throw APIError(503, leaveWarning(for: node.runningManager?.manager.view.current))
        case .joining, .locked, .active, .removed, .failed: break
        }
    }

    /// The refusal of requests that only managers answer.
    var notManager: APIError {
        let text = "This node is not a swarm manager. "
        guard case .active(let node) = self else {
            return APIError(
                503,
                text
                    + "Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm and try again.")
        }
        if let error = node.manager.unsupported { return APIError(503, text + "The reason: \(error)") }
        if node.record.role == .manager {
            let reason = node.roles.lastError.map { " The reason: \($0)" } ?? ""
            return APIError(503, text + "Manager is being prepared or has trouble connecting to the cluster." + reason)
        }
        return APIError(
            503,
            text
                + "Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or "
                + "promote the current node to a manager.")
    }

    /// The refusal of a manager that is to leave without `--force`.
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

extension APIError {
    static let engineStopped = APIError(503, EngineMonitor.failureText)
    static let locked = APIError(
        503, "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker swarm unlock\" to unlock it."
    )
}
