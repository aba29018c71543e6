import DockerAPI

extension RecoveryTarget {
    /// Records the swarm of a lab. Returns nil if no manager is available.
    static func capture(_ lab: Workspace) async throws -> RecoveryTarget? {
        let view = try await SwarmState.captureNodes(lab)
        guard view.status == .ready else { return nil }
        // The node of a machine that does not respond stays ready until the managers notice.
        let off = view.machines.filter { $0.machine != nil && $0.info == nil }.map(\.name)
        return RecoveryTarget(
            members: view.nodes.filter { $0.isReady && !off.contains($0.hostname) }.map { node in
                Member(
                    nodeID: node.id, machine: view.infos.first { $0.value.nodeID == node.id }?.key ?? node.hostname,
                    isManager: node.isReachableManager)
            })
    }

    /// Records the swarm with a single request if its ready nodes have the names of the active machines.
    ///
    /// - Parameter states: the machines' answers to ``SwarmClient/availability()``.
    static func capture(_ lab: Workspace, states: [String: String]) async throws -> RecoveryTarget? {
        let manager = states.filter { $0.value == "active/manager" }.keys.sorted().prefix(1)
        let ready = await lab.fleet.engines.ask(Array(manager)) { try await $0.nodes() }.values.first?.filter(\.isReady)
        guard let ready, ready.map(\.hostname).sorted() == states.filter({ $0.value.hasPrefix("active") }).keys.sorted() else {
            return try await capture(lab)
        }
        return RecoveryTarget(
            members: ready.map { Member(nodeID: $0.id, machine: $0.hostname, isManager: $0.isReachableManager) })
    }

    /// True if the machine that reports `info` is in the swarm with its former role.
    func includes(_ info: SwarmInfo) -> Bool {
        info.localNodeState == "active"
            && members.contains { $0.nodeID == info.nodeID && $0.isManager == info.controlAvailable }
    }

    /// Returns the differences between `view` and this state, one line each, in the lab file's order of machines. Empty if the swarm has
    /// recovered.
    func problems(in view: SwarmState) -> [String] {
        // Managers list nodes by their random IDs.
        let machines = view.machines.filter { $0.machine != nil }.map(\.name)
        let infos = view.infos
        let places = Dictionary(zip(machines, 0...), uniquingKeysWith: min)
        let members = members.sorted { places[$0.machine, default: .max] < places[$1.machine, default: .max] }
        func ownProblem(of member: Member) -> String? {
            guard machines.contains(member.machine) else { return nil }
            guard let info = infos[member.machine] else { return "\(member.machine) does not respond" }
            if info.localNodeState != "active" || info.nodeID != member.nodeID { return "\(member.machine) is not in the swarm" }
            return nil
        }
        var problems = members.compactMap(ownProblem)
        guard view.status == .ready else { return problems + ["no manager is available"] }
        let nodes = view.nodes
        for member in members where ownProblem(of: member) == nil {
            guard let node = nodes.first(where: { $0.id == member.nodeID }) else {
                problems.append("\(member.machine) is not a node of the swarm")
                continue
            }
            if !node.isReady {
                problems.append("\(member.machine) is \(node.status.state)")
            } else if member.isManager, !node.isReachableManager {
                problems.append("\(member.machine) is not a reachable manager")
            }
        }
        if nodes.count(where: \.isLeader) != 1 { problems.append("the managers have not elected a leader") }
        return problems
    }
}
