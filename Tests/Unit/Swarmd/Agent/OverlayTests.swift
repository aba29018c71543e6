import DockerAPI
import DockerAPIClient
import FoundationEssentials
import Logging
import NIOPosix
import SwarmModel
import SwarmRPC
import Synchronization
import Testing

@testable import SwarmAgent

struct OverlayTests {
    @Test func `a container gets its address and the swarm's DNS server`() async throws {
        try await OverlayFixture.with { fixture in
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            let endpoints = try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            #expect(endpoints?.map(\.address?.description) == ["10.0.1.7"])
            #expect(endpoints?.map { $0.resolver.map { "\($0)" } } == ["10.0.1.4"])
            #expect(fixture.layer.applied.last?.networks["front"]?.name == "front")
            let network = try #require(await fixture.engine.networks[endpoints?[0].network ?? ""])
            #expect(network["Name"]?.string == "front" && network["Driver"]?.string == "bridge")
            #expect(
                network["IPAM"]?.object?["Config"]
                    == .array([.object(["Subnet": .string("10.0.1.0/24"), "Gateway": .string("10.0.1.4")])]))
            #expect(network["Options"]?.object?["com.docker.network.bridge.name"] == .string("swb-front"))
            #expect(network["Options"]?.object?["com.docker.network.driver.mtu"] == .string("1450"))

            var configuration = ContainerConfiguration(image: "busybox", labels: [:])
            configuration.attachNetworks(of: .sample(in: "front", "10.0.1.7/24"), endpoints: endpoints ?? [])
            #expect(configuration.host.nameservers == ["10.0.1.4"])
            let endpoint = configuration.networking?.endpoints[endpoints?[0].network ?? ""]
            #expect(endpoint?.addresses?.address == "10.0.1.7" && endpoint?.mac == "02:42:0a:00:01:07")
        }
    }

    @Test func `the engine's network is created once and removed`() async throws {
        try await OverlayFixture.with { fixture in
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            async let first = fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            async let second = fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.8/24"))
            #expect(try await first?[0].network == second?[0].network)
            #expect(await fixture.engine.networks.count == 1)
            // A node without tasks is still in some network, such as the ingress network.
            await fixture.overlay.update(.sample("other", own: "10.0.2.4/24"))
            try await WorkerFixture.wait("the network to go") { await fixture.engine.networks.isEmpty ? true : nil }
        }
    }

    @Test func `the ingress network is created in advance`() async throws {
        try await OverlayFixture.with { fixture in
            var networks = NodeNetworks.sample("mesh", own: "10.0.0.4/24")
            networks.networks["mesh"]?.isIngress = true
            await fixture.overlay.update(networks)
            let made = try await WorkerFixture.wait("the engine's network") {
                await fixture.engine.networks.first { $0.value["Name"] == .string("mesh") }?.key
            }
            try await WorkerFixture.wait("the gateway bridge") { await fixture.engine.networks.count == 2 ? true : nil }
            #expect(try await fixture.overlay.endpoints(of: .sample(in: "mesh", "10.0.0.7/24"))?.map(\.network) == [made])
            await fixture.overlay.update(.sample("other", own: "10.0.2.4/24"))
            try await WorkerFixture.wait("the network to go") {
                await fixture.engine.networks.values.map { $0["Name"]?.string } == ["docker_gwbridge"] ? true : nil
            }
            // An overlap with any other network leaves it where it is.
            let bridge = await Array(fixture.engine.networks.keys)
            await fixture.engine.fail(
                "create network", .refuse(403, "invalid pool request: Pool overlaps with other one on this address space"))
            await #expect(throws: (any Error).self) {
                try await fixture.overlay.endpoints(of: .sample(in: "other", "10.0.2.7/24"))
            }
            #expect(await Array(fixture.engine.networks.keys) == bridge)
        }
    }

    /// A network was deleted and recreated with the same name, while a container still uses the old one.
    @Test func `a network waits until an old one of its name is gone`() async throws {
        try await OverlayFixture.with { fixture in
            var old = NodeNetworks.sample("old", own: "10.0.1.4/24")
            old.networks["old"]?.name = "front"
            await fixture.overlay.update(old)
            let before = try await fixture.overlay.endpoints(of: .sample(in: "old", "10.0.1.7/24"))
            for _ in 1...3 { await fixture.engine.fail("remove network", .refuse(403, "network front has active endpoints")) }
            await fixture.overlay.update(.sample("front", own: "10.0.2.4/24"))
            let after = try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.2.7/24"))
            #expect(before != after)
            #expect(await fixture.engine.networks.count == 1)
        }
    }

    @Test func `a network with new addresses is recreated`() async throws {
        try await OverlayFixture.with { fixture in
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            let before = try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            // The engine refuses a network whose bridge still has the old address.
            fixture.layer.fail("device or resource busy")
            await fixture.overlay.update(.sample("front", own: "10.0.1.5/24"))
            async let endpoints = fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            try await WorkerFixture.wait("a failed pass") { fixture.layer.failures > 0 ? true : nil }
            #expect(await fixture.engine.networks.keys.sorted() == before?.map(\.network))
            fixture.layer.fail(String?.none)
            let after = try await endpoints
            #expect(before != after)
            #expect(fixture.layer.applied.last?.networks["front"]?.address == "10.0.1.5/24")
            #expect(await fixture.engine.networks.count == 1)
        }
    }

    @Test func `a task fails if its network cannot be created`() async throws {
        try await OverlayFixture.with { fixture in
            #expect(try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24")) == nil)
            fixture.layer.fail("no such device")
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            let error = await #expect(throws: FakeLayer.Refusal.self) {
                try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            }
            #expect(error?.description == "no such device")
            fixture.layer.fail(String?.none)
            try await WorkerFixture.wait("another attempt") {
                try? await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            }
        }
    }

    @Test func `a task waits while its network cannot be set up for a moment`() async throws {
        try await OverlayFixture.with { fixture in
            fixture.layer.fail("device or resource busy")
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            async let endpoints = fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            try await WorkerFixture.wait("a failed pass") { fixture.layer.failures > 0 ? true : nil }
            fixture.layer.fail(String?.none)
            #expect(try await endpoints?.count == 1)
        }
    }

    @Test func `a task waits while encryption cannot be set up for a moment`() async throws {
        try await OverlayFixture.with { fixture in
            fixture.encryption.fail(EncryptionError("device or resource busy"))
            var networks = NodeNetworks.sample("secret", own: "10.0.2.4/24")
            networks.networks["secret"]?.isEncrypted = true
            await fixture.overlay.update(networks)
            async let endpoints = fixture.overlay.endpoints(of: .sample(in: "secret", "10.0.2.7/24"))
            try await WorkerFixture.wait("a failed pass") { fixture.encryption.failures > 0 ? true : nil }
            fixture.encryption.fail(EncryptionError?.none)
            #expect(try await endpoints?.count == 1)
        }
    }

    @Test func `without WireGuard, plain networks still work`() async throws {
        try await OverlayFixture.with { fixture in
            fixture.encryption.fail(EncryptionError.noWireGuard)
            var networks = NodeNetworks.sample("front", own: "10.0.1.4/24")
            networks.networks["secret"] = NodeNetworks.sample("secret", own: "10.0.2.4/24").networks["secret"]
            networks.networks["secret"]?.isEncrypted = true
            networks.peers[.init("secret", "node-1")] = PeerAssignment(
                networkID: "secret", nodeID: "node-1", underlay: "10.77.0.1", address: "10.0.2.4/24", isReady: true)
            await fixture.overlay.update(networks)
            #expect(try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))?.count == 1)
            let error = await #expect(throws: InvalidTask.self) {
                try await fixture.overlay.endpoints(of: .sample(in: "secret", "10.0.2.7/24"))
            }
            #expect(error?.description == "cannot use encrypted network secret: this node's kernel has no WireGuard")
            #expect(
                fixture.layer.applied.last?.networks.keys.sorted() == ["front"]
                    && fixture.layer.applied.last?.peers.isEmpty == true)
            // WireGuard becomes available.
            fixture.encryption.fail(EncryptionError?.none)
            fixture.changeExternally()
            try await WorkerFixture.wait("the network to be made") {
                try? await fixture.overlay.endpoints(of: .sample(in: "secret", "10.0.2.7/24"))
            }
            #expect(fixture.layer.applied.last?.networks.keys.sorted() == ["front", "secret"])
        }
    }

    @Test func `encrypted networks survive temporary errors`() async throws {
        try await OverlayFixture.with { fixture in
            var networks = NodeNetworks.sample("secret", own: "10.0.2.4/24")
            networks.networks["secret"]?.isEncrypted = true
            await fixture.overlay.update(networks)
            #expect(try await fixture.overlay.endpoints(of: .sample(in: "secret", "10.0.2.7/24"))?.count == 1)
            fixture.encryption.fail(EncryptionError("another program has the port"))
            let count = fixture.layer.applied.count
            fixture.changeExternally()
            try await WorkerFixture.wait("another pass") { fixture.layer.applied.count > count ? true : nil }
            #expect(fixture.layer.applied.last == networks, "containers would lose their bridge")
            await #expect(throws: InvalidTask.self) {
                try await fixture.overlay.endpoints(of: .sample(in: "secret", "10.0.2.8/24"))
            }
            fixture.encryption.fail(EncryptionError?.none)
            try await WorkerFixture.wait("another attempt") {
                try? await fixture.overlay.endpoints(of: .sample(in: "secret", "10.0.2.8/24"))
            }
            await fixture.overlay.removeAll()
            #expect(fixture.encryption.wasRemoved)
        }
    }

    @Test func `networks are restored after a restart`() async throws {
        try await OverlayFixture.with { fixture in
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            _ = try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            let layer = FakeLayer()
            let next = fixture.make(layer)
            let running = Task { await next.run() }
            let networks = try await WorkerFixture.wait("the saved networks") { layer.applied.last }
            #expect(networks == .sample("front", own: "10.0.1.4/24"))
            running.cancel()
            await running.value
        }
    }

    @Test func `a draining task gets no new connections`() async throws {
        try await OverlayFixture.with { fixture in
            var networks = NodeNetworks.sample("front", own: "10.0.1.4/24")
            let task = TaskRecord.sample(in: "front", "10.0.1.7/24")
            var endpoint = EndpointAssignment(task, task.networks[0], on: nil)
            endpoint.isReady = true
            let key = NodeNetworks.Key("front", task.id)
            networks.endpoints[key] = endpoint
            await fixture.overlay.update(networks)
            try await WorkerFixture.wait("the task to be ready") {
                fixture.layer.applied.last?.endpoints[key]?.isReady == true ? true : nil
            }
            await fixture.overlay.drain(task.id)
            try await WorkerFixture.wait("the task to be drained") {
                fixture.layer.applied.last?.endpoints[key]?.isReady == false ? true : nil
            }
        }
    }

    @Test func `changes by other programs are repaired`() async throws {
        try await OverlayFixture.with { fixture in
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            try await WorkerFixture.wait("the network") { fixture.layer.applied.last }
            let count = fixture.layer.applied.count
            fixture.changeExternally()
            try await WorkerFixture.wait("the repair") { fixture.layer.applied.count > count ? true : nil }
        }
    }

    /// `nft` may take long, or the node may leave while a network is being made.
    @Test(.timeLimit(.minutes(5))) func `a worker can stop while a task waits for its network`() async throws {
        try await OverlayFixture.with { fixture in
            let layer = FakeLayer()
            layer.hang()
            let node = try WorkerFixture(networks: fixture.make(layer))
            try await node.engine.start()
            node.start()
            let task = TaskRecord.sample(in: "front", "10.0.1.7/24")
            var assignments = Assignments(isComplete: true)
            assignments.network.networks = Array(NodeNetworks.sample("front", own: "10.0.1.4/24").networks.values)
            assignments.tasks = [task]
            await node.worker.apply(assignments)
            _ = try await node.wait("the image") { await node.engine.count("pull") == 1 ? true : nil }
            await node.stop()
            #expect(await node.worker.store.load().map(\.id) == [task.id], "the next process continues with the task")
            await node.engine.stop()
        }
    }

    @Test(.timeLimit(.minutes(5))) func `a wait for a network ends with its task or the networks`() async throws {
        try await OverlayFixture.with { fixture in
            let layer = FakeLayer()
            layer.hang()
            let overlay = fixture.make(layer)
            let running = Task { await overlay.run() }
            await overlay.update(.sample("front", own: "10.0.1.4/24"))
            let waits = (0..<2).map { _ in Task { try await overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24")) } }
            waits[0].cancel()
            await #expect(throws: CancellationError.self) { try await waits[0].value }
            running.cancel()
            await running.value
            await #expect(throws: CancellationError.self) { try await waits[1].value }
        }
    }

    @Test func `a node that leaves keeps no networks`() async throws {
        try await OverlayFixture.with { fixture in
            await fixture.overlay.update(.sample("front", own: "10.0.1.4/24"))
            _ = try await fixture.overlay.endpoints(of: .sample(in: "front", "10.0.1.7/24"))
            // A container is still leaving the network.
            for _ in 1...2 { await fixture.engine.fail("remove network", .refuse(403, "network front has active endpoints")) }
            await fixture.overlay.removeAll()
            #expect(await fixture.engine.networks.isEmpty)
            #expect(fixture.layer.wasRemoved)
            #expect(!FileManager.default.fileExists(atPath: fixture.folder + "/networks.json"))
        }
    }
}

/// A layer that records the networks it receives.
private final class FakeLayer: NetworkLayer {
    struct Refusal: Error, CustomStringConvertible { var description: String }

    private struct State {
        var applied: [NodeNetworks] = []
        var error: (any Error)?
        var failures = 0
        var wasRemoved = false
    }

    private let state = Mutex(State())
    private let hangs = Atomic(false)

    var applied: [NodeNetworks] { state.withLock { $0.applied } }
    var failures: Int { state.withLock { $0.failures } }
    var wasRemoved: Bool { state.withLock { $0.wasRemoved } }
    func fail(_ error: String?) { fail(error.map { Refusal(description: $0) }) }
    func fail(_ error: (any Error)?) { state.withLock { $0.error = error } }

    /// Makes `apply` last until it is cancelled.
    func hang() { hangs.store(true, ordering: .relaxed) }

    func apply(_ networks: NodeNetworks) async throws {
        if hangs.load(ordering: .relaxed) { try await Task.sleep(for: .seconds(3600)) }
        try state.withLock { state in
            if let error = state.error {
                state.failures += 1
                throw error
            }
            state.applied.append(networks)
        }
    }

    func removeAll() async { state.withLock { $0.wasRemoved = true } }
}

private struct OverlayFixture {
    let folder: String
    let engine: FakeEngine
    let layer = FakeLayer()
    let encryption = FakeLayer()
    let overlay: Overlay
    private let externalChange: AsyncStream<Void>.Continuation

    private init() throws {
        folder = "/tmp/swarm-agent-\(UInt32.random(in: 0...UInt32.max))"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        engine = FakeEngine(path: folder + "/engine.sock")
        let (externalChanges, externalChange) = AsyncStream<Void>.makeStream()
        self.externalChange = externalChange
        overlay = Self.make(layer, encryption, externalChanges, engine: engine.path, folder)
    }

    static func with(_ body: (OverlayFixture) async throws -> Void) async throws {
        let fixture = try OverlayFixture()
        try await fixture.engine.start()
        let running = Task { await fixture.overlay.run() }
        let result: Result<Void, any Error>
        do { result = .success(try await body(fixture)) } catch { result = .failure(error) }
        running.cancel()
        await running.value
        await fixture.engine.stop()
        try FileManager.default.removeItem(atPath: fixture.folder)
        try result.get()
    }

    func changeExternally() { externalChange.yield() }

    /// Creates another data plane on the same folder, as after a restart.
    func make(_ layer: FakeLayer) -> Overlay {
        Self.make(layer, FakeLayer(), AsyncStream { _ in }, engine: engine.path, folder)
    }

    private static func make(
        _ layer: FakeLayer, _ encryption: FakeLayer, _ externalChanges: AsyncStream<Void>, engine: String, _ folder: String
    ) -> Overlay {
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        return Overlay(
            encryption: encryption, layers: [layer], externalChanges: { externalChanges },
            engine: EngineClient(socket: engine, group: .singletonMultiThreadedEventLoopGroup),
            file: NetworksFile(path: folder + "/networks.json", logger: logger), mtu: { _, _ in 1450 }, logger: logger)
    }
}

extension NodeNetworks {
    fileprivate static func sample(_ name: String, own: String) -> NodeNetworks {
        var networks = NodeNetworks()
        let network = Network(
            id: name, now: Timestamp(nanoseconds: 0), spec: NetworkSpec(name: name), vni: 4097, subnets: [])
        networks.networks[name] = NetworkAssignment(
            network, subnet: Network.Subnet(block: "10.0.\(own.split(separator: ".")[2]).0/24", gateway: "10.0.1.1"),
            address: own, dataPathPort: 4789)
        return networks
    }
}

extension TaskRecord {
    fileprivate static func sample(in network: String, _ address: String) -> TaskRecord {
        var task = sample()
        task.networks = [Attachment(networkID: network, addresses: [address])]
        return task
    }
}
