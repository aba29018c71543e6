import DockerAPI
import LabFile

/// The current machines of a lab and its swarm as seen by one manager.
public struct LabSnapshot: Sendable, Equatable {
    public struct Machine: Sendable, Equatable {
        public var name: String
        /// The role in the lab file. ``LiveLab`` replaces it by the current one.
        public var role: TopologyMachine.Role
        /// Nil if the machine does not exist.
        public var machine: FleetMachine?
        /// Nil if the machine is not in the swarm.
        public var node: SwarmNode?
        /// The `LocalNodeState` reported by the machine itself, such as `active`; nil if it does not respond.
        public var swarm: String?

        public init(
            name: String, role: TopologyMachine.Role, machine: FleetMachine? = nil, node: SwarmNode? = nil,
            swarm: String? = nil
        ) {
            self.name = name
            self.role = role
            self.machine = machine
            self.node = node
            self.swarm = swarm
        }
    }

    public var name: String
    public var machines: [Machine]
    public var services: [SwarmService]
    /// Tasks with desired state `running` that are assigned to a node.
    public var tasks: [SwarmTask]
    /// The names of the overlay networks.
    public var networks: [String]
    /// True if any machine of the lab exists.
    public var isLive: Bool

    public init(
        name: String, machines: [Machine], services: [SwarmService] = [], tasks: [SwarmTask] = [],
        networks: [String] = [], isLive: Bool
    ) {
        self.name = name
        self.machines = machines
        self.services = services
        self.tasks = tasks
        self.networks = networks
        self.isLive = isLive
    }

    /// Creates a snapshot from the lab file alone.
    public init(_ topology: Topology) {
        self.init(
            name: topology.name, machines: topology.machines.map { Machine(name: $0.name, role: $0.role) }, isLive: false)
    }

    /// Queries the machines and the swarm. Leaves out whatever does not respond.
    public static func capture(_ lab: Workspace) async throws -> LabSnapshot {
        var snapshot = LabSnapshot(lab.topology)
        let present = try await lab.machines()
        guard !present.isEmpty else { return snapshot }
        snapshot.isLive = true
        let running = present.filter { $0.state == .running }
        let infos = await SwarmView.ask(running.map(\.name), of: lab.fleet) { try await $0.info() }
        let manager = running.first { infos[$0.name]?.servesSwarm ?? false }
        var nodes: [SwarmNode] = []
        if let manager, let control = try? await lab.fleet.swarm(of: manager.name) {
            nodes = (try? await control.nodes()) ?? []
            snapshot.services = ((try? await control.services()) ?? []).sorted { ($0.spec.name ?? "") < ($1.spec.name ?? "") }
            snapshot.tasks = ((try? await control.tasks()) ?? []).filter {
                $0.desiredState == "running" && !($0.nodeID ?? "").isEmpty
            }
            snapshot.networks = ((try? await control.networks()) ?? []).filter { $0.driver == "overlay" }.map(\.name).sorted()
        }
        snapshot.machines = snapshot.machines.map { machine in
            var machine = machine
            machine.machine = present.first { $0.name == machine.name }
            let info = infos[machine.name]
            machine.swarm = info?.localNodeState
            machine.node =
                nodes.first { $0.id == info?.nodeID }
                ?? (info == nil ? nodes.first { $0.hostname == machine.name } : nil)
            return machine
        }
        return snapshot
    }
}
