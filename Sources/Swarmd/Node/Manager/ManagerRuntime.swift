import DockerAPI
import FoundationEssentials
import GRPCCore
import Glibc
import IPAddresses
import Logging
import NIOCore
import NIOPosix
import SwarmAgent
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import SwarmSupport

/// A running manager with its store.
struct ManagerRuntime: Sendable {
    let manager: Manager
    let identity: ServerIdentity
    let store: SealedStore
    let dataKeys: DataKeyRing
    let members: EtcdMembers
    let nodeID: String
    /// The management port's address for other nodes.
    let advertise: HostPort
    /// The addresses at which other members of the store can reach this one.
    let storePeers: [HostPort]
    /// Identifies this start of the manager.
    let id = UUID()
    /// All changes of the swarm since the manager started, for one listener.
    let changes: AsyncStream<SwarmChange>
    private let process: EtcdProcess
    private let task: Task<Void, any Error>

    struct Parts: Sendable {
        var credentials: NodeCredentials
        var keys: ManagerKeys
        var listen: HostPort
        var advertise: HostPort
        /// Keeps a new store apart from others of the same swarm at the same addresses; nil if there was none before.
        var storeToken: String?
        /// The address with which a new member has joined; nil for the usual one.
        var storePeer: HostPort?
        /// Nil for the default.
        var electionSeconds: UInt32?
        /// True if the node knows of no other manager.
        var isAlone = false

        /// The address to bind. The client's default, 0.0.0.0, stands for both families.
        var binding: HostPort {
            listen.host == "0.0.0.0" && advertise.host.contains(":") ? HostPort(host: "::", port: listen.port) : listen
        }
    }

    /// The time limit for a store that needs no other member. Most start within a second, but emulated machines on a busy host need
    /// much longer.
    static let soleStartLimit: Duration = .seconds(90)

    /// Starts the store, waits until it answers, and starts the manager on it.
    ///
    /// - Parameters:
    ///   - start: how etcd begins. `newCluster` also resumes an existing store, whose data says who its members are.
    ///   - prepare: checks the store or writes its first objects, before the manager starts.
    ///   - missedKeys: see `recoverKeys`.
    /// - Throws: `EtcdProcess.StartError` if the store is not ready in time, `EtcdProcess.Removed`, or what `prepare` throws. Nothing is
    ///   left running then.
    static func start(
        _ parts: Parts, _ start: EtcdConfiguration.Start, within limit: Duration, in environment: NodeEnvironment,
        prepare: @Sendable (ClusterStore, StoreStatus) async throws -> Void = { _, _ in },
        missedKeys: @escaping @Sendable () async throws -> ManagerKeys? = { nil }
    ) async throws -> ManagerRuntime {
        let group = environment.group
        let logger = environment.logger
        let listen = parts.binding
        let peers = try await freeStorePeers(listen: listen, advertise: parts.advertise, group: group)
        let files = environment.files
        let nodeID = parts.credentials.identity.nodeID
        var configuration = EtcdConfiguration(
            name: nodeID, dataDirectory: files.store, socketDirectory: files.storeSocket,
            peerListenURL: peers.listen.map { "https://\($0)" }.joined(separator: ","),
            peerAdvertiseURL: "https://\(parts.storePeer ?? parts.advertise.storePeer)",
            peerIdentity: try parts.keys.peer.write(to: files), start: start,
            clusterToken: parts.storeToken ?? parts.credentials.identity.clusterID)
        configuration.isAlone = parts.isAlone
        // etcd accepts 50 s at most.
        let election = min(parts.electionSeconds ?? SwarmSpec().electionSeconds, 50)
        configuration.timeouts.election = max(configuration.timeouts.election, .seconds(election))
        let process = try EtcdProcess(configuration, group: group, logger: logger)
        let dataKeys = DataKeyRing(parts.keys.dataKeys)
        let recovery = Task(executorPreference: Task.executor) {
            await recoverKeys(of: process, logger: logger, missedKeys) { keys in
                dataKeys.keys = keys.dataKeys
                try await process.reloadAuthorities(within: authorityTimeout)
            }
        }
        defer { recovery.cancel() }
        do {
            try await process.start()
            let status = try await process.waitUntilReady(within: limit)
            let store = SealedStore(EtcdStore(process.connection), sealing: dataKeys)
            let members = EtcdMembers(process.connection)
            try await prepare(ClusterStore(store), status)
            let leadership = Leadership(
                members: members, store: store, nodeID: nodeID, address: parts.advertise.description, logger: logger)
            let identity = try ServerIdentity(parts.credentials)
            let manager = try Manager(
                nodeID: nodeID, store: store, members: members, leadership: leadership.states(), dataKeys: dataKeys,
                identity: identity, listen: listen, storePeers: peers.advertise, hostNetworks: environment.hostNetworks,
                group: group, logger: logger, now: environment.now)
            let changes = manager.view.changes()
            let task = Task(executorPreference: Task.executor) { try await manager.run() }
            guard await manager.port != nil else {
                task.cancel()
                throw APIError(500, "listen tcp \(listen): bind: address already in use")
            }
            return ManagerRuntime(
                manager: manager, identity: identity, store: store, dataKeys: dataKeys, members: members, nodeID: nodeID,
                advertise: parts.advertise, storePeers: peers.advertise, changes: changes, process: process, task: task)
        } catch {
            await process.stop(grace: .seconds(1))
            throw error
        }
    }

    /// Gets the store's present keys from another manager whenever this one is cut off from the store's leader, until cancelled. It may
    /// have missed their replacement.
    ///
    /// - Parameter missedKeys: saves and returns the keys if another manager has newer ones; otherwise nil.
    func recoverKeys(logger: Logger, _ missedKeys: () async throws -> ManagerKeys?) async {
        await Self.recoverKeys(of: process, logger: logger, missedKeys) { try await use($0) }
    }

    /// Uses keys that another manager sent, and reads the store again with them.
    func use(_ keys: ManagerKeys) async throws {
        dataKeys.keys = keys.dataKeys
        manager.view.reload()
        try await reloadAuthorities()
    }

    private static func recoverKeys(
        of process: EtcdProcess, logger: Logger, _ missedKeys: () async throws -> ManagerKeys?,
        use: (ManagerKeys) async throws -> Void
    ) async {
        let members = EtcdMembers(process.connection)
        while true {
            do {
                // Longer than an election.
                try await Task.sleep(for: Timeouts.ofThisHost.election * 3)
                guard (try? await members.status())?.leaderID == nil, let keys = try await missedKeys() else { continue }
                logger.notice("the keys of the store were replaced while this manager was away")
                try await use(keys)
            } catch {
                if Task.isCancelled { return }
                logger.debug("no other manager has sent the keys of the store", metadata: ["error": "\(error)"])
            }
        }
    }

    /// Uses new trusted authorities, which are in etcd's files already.
    func reloadAuthorities() async throws { try await process.reloadAuthorities(within: Self.authorityTimeout) }

    private static let authorityTimeout: Duration = .seconds(30)

    /// Returns the addresses of the store's peer ports, without the preferred one if another program has it or nothing leads there.
    ///
    /// - Throws: if a port that the manager needs is taken.
    static func freeStorePeers(
        listen: HostPort, advertise: HostPort, group: MultiThreadedEventLoopGroup
    ) async throws -> (listen: [HostPort], advertise: [HostPort]) {
        for endpoint in [listen, listen.storePeer] { try await requireFree(endpoint, group: group) }
        guard listen.port == advertise.port, (try? await requireFree(listen.storePeers[0], group: group)) != nil else {
            return ([listen.storePeer], [advertise.storePeer])
        }
        return (listen.storePeers, advertise.storePeers)
    }

    /// Checks that a port is free. etcd would retry for long instead of reporting it.
    private static func requireFree(_ endpoint: HostPort, group: MultiThreadedEventLoopGroup) async throws {
        // A manager that has just stopped may still hold the port.
        let end = ContinuousClock.now + .seconds(2)
        while true {
            do {
                let channel = try await ServerBootstrap(group: group)
                    .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                    .bind(host: endpoint.host, port: endpoint.port).get()
                return try await channel.close()
            } catch let error as IOError where error.errnoCode == EADDRINUSE && ContinuousClock.now < end {
                try await Task.sleep(for: .milliseconds(50))
            } catch let error as IOError {
                throw APIError(500, "listen tcp \(endpoint): bind: \(String(cString: strerror(error.errnoCode)).lowercased())")
            }
        }
    }

    /// True while the store does not run, because its disk is full.
    var isDiskFull: Bool { get async { await process.isDiskFull } }

    /// Waits until the manager has its copy of the swarm's state.
    func waitUntilInformed() async { for await _ in manager.view.states() { return } }

    /// Returns the store's member that can take over from this one; nil unless this manager leads and reaches another.
    func successor() async throws -> UInt64? {
        guard try await members.status().isLeader else { return nil }
        let others = manager.view.current?.managers.filter { $0.id != nodeID }.compactMap(\.manager)
        return others?.first { $0.reachability == .reachable }?.member
    }

    /// Stops the manager and its store, whatever state they are in.
    ///
    /// - Parameter namingSuccessor: false keeps a leader from handing over, which etcd does unless it is killed.
    func stop(namingSuccessor: Bool = true) async {
        task.cancel()
        _ = await task.result
        guard !namingSuccessor, (try? await members.status())?.isLeader == true else { return await process.stop() }
        // etcd saves its commit index with the next entry. Without it, `--force-new-cluster` would discard the last change.
        var flush = Transaction()
        flush.delete("flush")
        guard (try? await store.commit(flush, within: Timeouts.ofThisHost.election)) != nil else { return await process.stop() }
        await process.stop(grace: .zero)
    }

    enum End: Sendable {
        /// `stop` was called.
        case stopped
        /// Other managers removed this node's member from the store.
        case removed
        case failed(any Error)
    }

    /// Waits until the manager ends. May be called once.
    func end() async -> End {
        let removal = Task(executorPreference: Task.executor) {
            for await event in process.events where event == .removed {
                task.cancel()
                return true
            }
            return false
        }
        let result = await task.result
        removal.cancel()
        if await removal.value { return .removed }
        switch result {
        case .success, .failure(is CancellationError): return .stopped
        case .failure(let error): return .failed(error)
        }
    }
}
