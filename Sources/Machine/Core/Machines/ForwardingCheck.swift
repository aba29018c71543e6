import Foundation
import MachineHost
import MachineModel
import MachineRegistry
import Synchronization

/// Detects that Docker's forward policy on the host keeps a new machine from reaching outside servers.
///
/// Docker drops forwarded packets unless an iptables rule accepts them, and current libvirt writes its rules with nftables. Images still
/// arrive through the host, so without this check only a download's timeout would show the problem.
struct ForwardingCheck: Sendable {
    private struct Server {
        let host: String
        let port: Int
        /// True if the machine cannot do its job without the server.
        let isRequired: Bool
    }

    let machine: Machine
    let request: CreateRequest
    /// True if packages or an installer are about to be downloaded.
    var downloadsPackages = false

    /// The networks whose machines need no further check in this process.
    private static let checkedNetworks = Mutex<Set<String>>([])

    /// Warns if the policy blocks the machine.
    ///
    /// - Throws: `MachineError.failed` with the fix, if it blocks a server that the machine needs.
    func run(log: Log) async throws {
        guard request.checksNetwork, HostFirewall.current.hasDocker, let network = machine.configuration.driver.network else {
            return
        }
        let isFirst = Self.checkedNetworks.withLock { $0.insert(network).inserted }
        for server in try servers(on: network) where isFirst || server.isRequired {
            guard let target = await NetworkProbe.outsideTarget(host: server.host, port: server.port) else { continue }
            guard let obstacle = try await NetworkProbe(machine: machine).obstacle(outside: target) else { return }
            guard !server.isRequired else { throw MachineError.failed(obstacle.sentence) }
            return log(LogLine.warning(obstacle.sentence))
        }
    }

    /// Returns a few servers that the machine's network permits, the required ones first.
    private func servers(on network: String) throws -> [Server] {
        let rules = try ClosedNetwork(network, in: machine.store).rules()
        let permit = rules?.provisioning[machine.configuration.driver.ipAddress]
        let configured = PackageSources(of: request, environment: ProcessInfo.processInfo.environment).servers
        let mirrors = rules == nil ? Array(configured) : (permit?.servers ?? []).map { .port(host: $0.host, number: $0.port) }
        var servers = Self.servers(in: rules?.policy.allowed ?? [], isRequired: true)
        servers += Self.servers(in: mirrors, isRequired: downloadsPackages)

        let upstream = try RegistrySettings(store: machine.store)
        let reachesInternet = permit != nil || rules?.policy.allowed.contains(.internet) == true
        // A closed network may reject a registry in the user's own network.
        if rules == nil || reachesInternet && upstream.isDockerHub, let (host, port) = upstream.hostAndPort {
            servers.append(Server(host: host, port: port, isRequired: downloadsPackages && configured.isEmpty))
        }
        return servers.filter(\.isRequired) + servers.filter { !$0.isRequired }
    }

    private static func servers(in allowances: [Allowance], isRequired: Bool) -> [Server] {
        let servers = allowances.compactMap { allowance -> Server? in
            guard case .port(let host, let port?) = allowance, host != Allowance.hostName else { return nil }
            return Server(host: host, port: port, isRequired: isRequired)
        }
        return Array(servers.prefix(2))
    }
}
