import Foundation
import IPAddresses
import MachineHost
import MachineModel

extension Machines {
    /// Closes a network of this store, or changes its policy. If it does not exist yet, it is closed from its first machine on.
    ///
    /// - Parameter members: the machines that may be on it already.
    /// - Throws: `MachineError.failed` if an allowed name has no address, or if other machines would be locked in.
    public func close(network name: String, of members: [String], with policy: NetworkPolicy) async throws {
        if !store.isClosed(network: name) {
            let reservations = try await host.perform { try LabNetwork.find($0, name: name)?.reservations() } ?? []
            let others = reservations.map(\.name).filter { !members.contains($0) }
            guard others.isEmpty, store.libvirtNames.owns(network: name) else {
                let users = others.isEmpty ? "other stores" : others.prefix(5).joined(separator: ", ")
                throw MachineError.failed("its machines share the network \"\(name)\" with \(users)")
            }
        }
        var policy = policy
        for case .port(let host, _) in policy.allowed where host != Allowance.hostName && IPv4Address(host) == nil {
            policy.addresses[host] = try await NameLookup.addresses(of: host)
        }
        try store.save(policy, of: name)
        try await ClosedNetwork(name, in: store).enforce(on: host)
    }

    /// Restores the rules and the guard of a closed network if they are gone. An intact network costs no call to libvirt.
    public func verify(network name: String) async throws {
        let network = ClosedNetwork(name, in: store)
        guard try !network.isIntact() else { return }
        try await network.enforce(on: host)
    }

    /// Lets the machines of a closed network reach everything again.
    public func open(network name: String) async throws { try await ClosedNetwork(name, in: store).open() }

    /// Returns what the machines of a closed network have tried to reach since an instant.
    public func refusals(in network: String, since: Date) async throws -> Set<Refusal> {
        try await ClosedNetwork(network, in: store).refusals(since: since)
    }

    /// Serves the names of a closed network, and keeps its rules in force, until it is opened or removed.
    public func guardNetwork(_ name: String, log: @escaping Log) async throws {
        try await NetworkGuard(ClosedNetwork(name, in: store), log: log).run()
    }
}
