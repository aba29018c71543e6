import DockerAPI
import FoundationEssentials
import SwarmAgent
import SwarmGateway
import SwarmManager
import SwarmModel
import SwarmStore

/// The answers to clients, which only read the state.
extension ClusterNode: SwarmBackend {
    public func availability() async -> String {
        guard case .active(let node) = state else { return state.name }
        return "active/\(node.record.role)"
    }

    public func information() async -> SwarmInfo {
        var info = SwarmInfo(localNodeState: state.name)
        info.error = state.error
        if let record = state.record { info.nodeID = record.nodeID }
        if let membership = state.membership {
            info.nodeAddress = hostOnly(membership.advertiseAddress)
            if !membership.managers.isEmpty {
                info.remoteManagers = membership.managers.sorted { $0.value < $1.value }
                    .map { SwarmInfo.Manager(nodeID: $0.key, address: $0.value) }
            }
        }
        guard case .active(let node) = state else { return info }
        info.error = node.problem(with: engine) ?? ""
        guard node.record.role == .manager, let manager = try? await runningManager(within: .seconds(3)) else { return info }
        // A read of the store, not of the manager's copy, shows whether there is a quorum.
        guard let cluster = try? await manager.control.swarm(within: .seconds(3)), let copy = manager.view.current else {
            info.error = await (fullDisk ?? APIError.noLeader).message
            // Docker's manager still calls itself one.
            info.controlAvailable = true
            return info
        }
        info.controlAvailable = true
        info.cluster = cluster.cluster
        info.nodes = copy.nodes.count
        info.managers = copy.managers.count
        let warnings = (copy.managers.count == 2 ? [Self.twoManagers] : []) + copy.warnings
        info.warnings = warnings.isEmpty ? nil : warnings
        return info
    }

    private static let twoManagers = """
        WARNING: Running Swarm in a two-manager configuration. This configuration provides
                 no fault tolerance, and poses a high risk to lose control over the cluster.
                 Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the
                 Swarm for fault-tolerance.
        """

    private func hostOnly(_ address: String) -> String {
        address.last == "]" || !address.contains(":")
            ? address : String(address[..<(address.lastIndex(of: ":") ?? address.endIndex)])
    }

    // MARK: Managers

    public func control() async throws -> any SwarmControl { try await runningManager().control }

    public func placements(ofService id: String) async throws -> [TaskPlacement] {
        try await runningManager().placements(ofService: id)
    }

    public func updateSwarm(version: UInt64, spec: SwarmSpec, flags: SwarmUpdateFlags) async throws {
        let control = try await runningManager().control
        try await control.update(version: version, spec: spec, flags: flags)
        // A client may power this manager off right after the answer, so its keys must be sealed before.
        guard let key = try? await control.unlockKey() else { return }
        await sealKeys(with: key)
    }

    public func logs(
        _ selection: LogSelection, deliver: @escaping @Sendable ([LogLine]) async throws -> Void
    ) async throws {
        try await runningManager().logs(selection, tls: try await clientTLS(), group: environment.group, deliver: deliver)
    }

    /// Returns the node's manager, and waits for it while it starts, as after a restart or an unlock.
    private func runningManager(within limit: Duration = defaultStoreTimeout) async throws -> Manager {
        let end = ContinuousClock.now + limit
        while case .active(let node) = state, node.awaitsManager, ContinuousClock.now < end {
            try await Task.sleep(for: .milliseconds(10))
        }
        switch state {
        case .active(let node):
            guard let runtime = node.runningManager else { throw state.notManager }
            return runtime.manager
        case .locked: throw APIError.locked
        case .stopped: throw APIError.engineStopped
        case .inactive, .joining, .removed, .failed: throw state.notManager
        }
    }

    // MARK: Networks

    public func networks(verbose: Bool) async throws -> [NetworkResource] {
        if let worker = plainWorker { return await worker.networkResources(verbose: verbose) }
        let networks = try await runningManager().control.networks(verbose: verbose)
        let removed = await occupiedNetworks.filter { occupied in !networks.contains { $0.id == occupied.id } }
        return (networks + removed).sorted { $0.name < $1.name }
    }

    public func network(_ name: String, verbose: Bool) async throws -> NetworkResource {
        if let worker = plainWorker { return try await worker.networkResource(name, verbose: verbose) }
        do {
            return try await runningManager().control.network(name, verbose: verbose)
        } catch let error as APIError where error.status == 404 {
            guard let removed = await occupiedNetworks.first(where: { [$0.id, $0.name].contains(name) }) else { throw error }
            return removed
        }
    }

    /// The networks that a manager shows even if they were removed.
    private var occupiedNetworks: [NetworkResource] {
        get async { await state.node?.worker.occupiedNetworks ?? [] }
    }

    /// The worker of a node without a manager. It knows the networks that the node takes part in.
    private var plainWorker: Worker? {
        guard let node = state.node, node.runningManager == nil, node.record.role == .worker else { return nil }
        return node.worker
    }
}

extension Control: SwarmControl {
    public func swarm() async throws -> Swarm { try await swarm(within: defaultStoreTimeout) }
}
