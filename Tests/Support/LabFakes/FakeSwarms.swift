import DockerAPI
import Foundation
import LabCore
import LabFile
import MachineHost
import Synchronization

/// The swarms of a ``FakeFleet``, in memory.
package final class FakeSwarms: Sendable {
    package struct Cluster: Sendable {
        package var nodes: [SwarmNode] = []
        package var spec: SwarmSpec?
    }
    package struct Membership {
        package var cluster: String
        package var nodeID: String
    }
    package struct State {
        package var clusters: [String: Cluster] = [:]
        /// By machine.
        package var members: [String: Membership] = [:]
        package var counter = 0
        package var off: Set<String> = []
        package var services: [SwarmService] = []
        package var tasks: [SwarmTask] = []
        package var calls: [String] = []
        /// Machines whose join succeeds in the background, after the engine has reported a timeout.
        package var slow: Set<String> = []
        /// The number of joins that fail in the background, by machine.
        package var failingJoins: [String: Int] = [:]
        /// The number of further times that a manager reports itself as one of a swarm without a quorum.
        package var leaderlessInfos: [String: Int] = [:]
        /// Machines that have to leave after a failed join.
        package var failed: Set<String> = []
        /// The number of node lists in which the node of a machine is still reported as down.
        package var late: [String: Int] = [:]
        /// The number of requests for `docker info`, by machine.
        package var infoRequests: [String: Int] = [:]
        /// The number of those requests that the engine does not answer in time, by machine.
        package var unansweredInfos: [String: Int] = [:]
        package var checkpoints: [String: Snapshot] = [:]
    }
    package struct Snapshot {
        package var clusters: [String: Cluster]
        package var members: [String: Membership]
        package var off: Set<String>
        package var services: [SwarmService]
        package var tasks: [SwarmTask]
    }

    package let state = Mutex(State())

    package var calls: [String] { state.withLock { $0.calls } }

    /// Switches a machine on or off, which makes its node ready or down.
    package func power(_ machine: String, on: Bool) {
        state.withLock {
            if on { $0.off.remove(machine) } else { $0.off.insert(machine) }
            $0.mark(machine, on ? "ready" : "down")
        }
    }

    package func checkpoint(_ checkpoint: String) {
        state.withLock {
            $0.checkpoints[checkpoint] = Snapshot(
                clusters: $0.clusters, members: $0.members, off: $0.off, services: $0.services, tasks: $0.tasks)
        }
    }

    package func rewind(to checkpoint: String) {
        state.withLock {
            guard let saved = $0.checkpoints[checkpoint] else { return }
            ($0.clusters, $0.members, $0.off) = (saved.clusters, saved.members, saved.off)
            ($0.services, $0.tasks) = (saved.services, saved.tasks)
        }
    }

    /// Removes a machine. Its node stays in the swarm and is down.
    package func remove(_ machine: String) {
        state.withLock {
            $0.mark(machine, "down")
            $0.members[machine] = nil
        }
    }
}

extension FakeSwarms.State {
    package mutating func mark(_ machine: String, _ nodeState: String) {
        guard let member = members[machine],
            let index = clusters[member.cluster]?.nodes.firstIndex(where: { $0.id == member.nodeID })
        else { return }
        clusters[member.cluster]?.nodes[index].status.state = nodeState
    }

    package mutating func enter(_ machine: String, _ address: String, cluster: String, role: TopologyMachine.Role) {
        counter += 1
        let id = "node\(counter)"
        let isFirst = clusters[cluster]?.nodes.isEmpty ?? true
        members[machine] = .init(cluster: cluster, nodeID: id)
        clusters[cluster]?.nodes.append(
            SwarmNode(id: id, hostname: machine, role: role, address: address, isLeader: role == .manager && isFirst))
    }
}

/// The swarm API of a machine in memory.
package struct FakeSwarmControl: SwarmClient {
    package let name: String
    package let address: String
    package let swarms: FakeSwarms

    private func asManager<Value>(_ body: (inout FakeSwarms.State, String) throws -> Value) throws -> Value {
        try swarms.state.withLock { state in
            guard let member = state.members[name],
                state.clusters[member.cluster]?.nodes.first(where: { $0.id == member.nodeID })?.role == .manager
            else {
                let hint = state.members[name] == nil ? "" : " Worker nodes can't be used to view or modify cluster state."
                throw FakeError("This node is not a swarm manager.\(hint)")
            }
            return try body(&state, member.cluster)
        }
    }

    package func follow(_ changed: @escaping @Sendable () -> Void) async throws { try await Time.sleep(for: .seconds(3600)) }

    package func info() async throws -> SwarmInfo {
        try swarms.state.withLock { state in
            state.infoRequests[name, default: 0] += 1
            guard state.infoRequests[name, default: 0] > state.unansweredInfos[name, default: 0] else {
                throw APIError(503, "the Docker Engine on this node does not respond")
            }
            if state.failed.contains(name) { return SwarmInfo(localNodeState: "error") }
            guard let member = state.members[name] else { return SwarmInfo(localNodeState: "inactive") }
            let node = state.clusters[member.cluster]?.nodes.first { $0.id == member.nodeID }
            var info = SwarmInfo(
                nodeID: member.nodeID, nodeAddress: address, managerOf: node?.role == .manager ? member.cluster : nil)
            if state.leaderlessInfos[name, default: 0] > 0 {
                state.leaderlessInfos[name]? -= 1
                info.cluster = nil
            }
            return info
        }
    }

    package func availability() async throws -> String? {
        swarms.state.withLock { state in
            if state.failed.contains(name) { return "error" }
            guard let member = state.members[name] else { return "inactive" }
            let node = state.clusters[member.cluster]?.nodes.first { $0.id == member.nodeID }
            return node?.role == .manager ? "active/manager" : "active/worker"
        }
    }

    package func initialize(advertise: String, listen: String, spec: SwarmSpec?) async throws {
        try swarms.state.withLock { state in
            guard state.members[name] == nil else { throw FakeError("This node is already part of a swarm.") }
            state.counter += 1
            let cluster = "cluster\(state.counter)"
            state.clusters[cluster] = .init(spec: spec)
            state.enter(name, address, cluster: cluster, role: .manager)
            state.calls.append("init \(name) \(advertise)")
        }
    }

    package func join(token: String, managers: [String], advertise: String, listen: String) async throws {
        try swarms.state.withLock { state in
            guard state.members[name] == nil, !state.failed.contains(name) else {
                throw FakeError("This node is already part of a swarm.")
            }
            if let left = state.failingJoins[name], left > 0 {
                state.failingJoins[name] = left - 1
                state.failed.insert(name)
                // Docker keeps the node of such a join, without a name.
                state.counter += 1
                let node = SwarmNode(id: "node\(state.counter)", hostname: "", role: .worker, address: address, isLeader: false)
                state.clusters[String(token.prefix { $0 != "/" })]?.nodes.append(node)
                throw FakeError(Self.background)
            }
            let parts = token.split(separator: "/").map(String.init)
            guard parts.count == 2, state.clusters[parts[0]] != nil, let role = TopologyMachine.Role(rawValue: parts[1]) else {
                throw FakeError("invalid join token")
            }
            state.enter(name, address, cluster: parts[0], role: role)
            state.calls.append("join \(name) \(role.rawValue)")
            if state.slow.contains(name) {
                throw FakeError(Self.background)
            }
        }
    }

    private static let background =
        "Timeout was reached before node joined. The attempt to join the swarm will continue in the background."

    package func leave(force: Bool) async throws {
        swarms.state.withLock { state in
            state.failed.remove(name)
            state.mark(name, "down")
            state.members[name] = nil
            state.calls.append("leave \(name)")
        }
    }

    package func joinTokens() async throws -> Swarm.JoinTokens {
        try asManager { _, cluster in Swarm.JoinTokens(worker: "\(cluster)/worker", manager: "\(cluster)/manager") }
    }

    package func nodes() async throws -> [SwarmNode] {
        try asManager { state, cluster in
            var nodes = state.clusters[cluster]?.nodes ?? []
            for index in nodes.indices {
                guard let remaining = state.late[nodes[index].hostname], remaining > 0 else { continue }
                state.late[nodes[index].hostname] = remaining - 1
                nodes[index].status.state = "down"
            }
            return nodes
        }
    }

    package func updateNode(_ id: String, _ change: @escaping @Sendable (inout SwarmNode.Spec) -> Void) async throws {
        try asManager { state, cluster in
            guard let index = state.clusters[cluster]?.nodes.firstIndex(where: { $0.id == id }),
                var node = state.clusters[cluster]?.nodes[index]
            else { throw FakeError("node \(id) not found") }
            let oldRole = node.role
            change(&node.spec)
            if node.role != oldRole {
                node.managerStatus = node.role == .manager ? .init(reachability: "reachable", address: "") : nil
            }
            state.clusters[cluster]?.nodes[index] = node
            state.calls.append("update \(node.hostname)")
        }
    }

    package func removeNode(_ id: String, force: Bool) async throws {
        try asManager { state, cluster in
            guard let node = state.clusters[cluster]?.nodes.first(where: { $0.id == id }) else {
                throw FakeError("node \(id) not found")
            }
            guard node.role == .worker else { throw FakeError("node \(id) is a cluster manager") }
            state.clusters[cluster]?.nodes.removeAll { $0.id == id }
            state.calls.append("rm \(node.hostname)")
        }
    }

    package func services() async throws -> [SwarmService] { try asManager { state, _ in state.services } }
    package func tasks() async throws -> [SwarmTask] { try asManager { state, _ in state.tasks } }
    package func networks() async throws -> [DockerNetwork] { [] }
}
