import DockerAPI

extension SwarmState {
    /// Queries the machines, and the nodes, services, running tasks and networks of their swarm. Omits whatever does not respond.
    public static func capture(_ lab: Workspace) async throws -> SwarmState {
        let result = try await queryNodes(of: lab, known: [:])
        var state = result.state
        guard let manager = result.manager else { return state }
        state.services = ((try? await manager.services()) ?? []).sorted { ($0.spec.name ?? "") < ($1.spec.name ?? "") }
        state.tasks = ((try? await manager.tasks()) ?? []).filter { $0.desiredState == "running" && !($0.nodeID ?? "").isEmpty }
        state.networks = ((try? await manager.networks()) ?? []).filter { $0.driver == "overlay" }.map(\.name).sorted()
        return state
    }

    /// Queries only the machines and the nodes.
    ///
    /// - Parameter known: recent responses. Their machines are not asked again, because an emulated one needs half a second.
    package static func captureNodes(_ lab: Workspace, known: [String: SwarmInfo] = [:]) async throws -> SwarmState {
        try await queryNodes(of: lab, known: known).state
    }

    /// Queries a manager for its nodes, services and tasks.
    package init(from manager: any SwarmClient) async throws {
        let (nodes, services, tasks) = try await manager.nodesServicesAndTasks()
        self.init(nodes: nodes, services: services, tasks: tasks)
    }

    /// Queries the machines in turn. Returns nil if none responds as a manager.
    init?(fromManagerOf lab: Workspace) async {
        for machine in (try? await lab.machines()) ?? [] where machine.state == .running {
            let state = try? await withTimeout(.seconds(15)) { try await Self(from: lab.fleet.engines.swarm(of: machine.name)) }
            guard let state else { continue }
            self = state
            return
        }
        return nil
    }

    /// The reports of the machines that have responded, by name.
    var infos: [String: SwarmInfo] { machines.reduce(into: [:]) { $0[$1.name] = $1.info } }

    private static func queryNodes(of lab: Workspace, known: [String: SwarmInfo]) async throws
        -> (state: SwarmState, manager: (any SwarmClient)?)
    {
        let engines = lab.fleet.engines
        let present = try await lab.machines()
        let running = present.filter { $0.state == .running }.map(\.name)
        let infos = await engines.ask(running.filter { known[$0] == nil }) { try await $0.info() }
            .merging(known.filter { running.contains($0.key) }) { $1 }

        var state = SwarmState(lab.topology)
        state.status = infos.values.contains { $0.localNodeState != "inactive" } ? .unreachable : .none
        var manager: (any SwarmClient)?
        let managers = running.filter { known[$0]?.controlAvailable ?? infos[$0]?.servesSwarm ?? false }
        for name in managers where manager == nil {
            guard let nodes = await engines.ask([name], { try await $0.nodes() })[name] else { continue }
            state.nodes = nodes
            state.status = .ready
            manager = try? await engines.swarm(of: name)
        }
        try Task.checkCancellation()

        for index in state.machines.indices {
            let name = state.machines[index].name
            let info = infos[name]
            let node = state.nodes.first { info == nil ? $0.hostname == name : $0.id == info?.nodeID }
            state.machines[index].machine = present.first { $0.name == name }
            state.machines[index].info = info
            state.machines[index].swarm = info?.localNodeState
            state.machines[index].node = node
        }
        return (state, manager)
    }
}
