import DockerAPI
import Foundation
import Logging
import NIOPosix
import Processes
import SwarmGateway
import SwarmManager
import SwarmModel
import SwarmSecurity
import Synchronization
import Testing

@testable import SwarmManagerTests
@testable import SwarmNodeRuntime

/// Whole swarms in this process, with real stores on the loopback interface and without an engine.
@Suite(.serialized, .timeLimit(.minutes(6))) struct EtcdSwarmTests {
    @Test func `a manager that was off gets the new keys`() async throws {
        try await LocalSwarm.with(managers: 3) { swarm in
            let (first, second) = (swarm[0], swarm[1])
            let old = try #require(try second.keys())
            await second.stop()
            try await eventually {
                try await first.node.control().nodes().contains { $0.managerStatus?.reachability == "unreachable" }
            }
            let control = try await first.node.control()
            let cluster = try await control.swarm().cluster
            var spec = cluster.spec
            spec.authority?.forceRotate = 1
            try await first.node.updateSwarm(version: cluster.version.index, spec: spec, flags: SwarmUpdateFlags())
            try await eventually { try await !first.accepts(old.peer) }
            await second.start()
            try await eventually { try await second.node.control().nodes().count == 3 }
            // It may have to take the last step itself.
            try await eventually { try second.keys()?.dataKeys.newest == first.keys()?.dataKeys.newest }
        }
    }

    @Test func `a swarm returns after its certificates have expired`() async throws {
        try await LocalSwarm.with(managers: 1, workers: 1) { swarm in
            let root = try await swarm[0].root()
            for place in swarm.places {
                await place.stop()
                try place.expireCertificate(from: root)
            }
            for place in swarm.places { await place.start() }
            for place in swarm.places {
                try await eventually { await place.node.state.record?.credentials.identity.isValid(at: Date()) == true }
            }
            try await eventually { try await swarm[0].node.control().nodes().allSatisfy { $0.status.state == "ready" } }
        }
    }

    @Test func `a node advertises the address from which it reaches the managers`() async throws {
        // Whatever other addresses this host has.
        let anywhere: LocalSwarm.Addresses = { $0 == 0 ? ($1.address, $1.address) : ("0.0.0.0:\($1.port)", "") }
        try await LocalSwarm.with(managers: 2, workers: 1, addresses: anywhere) { swarm in
            #expect(await swarm[1].node.availability() == "active/manager")
            #expect(await swarm[2].node.information().nodeAddress == "127.0.0.1")
            try await swarm.change(2, role: "manager")
            try await eventually {
                let managers = try await swarm[0].node.control().nodes().compactMap(\.managerStatus)
                return managers.count == 3 && managers.allSatisfy { $0.reachability == "reachable" }
                    && Set(managers.map(\.address)) == Set(swarm.places.map(\.address))
            }
        }
    }

    @Test func `a worker becomes a manager once its port is free`() async throws {
        try await LocalSwarm.with(managers: 1, workers: 1) { swarm in
            let other = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .bind(host: "127.0.0.1", port: swarm[1].port).get()
            try await swarm.change(1, role: "manager")
            try await eventually { await swarm[1].node.information().error.contains("address already in use") }
            // Meanwhile, the store does not wait for it.
            #expect(try await swarm[0].node.control().nodes().compactMap(\.managerStatus).count == 1)
            try await other.close()
            try await eventually {
                let managers = try await swarm[1].node.control().nodes().compactMap(\.managerStatus)
                return managers.count == 2 && managers.allSatisfy { $0.reachability == "reachable" }
            }
            try await eventually { await swarm[1].node.information().error == "" }
        }
    }

    @Test func `a manager need not reach its advertised address`() async throws {
        // Nothing listens on the next port, as if other hosts came through a forwarded one.
        let forwarded: LocalSwarm.Addresses = { ($1.address, "127.0.0.1:\($1.port + 1)") }
        try await LocalSwarm.with(managers: 1, addresses: forwarded) { swarm in
            try await eventually { await swarm[0].node.state.node?.isConnected == true }
            #expect(await swarm[0].node.information().remoteManagers?.map(\.address) == ["127.0.0.1:\(swarm[0].port + 1)"])
        }
    }

    @Test func `a manager on a host with IPv6 alone uses it`() async throws {
        try #require(FileManager.default.fileExists(atPath: "/proc/net/if_inet6"), "needs a kernel with IPv6")
        // The client's default listen address is that of IPv4.
        let addresses: LocalSwarm.Addresses = { ("0.0.0.0:\($1.port)", "[::1]:\($1.port)") }
        try await LocalSwarm.with(managers: 1, addresses: addresses) { swarm in
            try await eventually { await swarm[0].node.state.node?.isConnected == true }
        }
    }

    @Test func `a manager demoted under autolock is not locked`() async throws {
        try await LocalSwarm.with(managers: 2, isLocked: true) { swarm in
            let second = swarm[1]
            #expect(try second.files.credentialFolder.isLocked())
            try await swarm.change(1, role: "worker")
            try await eventually { await second.node.availability() == "active/worker" }
            try await eventually { try !second.files.credentialFolder.isLocked() }
            // The manager may have learned of an unlock key just before it was stopped.
            await second.node.sealKeys(with: UnlockKey().text)
            #expect(try !second.files.credentialFolder.isLocked())
            #expect(try second.files.credentialFolder.text(ofSecret: "data-key") == nil)
            await second.stop()
            await second.start()
            #expect(await second.node.availability() == "active/worker")
        }
    }

    @Test func `a manager recovers a swarm that has lost its quorum`() async throws {
        try await LocalSwarm.with(managers: 2) { swarm in
            await swarm[1].stop()
            var request = SwarmInitRequest()
            request.forceNewCluster = true
            let id = try await swarm[0].node.initialize(request)
            try await eventually {
                try await swarm[0].node.control().nodes().filter { $0.managerStatus != nil }.map(\.id) == [id]
            }
            try await eventually { await swarm[0].node.hasLeader() }
        }
    }

    @Test func `a locked swarm is restored from its backup`() async throws {
        try await LocalSwarm.with(managers: 1, isLocked: true) { swarm in
            let place = swarm[0]
            let key = try await place.node.control().unlockKey()
            let id = try await place.node.control().swarm().cluster.id
            let backup = place.files.runDirectory + "/backup"
            let configuration = ClusterNode.Configuration(
                stateDirectory: place.files.stateDirectory, runDirectory: place.files.runDirectory)
            _ = try await SwarmBackup.save(configuration, to: backup, group: .singleton, now: Timestamp(Date()))
            try await place.node.leave(force: true)
            _ = try await SwarmBackup.restore(backup, to: configuration, addresses: SwarmBackup.Addresses(), force: false)
            await place.start()
            #expect(await place.node.availability() == "locked")
            try await place.node.unlock(key)
            try await eventually { try await place.node.control().swarm().cluster.id == id }
            #expect(try place.files.membership()?.backup == nil)
        }
    }
}

private func eventually(
    _ isTrue: () async throws -> Bool, at location: SourceLocation = #_sourceLocation
) async throws {
    let end = ContinuousClock.now + .seconds(120)
    while (try? await isTrue()) != true {
        try #require(ContinuousClock.now < end, "not within 2 minutes", sourceLocation: location)
        try await Task.sleep(for: .milliseconds(50))
    }
}

/// Nodes with free ports, started and stopped with the test.
private struct LocalSwarm: Sendable {
    let places: [Place]
    subscript(_ index: Int) -> Place { places[index] }

    /// Returns the addresses for a node's requests to create or join the swarm.
    typealias Addresses = @Sendable (_ index: Int, Place) -> (listen: String, advertise: String)

    static func with(
        managers: Int, workers: Int = 0, isLocked: Bool = false, addresses: Addresses = { ($1.address, $1.address) },
        _ body: (LocalSwarm) async throws -> Void
    ) async throws {
        let swarm = LocalSwarm(places: try (0..<managers + workers).map { _ in try Place() })
        do {
            try await swarm.form(managers: managers, isLocked: isLocked, addresses)
            try await body(swarm)
        } catch {
            await swarm.end()
            throw error
        }
        await swarm.end()
    }

    private func form(managers: Int, isLocked: Bool, _ addresses: Addresses) async throws {
        for place in places { await place.start() }
        var request = SwarmInitRequest()
        let first = addresses(0, places[0])
        request.listenAddress = first.listen
        request.advertiseAddress = first.advertise
        request.autoLockManagers = isLocked
        _ = try await places[0].node.initialize(request)
        let tokens = try await places[0].node.control().swarm().joinTokens
        for (index, place) in places.enumerated().dropFirst() {
            let (listen, advertise) = addresses(index, place)
            let join = """
                {"ListenAddr":"\(listen)","AdvertiseAddr":"\(advertise)","RemoteAddrs":["\(places[0].address)"],\
                "JoinToken":"\(index < managers ? tokens.manager : tokens.worker)"}
                """
            try await place.node.join(try JSONDecoder().decode(SwarmJoinRequest.self, from: Data(join.utf8)))
        }
    }

    func change(_ index: Int, role: String) async throws {
        let id = try #require(await self[index].node.state.record?.nodeID)
        // The node may still report changes.
        try await eventually {
            let control = try await self[0].node.control()
            let shown = try await control.node(id)
            var spec = shown.spec
            spec.role = role
            try await control.updateNode(id, version: shown.version.index, spec: spec)
            return true
        }
    }

    private func end() async {
        for place in places { await place.stop() }
        for place in places { place.remove() }
    }
}

private struct NoAnswer: Error {}

/// A host of a node.
private final class Place: @unchecked Sendable {
    let files: NodeFiles
    let address: String
    /// Each host uses four ports.
    private static let ports = Mutex(stride(from: 20_000, to: 30_000, by: 4).shuffled())
    private let folder = "/tmp/swarm-" + UUID().uuidString.prefix(8)
    let port: Int
    private(set) var node: ClusterNode

    init() throws {
        port = try #require(Self.ports.withLock { $0.popLast() })
        address = "127.0.0.1:\(port)"
        files = NodeFiles(stateDirectory: folder + "/state", runDirectory: folder + "/run")
        node = Self.makeNode(files, folder)
    }

    private static func makeNode(_ files: NodeFiles, _ folder: String) -> ClusterNode {
        var configuration = ClusterNode.Configuration(
            stateDirectory: files.stateDirectory, runDirectory: files.runDirectory, engineSocket: folder + "/engine.sock")
        configuration.hasOverlayNetworks = false
        var logger = Logger(label: String(folder.suffix(4)))
        logger.logLevel =
            ProcessInfo.processInfo.environment["SWARMSTORE_LOG"].flatMap(Logger.Level.init(rawValue:)) ?? .critical
        return ClusterNode(configuration, group: .singleton, logger: logger, now: { Timestamp(Date()) }) {
            SwarmNode.Description(hostname: "host")
        }
    }

    /// Starts swarmd's part, as after a reboot.
    func start() async {
        node = Self.makeNode(files, folder)
        await node.resume()
    }

    func stop() async { await node.stop() }

    func remove() { try? FileManager.default.removeItem(atPath: folder) }

    func keys() throws -> ManagerKeys? { try files.credentialFolder.managerKeys(unlockKey: nil) }

    func root() async throws -> RootAuthority {
        let runtime = try #require(await node.state.node?.runningManager)
        return try RootAuthority(try await ClusterStore(runtime.store).cluster().value.root)
    }

    /// Replaces the node's certificate with one that has expired since the swarm began, a minute ago.
    func expireCertificate(from root: RootAuthority) throws {
        let folder = files.credentialFolder
        let present = try #require(try folder.load())
        let chain = try root.issue(
            signingRequest: try present.identity.key.signingRequest(), nodeID: present.identity.nodeID,
            role: present.identity.role, clusterID: present.identity.clusterID, lifetime: .seconds(3600), now: Date() - 3660)
        try folder.save(
            try NodeIdentity(certificateChainPEM: chain, key: present.identity.key, roots: present.roots), roots: present.roots)
    }

    /// Returns true if this host's store accepts a copied certificate.
    func accepts(_ peer: PeerCredentials) async throws -> Bool {
        let copy = folder + "/copy"
        try Data((peer.certificate + peer.key).utf8).write(to: URL(fileURLWithPath: copy))
        let arguments = ["-sk", "--http1.1", "-o", "/dev/null", "--cert", copy, "https://127.0.0.1:\(port + 3)/version"]
        // 35 and 56 mean that the certificate was refused. Anything else may be a restart.
        let status = try await Command("curl", arguments).run().status
        guard [0, 35, 56].contains(status) else { throw NoAnswer() }
        return status == 0
    }
}
