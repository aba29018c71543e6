import DockerAPI
import DockerAPIClient
import IPAddresses
import Logging
import NIOCore
import SwarmModel
import SwarmSupport

/// A part of the data plane. `apply` compares the node with the networks and changes only what differs.
protocol NetworkLayer: Sendable {
    func apply(_ networks: NodeNetworks) async throws
    func removeAll() async
    /// Does background work until cancelled.
    func run() async
    /// Reacts to a network that the engine has just created.
    func engineNetworksChanged() async
    /// Looks for changes that the kernel does not report, and returns true if one needs `apply`.
    func poll() async -> Bool
}

extension NetworkLayer {
    func run() async {}
    func engineNetworksChanged() async {}
    func poll() async -> Bool { false }
}

/// Implements overlay networks on this node, layer by layer, and creates a matching network in the engine for each network that a
/// task uses.
///
/// Everything is derived from the managers' last assignment, which is also saved on disk: after a restart, the node's networks
/// work before it reaches a manager. Changes by other programs are repaired.
public actor Overlay: DataPlane {
    private let encryption: (any NetworkLayer)?
    private let layers: [any NetworkLayer]
    private let externalChanges: @Sendable () -> AsyncStream<Void>
    private let engine: EngineClient
    private let file: NetworksFile
    private let mtu: @Sendable (NetworkAssignment, NodeNetworks) async -> Int
    private let hostAddresses: @Sendable () -> [IPv4Address]
    private let logger: Logger

    private var networks = NodeNetworks()
    /// Tasks that are about to stop. Managers may not know yet, or this node has not received their update.
    private var draining: Set<String> = []
    /// This node's address in each network that has all its layers, by ID. The address changes when the node leaves the network and takes
    /// part again.
    private var ready: [String: String] = [:]
    private var failure: Failure?
    /// The reason why encrypted networks do not work.
    private var encryptionFailure: Failure?
    /// The reasons why this node does not take part in some networks, by their IDs.
    private var refusals: [String: String] = [:]
    /// The networks in the file.
    private var saved: NodeNetworks
    /// True if the engine may have networks that this node no longer needs.
    private var mayHaveOrphans = true
    /// The ID of the ingress network for which the engine's network was requested.
    private var prepared: String?
    /// Engine networks being created, by the overlay network's ID.
    private var creations: [String: Task<String, any Error>] = [:]
    /// The last known IDs of engine networks, by the overlay network's ID.
    private var engineIDs: [String: String] = [:]
    private var removal: Task<Void, Never>?
    /// Signals each pass over the layers. It ends with `run`.
    private let passes = Broadcast<Void>(buffering: .bufferingNewest(1))
    private var hasEnded = false
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation

    /// - Parameters:
    ///   - encryption: needed for encrypted networks only. If it fails, the others still work.
    ///   - layers: in the order in which they are applied.
    ///   - externalChanges: signals that another program may have changed something.
    ///   - hostAddresses: returns the addresses without which this host is cut off.
    ///   - hasLostTask: returns true if the container of a saved endpoint cannot be running any more.
    init(
        encryption: (any NetworkLayer)? = nil, layers: [any NetworkLayer],
        externalChanges: @escaping @Sendable () -> AsyncStream<Void>, engine: EngineClient, file: NetworksFile,
        mtu: @escaping @Sendable (NetworkAssignment, NodeNetworks) async -> Int,
        hostAddresses: @escaping @Sendable () -> [IPv4Address] = { [] },
        hasLostTask: (EndpointAssignment) -> Bool = { _ in false }, logger: Logger
    ) {
        self.encryption = encryption
        self.layers = layers
        self.externalChanges = externalChanges
        self.engine = engine
        self.file = file
        self.mtu = mtu
        self.hostAddresses = hostAddresses
        self.logger = logger
        saved = file.load()
        networks = saved
        for (key, endpoint) in saved.endpoints where hasLostTask(endpoint) { networks.endpoints[key]?.isReady = false }
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        if !networks.networks.isEmpty { wake.yield() }
    }

    public func run() async {
        let layers = layers + [encryption].compactMap(\.self)
        await withDiscardingTaskGroup { group in
            for layer in layers { group.addTask { await layer.run() } }
            group.addTask {
                for await _ in self.externalChanges() {
                    self.wake.yield()
                    // Combine a series of changes.
                    try? await Task.sleep(for: Timeouts.ofThisHost.repair)
                }
            }
            group.addTask {
                while (try? await Task.sleep(for: Timeouts.ofThisHost.repair)) != nil {
                    for layer in layers where await layer.poll() { self.wake.yield() }
                }
            }
            for await _ in wakes {
                await reconcile()
                if let ingress = newIngress() { group.addTask { await self.prepare(ingress) } }
                let retries = failure != nil || encryptionFailure?.isLasting == false
                if retries || mayHaveOrphans && !networks.networks.isEmpty {
                    let pause: Duration = retries ? .seconds(1) : .seconds(5)
                    group.addTask {
                        try? await Task.sleep(for: pause)
                        self.wake.yield()
                    }
                }
                // Combine changes that arrive together.
                try? await Task.sleep(for: .milliseconds(20))
            }
            end()
            group.cancelAll()
        }
    }

    /// Ends all waits for a network.
    private func end() {
        hasEnded = true
        passes.finish()
        for creation in creations.values { creation.cancel() }
    }

    public func update(_ networks: NodeNetworks) {
        guard networks != self.networks else { return }
        if !self.networks.networks.keys.allSatisfy({ networks.networks[$0] != nil }) { mayHaveOrphans = true }
        self.networks = networks
        engineIDs = engineIDs.filter { networks.networks[$0.key] != nil }
        draining.formIntersection(networks.endpoints.keys.map(\.member))
        wake.yield()
    }

    public func drain(_ taskID: String) {
        guard networks.endpoints.contains(where: { $0.key.member == taskID && $0.value.isReady }) else { return }
        if draining.insert(taskID).inserted { wake.yield() }
    }

    /// The assigned networks, with draining tasks marked as not ready.
    private var desired: NodeNetworks {
        var desired = networks
        for (key, _) in desired.endpoints where draining.contains(key.member) { desired.endpoints[key]?.isReady = false }
        return desired
    }

    private func reconcile() async {
        refuseHidingNetworks()
        var desired = desired.without { refusals[$0.id] != nil }
        await reconcileEncryption(desired)
        // After a temporary error, existing encrypted networks stay. No traffic leaves unencrypted.
        if encryptionFailure?.isLasting == true { desired = desired.unencrypted }
        do {
            for layer in layers { try await layer.apply(desired) }
            failure = nil
            ready = (encryptionFailure == nil ? desired : desired.unencrypted).networks.mapValues(\.address)
        } catch is CancellationError {
            // The node is stopping.
        } catch {
            note(error, in: &failure, "cannot set up overlay networks")
        }
        passes.send(())
        if networks != saved {
            file.save(networks)
            saved = networks
        }
        if mayHaveOrphans, !networks.networks.isEmpty { await removeOrphans() }
    }

    /// Keeps this node out of networks whose routes would cut it off. The manager that chose the subnet did not know the node.
    private func refuseHidingNetworks() {
        let needed = hostAddresses() + networks.peers.values.compactMap { IPv4Address($0.underlay) }
        let known = refusals
        refusals = networks.networks.compactMapValues { network in
            guard ready[network.id] == nil, let subnet = IPv4Block(network.subnet),
                let hidden = needed.filter(subnet.contains).min()
            else { return nil }
            return "network \(network.name) has the subnet \(subnet), which would cut this node off from \(hidden): "
                + "create the network again with another --subnet"
        }
        for (id, reason) in refusals where known[id] == nil { logger.error("\(reason)") }
    }

    private func reconcileEncryption(_ desired: NodeNetworks) async {
        do {
            try await encryption?.apply(desired)
            encryptionFailure = nil
        } catch {
            note(error, in: &encryptionFailure, "cannot set up encrypted networks")
        }
    }

    /// Records the error of a pass, and logs it if it is new.
    private func note(_ error: any Error, in failure: inout Failure?, _ message: Logger.Message) {
        if failure.map({ "\($0.error)" }) != "\(error)" { logger.error(message, metadata: ["error": "\(error)"]) }
        failure = Failure(error: error, since: failure?.since ?? .now)
    }

    /// Removes engine networks that this node no longer needs.
    private func removeOrphans() async {
        mayHaveOrphans = false
        let removal = Task {
            do {
                for summary in try await engine.swarmNetworks()
                where summary.isOverlay && networks.networks[summary.network] == nil {
                    try await engine.removeNetwork(summary.id)
                }
            } catch {
                // A container is still connected, or the engine is unavailable. Retry later.
                mayHaveOrphans = true
                logger.debug("cannot remove engine network yet", metadata: ["error": "\(error)"])
            }
        }
        self.removal = removal
        await withTaskCancellationHandler {
            await removal.value
        } onCancel: {
            removal.cancel()
        }
        self.removal = nil
    }

    // MARK: Containers

    public func endpoints(of task: TaskRecord) async throws -> [ContainerEndpoint]? {
        var endpoints: [ContainerEndpoint] = []
        for attachment in task.networks where attachment.localSpec == nil {
            guard var network = networks.networks[attachment.networkID] else { return nil }
            while ready[network.id] != network.address {
                if let refusal = refusals[network.id] { throw InvalidTask(refusal) }
                if network.isEncrypted, let encryptionFailure, encryptionFailure.failsTasks {
                    throw InvalidTask("cannot use encrypted network \(network.name): \(encryptionFailure.error)")
                }
                if let failure, failure.failsTasks { throw failure.error }
                try Task.checkCancellation()
                guard !hasEnded else { throw CancellationError() }
                for await _ in passes.subscribe() { break }
                guard let current = networks.networks[network.id] else { return nil }
                network = current
            }
            guard let address = attachment.addresses.first.flatMap(IPv4Address.init(cidr:)),
                let own = IPv4Address(cidr: network.address)
            else { throw InvalidTask("the task has no address in network \(network.name)") }
            let id = try await engineNetwork(network, own: own)
            endpoints.append(
                ContainerEndpoint(
                    networkID: network.id, network: id, address: address, resolver: network.isIngress ? nil : own))
        }
        return endpoints
    }

    public func redirectNames(_ redirection: NameRedirection) async throws { try await redirection.apply() }

    /// Returns the ID of the engine's network for an overlay network, and creates it if needed.
    private func engineNetwork(_ network: NetworkAssignment, own: IPv4Address) async throws -> String {
        if let creation = creations[network.id] { return try await creation.value }
        let creation = Task { [networks, removal] in
            // Wait for a removal in progress, so that a network about to disappear is not reused.
            await removal?.value
            let request = EngineNetworks.request(network, own: own, bridge: network.bridge, mtu: await mtu(network, networks))
            let id = try await engine.network(for: request, of: network.id)
            if engineIDs.updateValue(id, forKey: network.id) != id { for layer in layers { await layer.engineNetworksChanged() } }
            return id
        }
        creations[network.id] = creation
        defer { creations[network.id] = nil }
        return try await creation.value
    }

    /// Returns the ingress network once, as soon as it is ready for containers.
    private func newIngress() -> NetworkAssignment? {
        guard let ingress = networks.networks.values.first(where: \.isIngress), ready[ingress.id] == ingress.address,
            prepared != ingress.id
        else { return nil }
        prepared = ingress.id
        return ingress
    }

    /// Creates the engine's ingress network in advance, and the gateway bridge. On a slow host, the first container would otherwise
    /// wait for the network for seconds.
    private func prepare(_ ingress: NetworkAssignment) async {
        guard let own = IPv4Address(cidr: ingress.address) else { return }
        do {
            _ = try await engineNetwork(ingress, own: own)
            try await engine.createGatewayBridge()
            for layer in layers { await layer.engineNetworksChanged() }
        } catch {
            logger.debug("cannot create the engine's ingress network yet", metadata: ["error": "\(error)"])
        }
        guard networks.networks[ingress.id] == nil else { return }
        mayHaveOrphans = true
        wake.yield()
    }

    public func removeAll() async {
        (networks, saved) = (NodeNetworks(), NodeNetworks())
        draining = []
        (ready, prepared) = ([:], nil)
        file.remove()
        await removeEngineNetworks()
        for layer in layers.reversed() { await layer.removeAll() }
        await encryption?.removeAll()
    }

    /// Retries for a few seconds, because containers that have just left may block the removal.
    ///
    /// The gateway bridge stays. Docker keeps it, and its manual removes it after `swarm leave`.
    private func removeEngineNetworks() async {
        let end = ContinuousClock.now + .seconds(5)
        for attempt in 1... {
            do {
                for network in try await engine.swarmNetworks() where !network.isGatewayBridge {
                    try await engine.removeNetwork(network.id)
                }
                return
            } catch {
                // On a busy node, one attempt can take all the time.
                guard ContinuousClock.now < end || attempt < 5 else {
                    return logger.warning(
                        "cannot remove overlay networks from the engine", metadata: ["error": "\(error)"])
                }
                logger.debug("cannot remove engine network yet", metadata: ["error": "\(error)"])
                try? await Task.sleep(for: .milliseconds(200))
            }
        }
    }
}

/// The error of successive passes over the layers.
private struct Failure {
    let error: any Error
    /// The time of the first pass that failed.
    let since: ContinuousClock.Instant

    /// Time for which tasks wait for their network. Most errors are gone at the next pass.
    private static let retryPeriod: Duration = .seconds(3)

    /// True if a retry is pointless.
    var isLasting: Bool { (error as? EncryptionError)?.isLasting == true }

    /// True if tasks no longer wait for a retry.
    var failsTasks: Bool { isLasting || .now - since > Self.retryPeriod }
}
