import Basics
import Foundation
import IPAddresses
import MachineHost
import MachineModel
import Processes

/// The only way out of a closed network for provisioning: to the public internet, and to the configured mirrors and proxies.
struct ProvisioningAccess: Sendable {
    private let machines: Machines
    private let request: CreateRequest
    /// Nil if the machine's network is open.
    private let network: ClosedNetwork?
    private let coversContainers: Bool

    /// Runs `body` with the access, and revokes it afterwards.
    ///
    /// - Parameters:
    ///   - isNeeded: false runs `body` without the access.
    ///   - coversContainers: false keeps the machine's containers in the closed network.
    static func grant<Result>(
        to request: CreateRequest, of machines: Machines, if isNeeded: Bool = true, coversContainers: Bool = true,
        _ body: (ProvisioningAccess) async throws -> Result
    ) async throws -> Result {
        let store = machines.store
        let network = request.network.flatMap { isNeeded && store.isClosed(network: $0) ? ClosedNetwork($0, in: store) : nil }
        let access = ProvisioningAccess(
            machines: machines, request: request, network: network, coversContainers: coversContainers)
        guard let network else { return try await body(access) }
        let start = Date()
        try await access.savePermit(for: access.configuredSources, in: network)
        let lock = try await network.activatePermit(of: request.name)
        defer { withExtendedLifetime(lock) {} }
        do {
            let result = try await body(access)
            lock.release()
            try await network.enforce(on: machines.host)
            return result
        } catch {
            lock.release()
            try? await uninterrupted { try await network.enforce(on: machines.host) }
            throw await explain(error, refusals: (try? network.refusals(since: start)) ?? [])
        }
    }

    /// Puts the access in force for a running machine, and adds the mirrors that its image was built with.
    func open(for machine: Machine) async throws {
        guard let network else { return }
        let script = ShellWord.quote(all: ["grep", "-Rhs", "://"] + PackageSources.packageManagerPaths)
        let settings = try await SSHShell(client: machine.ssh).run(script, timeout: .seconds(120))
        var sources = configuredSources
        sources.addURLs(in: settings.text)
        try await savePermit(for: sources, in: network)
        try await network.enforce(on: machines.host)
    }

    private var configuredSources: PackageSources {
        PackageSources(of: request, environment: ProcessInfo.processInfo.environment)
    }

    private func savePermit(for sources: PackageSources, in network: ClosedNetwork) async throws {
        // A third-party lesson could name any server as its mirror, or reach it through the user's proxy.
        let isUntrusted = try machines.store.policy(of: network.name)?.isUntrusted == true
        let allowances = isUntrusted ? [] : sources.servers.sorted { $0.description < $1.description }
        let servers = await mapConcurrently(allowances, limit: 8) { allowance -> ProvisioningPermit.Server? in
            guard case .port(let host, let port?) = allowance else { return nil }
            // The rules know the addresses of these. A mirror without an address only matters if a script uses it.
            let needsLookup = host != Allowance.hostName && IPv4Address(host) == nil
            let addresses = needsLookup ? (try? await NameLookup.addresses(of: host)) ?? [] : []
            return ProvisioningPermit.Server(host: host, port: port, addresses: addresses)
        }
        let permit = ProvisioningPermit(servers: servers.compactMap(\.self), coversContainers: coversContainers)
        try network.save(permit, of: request.name)
    }

    /// Adds the refused connections to an error, because they often are its cause.
    private static func explain(_ error: any Error, refusals: Set<Refusal>) -> any Error {
        let destinations = refusals.compactMap { refusal -> String? in
            guard case .port(let host, let number) = refusal else { return nil }
            return "\(host):\(number)"
        }.sorted()
        guard let first = destinations.first else { return error }
        let advice = """
            The lab's closed network refused connections to \(destinations.prefix(12).joined(separator: ", ")). Provisioning reaches \
            only the public internet and the configured mirrors and proxies. To permit another server, add --allow \(first), or \
            "allow" in the lab file.
            """
        return switch error {
        case MachineError.failed(let reason): MachineError.failed("\(reason)\n\(advice)")
        case MachineError.creating(let reason): MachineError.creating("\(reason)\n\(advice)")
        default: error
        }
    }
}
