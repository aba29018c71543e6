import LabFile
import MachineHost
import MachineModel
import MachineRegistry

/// Closes or opens the network of a lab, as its file and the command line ask.
///
/// A new lab gets a network of its own. One that came up open is closed where it is, if no other machine shares its network.
public struct NetworkClosure: Sendable {
    private let lab: Workspace

    public init(_ lab: Workspace) { self.lab = lab }

    /// Applies the settings to a lab that is up or is coming up, and records them for later commands.
    public func apply() async throws {
        var state = try lab.store.loadUp(lab.name)
        if let allowed = lab.allowed {
            try await close(members: state.machines, allowing: allowed)
        } else if let network = lab.closedNetwork {
            try await lab.fleet.open(network: network)
        }
        guard state.allowed != lab.allowedByOption else { return }
        state.allowed = lab.allowedByOption
        try lab.store.save(state)
    }

    private func close(members: [String], allowing allowed: [Allowance]) async throws {
        let used = Set(try await lab.machines().compactMap(\.network))
        let network = lab.closedNetwork ?? used.first ?? lab.store.machines.libvirtNames.closedNetwork(of: lab.name)
        do {
            guard used.isSubset(of: [network]) else { throw LabError("its machines are on several networks") }
            try await lab.fleet.close(network: network, of: members, with: policy(allowing: allowed))
        } catch {
            try Task.checkCancellation()
            let advice =
                "\nGive this run machines of its own with --instance NAME, replace the lab's machines with "
                + "\(lab.command("up --recreate --allow none")), or leave the network open with --allow all"
            let isInPlace = !used.isEmpty && lab.closedNetwork == nil
            throw LabError("cannot close the network of lab \"\(lab.name)\": \(error)" + (isInPlace ? advice : ""))
        }
    }

    private func policy(allowing allowed: [Allowance]) -> NetworkPolicy {
        var policy = NetworkPolicy(owner: lab.name, allowed: allowed)
        let logins = lab.usesLogins ? lab.fleet.dockerConfiguration.map { DockerLogins(clientFolder: $0) } : nil
        let named = ImageReferences.all(in: lab.topology).compactMap(ForeignRegistry.name)
        policy.registries = Set(ForeignRegistry.wellKnown + named + (logins?.registries ?? [])).sorted()
            .filter { !$0.hasPrefix("localhost") && $0 != "docker.io" }
        policy.loginFiles = logins?.files ?? []
        return policy
    }
}
