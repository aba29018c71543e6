import DockerAPI
import SwarmManager
import SwarmStore
import SwarmSupport

/// The ways in which a client's request to a manager fails.
extension ClusterNode {
    /// The time after which Docker's engine gives up a request to the swarm.
    private nonisolated static let requestTimeout: Duration = .seconds(20)

    /// Docker's managers pass each request on to the leader. If that one is lost without a word, the request hangs until its timeout, even
    /// though another manager leads by then. The store would repeat the request instead, so it has to wait for the same leader.
    public nonisolated func serving<Value: Sendable>(_ request: () async throws -> Value) async throws -> Value {
        if let fullDisk = await fullDisk { throw fullDisk }
        let deadline = ContinuousClock.now + Self.requestTimeout
        let leader = await recipient()
        let gate: StoreGate.Wait = { try await self.wait(for: leader, until: deadline) }
        do {
            let value = try await StoreGate.$current.withValue(gate, operation: request)
            try await gate()
            return value
        } catch {
            if let fullDisk = await fullDisk { throw fullDisk }
            try await gate()
            throw error
        }
    }

    /// The error for a store that has ended, because its disk is full.
    var fullDisk: APIError? {
        get async {
            guard await state.node?.runningManager?.isDiskFull == true else { return nil }
            return .remote(
                .unknown,
                "the swarm cannot write to \(environment.files.stateDirectory): no space left on device. Free some space there")
        }
    }

    /// Returns the ID of the other manager that Docker would pass a request on to now.
    private func recipient() async -> String? {
        guard let node = state.node, let runtime = node.runningManager,
            let leader = runtime.manager.view.current?.leader?.nodeID, leader != runtime.nodeID
        else { return nil }
        guard leader == node.session.silentLeader else { return leader }
        // Once this manager has given the leader up, requests wait for the election.
        return (try? await runtime.members.status())?.leaderID == nil ? nil : leader
    }

    /// Waits while a leader is silent.
    private func wait(for leader: String?, until deadline: ContinuousClock.Instant) async throws {
        while let leader, state.node?.session.silentLeader == leader {
            guard .now < deadline else { throw APIError.remote(.deadlineExceeded, "context deadline exceeded") }
            try await Task.sleep(for: Timeouts.ofThisHost.leaderCheck)
        }
    }
}
