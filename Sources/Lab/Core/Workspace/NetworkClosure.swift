import LabFile
import MachineHost
import MachineModel
import MachineRegistry

/// Closes or opens the network of a lab, as its file and settings ask.
///
/// A new lab gets a network of its own. One that came up open is closed where it is, if no other machine shares its network.
public struct NetworkClosure: Sendable {
    private let lab: Workspace

    public init(_ lab: Workspace) { self.lab = lab }

    /// Applies the settings to a lab that is up or is coming up, and records them for later commands.
    public func apply() async throws {
        let state = try lab.store.loadUp(lab.name)
        if let allowed = lab.allowed {
            reportIgnoredAllowances(besides: allowed)
            try await close(members: state.machines, allowing: allowed)
        } else if let network = lab.closedNetwork {
            try await lab.fleet.networks.open(network: network)
        }
        guard state.settings.allowed != lab.settings.allowed else { return }
        var settings = state.settings
        settings.allowed = lab.settings.allowed
        try lab.record(.settingsChanged(settings))
    }

    /// Closes the network unless `all` is allowed, and verifies that its rules are loaded. The lab stays closed afterwards.
    ///
    /// Every deployment and every test passes through here: see ``StackDeployment`` and ``Workspace/testEnvironment()``.
    func isolate() async throws {
        var isolated = lab
        isolated.settings = lab.settings.isolated
        let current = try lab.closedNetwork.flatMap(lab.store.machines.policy(of:))
        // A new policy resolves the allowed names again, which could change the rules in the middle of a trial.
        guard let current, let allowed = isolated.allowed, current.grantsTheSame(as: policy(allowing: allowed)) else {
            if current == nil, isolated.allowed != nil {
                lab.events(.note("Closing the network of lab \"\(lab.name)\"; use --allow to reach outside servers"))
            }
            return try await NetworkClosure(isolated).apply()
        }
        try await verify()
    }

    /// Restores the rules and the guard of a closed network if they are gone. Does nothing for an open one.
    public func verify() async throws {
        guard let network = lab.closedNetwork else { return }
        do {
            try await lab.fleet.networks.verify(network: network)
        } catch {
            try Task.checkCancellation()
            throw LabError("cannot restore the closed network of lab \"\(lab.name)\"", cause: error)
        }
    }

    private func reportIgnoredAllowances(besides allowed: [Allowance]) {
        let ignored = (lab.topology.allowed ?? []).filter { !allowed.contains($0) }.map(\.description).joined(separator: ",")
        guard !ignored.isEmpty else { return }
        lab.events(.note("A third-party lesson can only allow the internet. To grant the rest, add --allow \(ignored)"))
    }

    private func close(members: [String], allowing allowed: [Allowance]) async throws {
        let used = Set(try await lab.machines().compactMap(\.network))
        let network = lab.closedNetwork ?? used.first ?? lab.store.machines.libvirtNames.closedNetwork(of: lab.name)
        do {
            guard used.isSubset(of: [network]) else { throw LabError("its machines are on several networks") }
            try await lab.fleet.networks.close(network: network, of: members, with: policy(allowing: allowed))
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
        let access = lab.registryAccess
        let logins = access == .allLogins ? lab.fleet.host.dockerConfiguration.map { DockerLogins(clientFolder: $0) } : nil
        let named = ImageReferences.all(in: lab.topology).compactMap(ForeignRegistry.name).filter(access.permits)
        policy.registries = Set(ForeignRegistry.wellKnown + named + (logins?.registries ?? [])).sorted()
            .filter { !$0.hasPrefix("localhost") && $0 != "docker.io" }
        policy.loginFiles = logins?.files ?? []
        policy.isUntrusted = lab.settings.origin == .thirdPartyLesson
        return policy
    }
}

extension NetworkPolicy {
    fileprivate func grantsTheSame(as other: NetworkPolicy) -> Bool {
        var other = other
        other.addresses = addresses
        return self == other
    }
}
