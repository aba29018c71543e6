import DockerAPI
import DockerAPIClient
import IPAddresses
import NIOPosix
import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmAgent

/// Standalone containers in overlay networks: address reservations and their release.
@Suite(.timeLimit(.minutes(5)))
struct AttachmentTests {
    /// A data plane whose networks are ready as soon as they are assigned.
    private actor ReadyDataPlane: DataPlane {
        private var networks = NodeNetworks()

        func run() async {}
        func update(_ networks: NodeNetworks) { self.networks = networks }
        func endpoints(of task: TaskRecord) async throws -> [ContainerEndpoint]? {
            guard let attachment = task.networks.first, networks.networks[attachment.networkID] != nil,
                let address = attachment.addresses.first.flatMap(IPv4Block.parse)?.address
            else { return nil }
            return [
                ContainerEndpoint(
                    networkID: attachment.networkID, network: "e1", address: address, resolver: IPv4Address("10.0.1.4"))
            ]
        }
        func drain(_ taskID: String) async {}
        func removeAll() async {}
    }

    private static let start = Timestamp(nanoseconds: 0)

    private static func attachment(_ id: Character = "a", _ address: String = "10.0.1.7/24") -> TaskRecord {
        var task = TaskRecord(
            id: String(repeating: id, count: 25), now: start, container: "box", nodeID: WorkerFixture.node, network: "front",
            aliases: [], nameservers: [])
        task.networks = [.init(networkID: "front", addresses: [address])]
        return task
    }

    private static func assignments(_ tasks: [TaskRecord] = [], complete: Bool = false) -> Assignments {
        var assignments = Assignments(isComplete: complete)
        let network = Network(
            id: "front", now: start, spec: NetworkSpec(name: "front-name", labels: ["a": "b"], isAttachable: true), vni: 4097,
            subnets: [])
        assignments.network.networks = [
            NetworkAssignment(
                network, subnet: .init(block: "10.0.1.0/24", gateway: "10.0.1.1"), address: "10.0.1.4/24", dataPathPort: 4789)
        ]
        let reserved = [attachment("a"), attachment("b", "10.0.1.8/24"), attachment("c", "10.0.1.9/24")]
        assignments.network.endpoints = reserved.map { EndpointAssignment($0, $0.networks[0], on: nil) }
        assignments.tasks = tasks
        return assignments
    }

    /// Creates a container in the engine with this address, and returns its ID.
    private static func make(_ fixture: WorkerFixture, _ address: String = "10.0.1.7") async throws -> String {
        var configuration = ContainerConfiguration(image: "busybox", labels: [:])
        configuration.networking = NetworkingConfiguration(
            endpoints: ["front-name": .init(network: "front", addresses: .init(address: address), mac: "")])
        return try await client(fixture).create(configuration, name: "box-\(address)")
    }

    private static func client(_ fixture: WorkerFixture) -> EngineClient {
        EngineClient(socket: fixture.folder + "/engine.sock", group: .singletonMultiThreadedEventLoopGroup)
    }

    private static func state(_ fixture: WorkerFixture, _ id: String) async -> TaskState? {
        await fixture.worker.attachments[id]?.task.status.state
    }

    @Test func `a container waits until its network is ready`() async throws {
        try await WorkerFixture.with(networks: ReadyDataPlane()) { fixture in
            let worker = fixture.worker
            // The node was in the network before, so it is known, but without the new endpoint.
            var before = Self.assignments()
            before.network.endpoints = []
            await worker.apply(before)
            async let endpoint = worker.attach(Self.attachment())
            try await Task.sleep(for: .milliseconds(20))
            #expect(await worker.attachments.count == 1)
            await worker.apply(Self.assignments())
            let found = try await endpoint
            #expect(found.networkName == "front-name" && found.endpoint.network == "e1")
            #expect(found.endpoint.address == IPv4Address("10.0.1.7") && found.endpoint.resolver == IPv4Address("10.0.1.4"))
        }
    }

    @Test func `removing a container releases its address`() async throws {
        try await WorkerFixture.with(networks: ReadyDataPlane()) { fixture in
            let task = Self.attachment()
            await fixture.worker.apply(Self.assignments())
            _ = try await fixture.worker.attach(task)
            let container = try await Self.make(fixture)
            await fixture.worker.attached(task.id, container: container)
            #expect(await fixture.worker.nextStatuses(limit: 10).last?.status.container?.id == container)
            try await Self.client(fixture).start(container)
            // Stopping the container must not release the address.
            try await Self.client(fixture).stop(container, grace: .zero)
            #expect(await Self.state(fixture, task.id) == .running)
            try await WorkerFixture.wait("the subscription") { await fixture.engine.count("list") > 1 ? true : nil }
            try await Self.client(fixture).remove(container)
            try await WorkerFixture.wait("the release") { await Self.state(fixture, task.id) == .shutdown ? true : nil }
            #expect(await fixture.worker.nextStatuses(limit: 10).map(\.status.state) == [.shutdown])
            await fixture.remove(task.id)
            #expect(await fixture.worker.attachments.isEmpty)
        }
    }

    @Test func `changes during a restart are noticed`() async throws {
        try await WorkerFixture.with(networks: ReadyDataPlane()) { fixture in
            await fixture.worker.apply(Self.assignments())
            let (gone, kept, unreported) = (
                Self.attachment("a"), Self.attachment("b", "10.0.1.8/24"), Self.attachment("c", "10.0.1.9/24")
            )
            for task in [gone, kept, unreported] { _ = try await fixture.worker.attach(task) }
            let (first, second) = (try await Self.make(fixture), try await Self.make(fixture, "10.0.1.8"))
            await fixture.worker.attached(gone.id, container: first)
            await fixture.worker.attached(kept.id, container: second)
            await fixture.stop()
            try await Self.client(fixture).remove(first)
            // The engine created the container, but swarmd missed the response.
            let third = try await Self.make(fixture, "10.0.1.9")
            fixture.start()
            try await WorkerFixture.wait("the release") { await Self.state(fixture, gone.id) == .shutdown ? true : nil }
            try await WorkerFixture.wait("the container") {
                await fixture.worker.attachments[unreported.id]?.containerID == third ? true : nil
            }
            #expect(await Self.state(fixture, kept.id) == .running)
        }
    }

    @Test func `a running container without a reservation is disconnected`() async throws {
        try await WorkerFixture.with(networks: ReadyDataPlane()) { fixture in
            let (task, new) = (Self.attachment(), Self.attachment("b", "10.0.1.8/24"))
            await fixture.worker.apply(Self.assignments([task]))
            _ = try await fixture.worker.attach(task)
            _ = try await fixture.worker.attach(new)
            let container = try await Self.make(fixture)
            try await Self.client(fixture).start(container)
            await fixture.worker.attached(task.id, container: container)
            _ = try await Self.client(fixture).create(
                EngineNetworks.request(
                    try #require(Self.assignments().network.networks.first), own: try #require(IPv4Address("10.0.1.4")),
                    bridge: "b",
                    mtu: 1))
            // A new reservation is missing from the managers' older state, and must survive.
            await fixture.worker.apply(Self.assignments(complete: true))
            #expect(await Set(fixture.worker.attachments.keys) == [new.id])
            try await WorkerFixture.wait("the container to be disconnected") {
                await fixture.engine.count("disconnect") == 1 ? true : nil
            }
        }
    }

    @Test func `a worker node lists its own networks`() async throws {
        try await WorkerFixture.with(networks: ReadyDataPlane()) { fixture in
            await fixture.worker.apply(Self.assignments())
            let shown = try #require(await fixture.worker.networkResources(verbose: false).first)
            #expect(shown.name == "front-name" && shown.id == "front" && shown.scope == "swarm" && shown.driver == "overlay")
            #expect(shown.isAttachable && shown.labels == ["a": "b"] && shown.created == Self.start && shown.peers == nil)
            #expect(shown.ipam.config == [IPAMPool(subnet: "10.0.1.0/24", gateway: "10.0.1.1")])
            #expect(shown.options?[NetworkOption.vni] == "4097")
            #expect(try await fixture.worker.networkResource("front", verbose: false).peers != nil)
            for name in ["front", "front-name", "fro"] {
                #expect(try await fixture.worker.networkResource(name, verbose: true).services == [:])
            }
            await #expect(throws: APIError(404, "network nope not found")) {
                try await fixture.worker.networkResource("nope", verbose: false)
            }
        }
    }
}
