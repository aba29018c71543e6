import LabFile
import MachineHost

/// Promotes or demotes machines.
public struct RoleChange: Sendable {
    let lab: Workspace
    let role: TopologyMachine.Role
    let timeout: Duration

    public init(_ lab: Workspace, to role: TopologyMachine.Role, timeout: Duration = .seconds(120)) {
        self.lab = lab
        self.role = role
        self.timeout = timeout
    }

    /// Changes the roles and waits until the swarm reports them.
    ///
    /// - Returns: one line for each machine, in Docker's wording.
    public func run(_ machines: [String]) async throws -> [String] {
        var lines: [String] = []
        for machine in machines { lines.append(try await change(machine)) }
        await DockerContext.update(for: lab)
        return lines
    }

    private func change(_ machine: String) async throws -> String {
        let observed = try await SwarmState.captureNodes(lab)
        guard let node = observed.machines.first(where: { $0.name == machine })?.node else {
            throw LabError(
                "machine \"\(machine)\" is not a node of the swarm of lab \"\(lab.name)\" (\(lab.command("status")))"
            )
        }
        if node.role == role { return "Node \(machine) is already a \(role.rawValue)." }
        // Prefer another manager: a manager that demotes itself cannot send the response.
        let managers = observed.machines.filter { $0.node?.isReachableManager ?? false }
        guard let manager = managers.first(where: { $0.name != machine }) ?? managers.first else {
            throw LabError("no manager of lab \"\(lab.name)\" responds (\(lab.command("status")))")
        }
        let control = try await lab.fleet.engines.swarm(of: manager.name)
        try await control.updateNode(node.id) { [role] in $0.role = role.rawValue }
        var polling = Polling(within: timeout, every: .milliseconds(500))
        repeat {
            let now = try await control.nodes().first { $0.id == node.id }
            if (now?.isReachableManager ?? false) == (role == .manager) {
                return role == .manager
                    ? "Node \(machine) promoted to a manager in the swarm." : "Manager \(machine) demoted in the swarm."
            }
        } while try await polling.next()
        throw LabError("the swarm accepted the change, but node \(machine) is still no \(role.rawValue) after \(timeout.brief)")
    }
}
