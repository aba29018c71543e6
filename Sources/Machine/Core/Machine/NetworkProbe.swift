import Basics
import Foundation
import MachineHost
import MachineModel
import MachineRegistry
import PortProbing
import Processes

/// Finds out whether this computer's firewall blocks a machine: lets the machine connect to ports that this computer reaches itself.
struct NetworkProbe: Sendable {
    let machine: Machine

    struct Target: Sendable, Hashable {
        var host: String
        var port: Int

        var text: String { "\(host):\(port)" }
    }

    /// Tries the image registry, the name server and other machines.
    ///
    /// - Parameter outside: a port beyond this computer to try as well.
    /// - Returns: nil if nothing is blocked.
    /// - Throws: if the machine runs no programs.
    func obstacle(outside: Target? = nil) async throws -> Finding? {
        guard let gateway = try await machine.driver.gateway() else { return nil }
        let firewall = HostFirewall.current
        let registry = Target(host: gateway, port: machine.configuration.driver.registryPort)
        let nameServer = Target(host: gateway, port: 53)
        // Elsewhere, a machine that does not answer has a fault or a firewall of its own.
        let peers =
            firewall.mayBlockPeers ? await Self.answering(try await peerAddresses().map { Target(host: $0, port: 22) }) : []
        let targets = await Self.answering([registry, nameServer] + [outside].compactMap(\.self)) + peers.prefix(3)
        guard !targets.isEmpty else { return nil }
        guard var failed = try await failing(targets) else { return firewall.finding(for: .dhcp, registryPort: registry.port) }
        // A firewall blocks each attempt, and a busy computer only some.
        if !failed.isEmpty { failed = try await failing(Self.answering(Array(failed))) ?? failed }
        let blocked: HostFirewall.Path? =
            if failed.contains(registry) {
                .registry
            } else if failed.contains(nameServer) {
                .nameServer
            } else if !peers.isEmpty, failed.isSuperset(of: peers.prefix(3)) {
                .peers
            } else if let outside, failed.contains(outside) {
                .internet
            } else { nil }
        return blocked.map { firewall.finding(for: $0, registryPort: registry.port) }
    }

    /// Returns a port beyond this host that the host itself reaches; nil if this is none.
    static func outsideTarget(host name: String, port: Int) async -> Target? {
        guard let host = try? await NameLookup.addresses(of: name, timeout: .seconds(2)).first,
            !HostInterfaces.subnets().contains(where: { $0.gateway.description == host })
        else { return nil }
        return await answering([Target(host: host, port: port)]).first
    }

    private func peerAddresses() async throws -> [String] {
        guard let driver = machine.driver as? any DomainDriver else { return [] }
        let reservations = try await driver.host.perform { try LabNetwork.find($0, name: driver.networkName)?.reservations() }
        return (reservations ?? []).map(\.address).filter { $0 != machine.configuration.driver.ipAddress }
    }

    private static func answering(_ targets: [Target]) async -> [Target] {
        let tried = Array(targets.prefix(16))
        let answers = await mapConcurrently(tried) { target in
            // Machines answer at once, or are off.
            await TCPProbe.connects(host: target.host, port: target.port, timeout: .milliseconds(target.port == 22 ? 300 : 3000))
        }
        return zip(tried, answers).filter { $1 }.map(\.0)
    }

    /// Returns the targets that the machine does not reach; nil if it gets no address.
    private func failing(_ targets: [Target]) async throws -> Set<Target>? {
        let shell = try await machine.driver.shell()
        let seconds = machine.configuration.driver.system == nil ? "5" : "10"
        let program = ShellScript(PackageResources.probe_ports_sh).text
        let script = ShellWord.quote(all: ["bash", "-c", program, "probe-ports", seconds] + targets.map(\.text))
        // A machine that boots asks for its address meanwhile, which takes an emulated one long on a busy host.
        let outcome = try await poll(timeout: .seconds(120), every: .seconds(1)) {
            let lines = try await shell.check(script, doing: "trying the network of \"\(machine.name)\"").split(separator: "\n")
            return lines.contains("no address") ? nil : Set(targets.filter { lines.contains($0.text[...]) })
        }
        if outcome.result == nil, let error = outcome.lastError { throw error }
        return outcome.result
    }
}

extension DriverConfiguration {
    /// The port at which the machine's engine asks the image registry.
    var registryPort: Int { imageOrder?.port ?? ImageRegistry.formerPort }
}
