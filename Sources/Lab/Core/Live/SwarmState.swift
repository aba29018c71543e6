import DockerAPI
import Foundation
import LabFile

/// The machines of a lab and their swarm, as observed at one instant. The parts that an observer has not asked for are empty.
public struct SwarmState: Sendable, Equatable {
    public enum Status: String, Sendable, Equatable {
        /// No machine is in a swarm.
        case none
        case ready
        /// Too few managers are online to change anything. Services continue to run.
        case withoutQuorum
        /// No manager responds.
        case unreachable
    }

    public struct Machine: Sendable, Equatable {
        public var name: String
        /// The role in the lab file, until ``SwarmState/assign(_:)`` replaces it with the current one.
        public var role: TopologyMachine.Role
        /// Nil if the machine does not exist.
        public var machine: FleetMachine?
        /// Nil if the machine is not in the swarm.
        public var node: SwarmNode?
        /// The state that the machine itself reports, such as `active`; nil if it does not respond.
        public var swarm: String?
        /// The machine's whole report.
        var info: SwarmInfo?
    }

    /// The name of the lab.
    public var name = ""
    /// In the order of the lab file.
    public var machines: [Machine] = []
    public var status = Status.none
    public var nodes: [SwarmNode] = []
    public var services: [SwarmService] = []
    public var tasks: [SwarmTask] = []
    /// The names of the overlay networks.
    public var networks: [String] = []

    /// Creates the state of a lab that has no machines yet.
    public init(_ topology: Topology) {
        name = topology.name
        machines = topology.machines.map { Machine(name: $0.name, role: $0.role) }
    }

    /// Creates the state that a manager has reported.
    package init(nodes: [SwarmNode], services: [SwarmService] = [], tasks: [SwarmTask] = []) {
        status = .ready
        self.nodes = nodes
        self.services = services
        self.tasks = tasks
    }

    /// True if any machine of the lab exists.
    public var isLive: Bool { machines.contains { $0.machine != nil } }

    var isBusy: Bool { tasks.contains(where: \.isUnderway) }

    /// Returns the tasks that matter now: those that run or should run, and those that ended a moment ago.
    static func current(_ tasks: [SwarmTask], now: Date = Date()) -> [SwarmTask] {
        tasks.filter { task in
            if ["running", "ready", "assigned", "accepted", "preparing"].contains(task.desiredState) { return true }
            // The task of a job.
            if task.isWanted { return true }
            guard let end = task.status.timestamp else { return false }
            return now.timeIntervalSince1970 - Double(end.nanoseconds) / 1e9 < 15
        }
    }

    /// The addresses of the machines that run.
    public var addresses: [String] { machines.compactMap { $0.machine?.state == .running ? $0.machine?.address : nil } }

    /// The published ports at which every machine answers.
    public var meshPorts: Set<Int> {
        var ports: Set<Int> = []
        for port in services.flatMap({ $0.endpoint?.ports ?? [] }) {
            guard port.transport ?? "tcp" == "tcp", port.publishMode ?? "ingress" == "ingress", let number = port.published else {
                continue
            }
            ports.insert(Int(number))
        }
        return ports
    }

    /// The ports that running tasks publish in the mode `host`, each with the IDs of the nodes that have such a task.
    public var hostPorts: [Int: Set<String>] {
        var nodes: [Int: Set<String>] = [:]
        for task in tasks where task.status.state == "running" {
            for port in task.status.ports?.ports ?? [] where port.transport ?? "tcp" == "tcp" {
                guard let number = port.published, let node = task.nodeID else { continue }
                nodes[Int(number), default: []].insert(node)
            }
        }
        return nodes
    }

    /// True while tasks are between two states.
    var isChanging: Bool {
        tasks.contains { $0.desiredState == "running" && $0.status.state != "running" && $0.status.state != "pending" }
    }

    /// Assigns the nodes of a swarm to the machines. A machine keeps its node's address, and can have another host name.
    mutating func assign(_ nodes: [SwarmNode]) {
        self.nodes = nodes
        for index in machines.indices {
            let (name, address) = (machines[index].name, machines[index].machine?.address)
            let candidates = nodes.filter { $0.hostname == name }
            // A node that has left and joined again is there twice.
            let node =
                nodes.first { address != nil && $0.isReady && $0.address == address } ?? candidates.first { $0.isReady }
                ?? candidates.first
            // A machine that has not joined yet keeps the role that its lab gives it.
            if node != nil || machines[index].node != nil { machines[index].role = node?.role ?? .none }
            machines[index].node = node
        }
    }
}

extension SwarmNode {
    /// The address at which other nodes reach this one.
    var address: String? {
        if let manager = managerStatus?.address, let end = manager.lastIndex(of: ":") { return String(manager[..<end]) }
        return status.address
    }
}

extension SwarmTask {
    /// True while the task is on its way to a node, or starts there. One that waits for a suitable node does not count.
    var isUnderway: Bool {
        let early = ["new", "pending", "assigned", "accepted", "preparing", "ready", "starting"]
        return ["ready", "running", "complete"].contains(desiredState) && early.contains(status.state) && !isBlocked
    }
}
