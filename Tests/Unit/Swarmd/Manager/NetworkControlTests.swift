import FoundationEssentials
import SwarmModel
import SwarmSecurity
import Testing

@testable import DockerAPI
@testable import MemoryStore
@testable import SwarmManager
@testable import SwarmStore

/// Networks through the control API.
@Suite struct NetworkControlTests {
    private let fixture: ControlFixture
    private var control: Control { fixture.control }

    init() async throws { fixture = try await Self.swarm(ControlFixture(InMemoryStore())) }

    /// Creates a swarm with one node, as `docker swarm init` does.
    private static func swarm(
        _ fixture: ControlFixture, pools: [String] = ["10.0.0.0/8"], subnetSize: UInt32 = 24, node address: String = "192.168.1.5"
    ) async throws -> ControlFixture {
        var generator = SystemRandomNumberGenerator()
        let root = try RootAuthority.create(now: Date(timeIntervalSince1970: 1_795_252_502))
        let token = JoinToken(rootDigest: root.digest, using: &generator).text
        let cluster = Cluster(
            id: Identifier.make(using: &generator), now: ControlFixture.time, spec: SwarmSpec().withDefaults,
            root: Cluster.Root(pair: Cluster.KeyPair(certificate: root.certificatePEM, key: root.keyPEM)),
            joinTokens: Swarm.JoinTokens(worker: token, manager: token), unlockKey: nil,
            peerAuthority: Cluster.KeyPair(certificate: "", key: ""), defaultAddressPool: pools, subnetSize: subnetSize,
            dataPathPort: 4789)
        let node = Node(
            id: "n1", now: ControlFixture.time, role: .manager, availability: .active, address: address,
            certificateExpiry: ControlFixture.time)
        try await fixture.objects.initialize(cluster, with: node)
        return fixture
    }

    @discardableResult
    private func make(_ name: String, _ change: (inout NetworkCreateRequest) -> Void = { _ in }) async throws -> String {
        var request = NetworkCreateRequest(name: name, driver: "overlay")
        change(&request)
        return try await control.createNetwork(request)
    }

    private static func subnet(_ subnet: String, gateway: String? = nil, range: String? = nil)
        -> (inout NetworkCreateRequest) -> Void
    {
        { $0.ipam = .init(config: [IPAMPool(subnet: subnet, range: range, gateway: gateway)]) }
    }

    private func vni(_ name: String) async throws -> String? {
        try await control.network(name, verbose: false).options?[NetworkOption.vni]
    }

    @Test func `a new swarm has an ingress network`() async throws {
        let ingress = try await control.network("ingress", verbose: false)
        #expect(ingress.isIngress && ingress.scope == "swarm" && ingress.driver == "overlay" && ingress.id.count == 25)
        #expect(ingress.ipam.config == [IPAMPool(subnet: "10.0.0.0/24", gateway: "10.0.0.1")])
        #expect(try await vni("ingress") == "4096")
    }

    @Test func `every network gets its own subnet and VNI`() async throws {
        try await make("front")
        try await make("wide", Self.subnet("10.9.0.0/16", gateway: "10.9.0.9", range: "10.9.4.0/24"))
        try await make("back") { $0.labels = ["a": "b"] }
        #expect(try await control.network("front", verbose: false).ipam.config?.first?.subnet == "10.0.1.0/24")
        let wide = try await control.network("wide", verbose: false)
        #expect(wide.ipam.config == [IPAMPool(subnet: "10.9.0.0/16", range: "10.9.4.0/24", gateway: "10.9.0.9")])
        let back = try await control.network("back", verbose: false)
        #expect(back.ipam.config?.first?.subnet == "10.0.2.0/24" && back.labels == ["a": "b"])
        #expect([try await vni("front"), try await vni("wide"), try await vni("back")] == ["4097", "4098", "4099"])
        // Both are reused as late as possible.
        try await control.removeNetwork("front")
        try await make("again")
        #expect(try await control.network("again", verbose: false).ipam.config?.first?.subnet == "10.0.3.0/24")
        #expect(try await vni("again") == "4100")
    }

    @Test func `IPAM options are kept`() async throws {
        try await make("front") { $0.ipam = .init(options: ["foo": "bar"]) }
        try await make("back")
        let options = try await control.network("front", verbose: false).ipam.options
        #expect(options == ["foo": "bar", "com.docker.network.ipam.serial": "true"])
        #expect(try await control.network("back", verbose: false).ipam.options == nil)
    }

    @Test func `networks can be encrypted`() async throws {
        try await make("secret") { $0.options = ["encrypted": ""] }
        try await make("false") { $0.options = ["encrypted": "false"] }
        try await make("open") { $0.options = [:] }
        let secret = try await control.network("secret", verbose: false)
        #expect(secret.options == ["encrypted": "", NetworkOption.vni: "4097"])
        let networks = try await fixture.objects.networks()
        #expect(networks.first { $0.value.name == "secret" }?.value.isEncrypted == true)
        #expect(networks.first { $0.value.name == "false" }?.value.isEncrypted == true)
        #expect(networks.first { $0.value.name == "open" }?.value.isEncrypted == false)
    }

    @Test func `overlapping subnets and duplicate names are refused`() async throws {
        try await make("front", Self.subnet("10.9.0.0/16"))
        #expect(await refusal { try await make("FRONT") } == APIError(409, "network with name FRONT already exists"))
        let overlap = await refusal { try await make("x", Self.subnet("10.9.7.0/24")) }
        #expect(
            overlap?.status == 403 && overlap?.message.hasPrefix("Pool overlaps with other one on this address space") == true)
        // A subnet that contains a node's address would cut the node off.
        #expect(await refusal { try await make("x", Self.subnet("192.168.1.0/24")) }?.status == 403)
        try await make("number") { $0.options = [NetworkOption.vni: "5000"] }
        #expect(
            await refusal { try await make("x") { $0.options = [NetworkOption.vni: "5000"] } }?.message.hasSuffix(
                "vxlan id 5000 is already in use by network number") == true)
        #expect(try await control.networks().map(\.name) == ["front", "ingress", "number"])
    }

    @Test func `invalid networks are refused with Docker's messages`() async throws {
        let ingress = try await control.network("ingress", verbose: false)
        for (request, status, text) in [
            (NetworkCreateRequest(name: "host"), 403, "host is a pre-defined network and cannot be created"),
            (NetworkCreateRequest(name: "a b"), 400, "name must be valid as a DNS name component"),
            (NetworkCreateRequest(name: ""), 400, "meta: name must be provided"),
            (NetworkCreateRequest(name: "x", isAttachable: true, isIngress: true), 400, "ingress network cannot be attachable"),
            (NetworkCreateRequest(name: "x", isIngress: true), 409, "ingress network (\(ingress.id)) is already present"),
            (
                NetworkCreateRequest(name: "x", driver: "bridge", isIngress: true), 403,
                "Ingress network can only be global scope network"
            ),
            (NetworkCreateRequest(name: "x", isIPv6Enabled: true), 501, "swarm networks do not support IPv6"),
            (NetworkCreateRequest(name: "x", options: [NetworkOption.mtu: "12"]), 400, "invalid MTU"),
        ] {
            let error = await refusal { _ = try await control.createNetwork(request) }
            #expect(error?.status == status && error?.message.contains(text) == true, "\(request): \(error as Any)")
        }
        for (change, text) in [
            (Self.subnet("10.1.0.5/24"), "invalid subnet 10.1.0.5/24: it should be 10.1.0.0/24"),
            (Self.subnet("10.1.0.0"), "invalid subnet 10.1.0.0: invalid CIDR block notation"),
            (
                { $0.ipam = .init(config: [IPAMPool(subnet: "10.1.0.0/24", auxiliaryAddresses: ["router": "10.2.0.1"])]) },
                "invalid auxiliary address router: parent subnet"
            ),
            (Self.subnet("10.1.0.0/30"), "the prefix must have 8 to 29 bits"),
            (Self.subnet("10.1.0.0/24", gateway: "10.2.0.1"), "invalid gateway 10.2.0.1"),
            (Self.subnet("10.1.0.0/24", gateway: "10.1.0.255"), "invalid gateway 10.1.0.255"),
            (Self.subnet("10.1.0.0/24", range: "10.2.0.0/25"), "it is not in the subnet 10.1.0.0/24"),
        ] {
            let error = await refusal { try await make("x", change) }
            #expect(error?.status == 400 && error?.message.contains(text) == true, "\(text): \(error as Any)")
        }
        #expect(try await control.networks().count == 1)
    }

    @Test func `concurrent networks get different subnets and VNIs`() async throws {
        let store = InterruptedStore(base: InMemoryStore())
        let fixture = try await Self.swarm(ControlFixture(store))
        store.interrupt { base in _ = try await ControlFixture(base).control.createNetwork(NetworkCreateRequest(name: "first")) }
        _ = try await fixture.control.createNetwork(NetworkCreateRequest(name: "second"))
        let networks = try await fixture.control.networks()
        #expect(networks.compactMap { $0.ipam.config?.first?.subnet } == ["10.0.1.0/24", "10.0.0.0/24", "10.0.2.0/24"])
        #expect(Set(networks.compactMap { $0.options?[NetworkOption.vni] }).count == 3)
        store.interrupt { base in _ = try await ControlFixture(base).control.createNetwork(NetworkCreateRequest(name: "same")) }
        #expect(
            await refusal { _ = try await fixture.control.createNetwork(NetworkCreateRequest(name: "same")) }
                == APIError(409, "network with name same already exists"))
    }

    @Test func `running out of subnets is an error`() async throws {
        let fixture = try await Self.swarm(ControlFixture(InMemoryStore()), pools: ["10.20.0.0/23"], subnetSize: 24)
        _ = try await fixture.control.createNetwork(NetworkCreateRequest(name: "a"))
        let error = await refusal { _ = try await fixture.control.createNetwork(NetworkCreateRequest(name: "b")) }
        #expect(error?.message.contains("could not find an available, non-overlapping IPv4 address pool") == true)
    }

    @Test func `allocated subnets avoid the nodes' addresses`() async throws {
        let fixture = try await Self.swarm(ControlFixture(InMemoryStore()), node: "10.0.0.7")
        #expect(try await fixture.control.network("ingress", verbose: false).ipam.config?.first?.subnet == "10.0.1.0/24")
    }

    // MARK: Services

    private static func networks(_ targets: String...) -> (inout ServiceSpec) -> Void {
        { $0.taskTemplate.networks = targets.map { NetworkAttachmentConfig(target: $0, aliases: ["www"]) } }
    }

    @Test func `services store their networks by ID`() async throws {
        let front = try await make("front")
        let back = try await make("back")
        try await fixture.create("web", Self.networks("front", String(back.prefix(8)), front, "host"))
        let networks = try await control.service("web").spec.taskTemplate.networks
        #expect(networks?.map(\.target) == [front, back, "host"] && networks?.first?.aliases == ["www"])
        // The name and the ID make the same spec, so no task is replaced.
        try await fixture.update("web", Self.networks("front", "back", "host"))
        #expect(try await control.service("web").spec.taskTemplate.networks == networks)
    }

    @Test func `a network that is named twice keeps the aliases and options of both`() async throws {
        let front = try await make("front")
        try await fixture.create("web") {
            $0.taskTemplate.networks = [
                .init(target: "front", aliases: ["www"], driverOptions: ["a": "1"]),
                .init(target: front, aliases: ["shop", "www"], driverOptions: ["a": "2", "b": "2"]),
            ]
        }
        #expect(
            try await control.service("web").spec.taskTemplate.networks
                == [.init(target: front, aliases: ["www", "shop"], driverOptions: ["a": "1", "b": "2"])])
    }

    @Test func `an update may leave out the empty fields of a network`() async throws {
        let front = try await make("front")
        try await fixture.create("web") { $0.networks = [.init(target: front, aliases: [], driverOptions: [:])] }
        #expect(await refusal { try await fixture.update("web") { $0.networks = [.init(target: front)] } } == nil)
    }

    /// As with docker-py's `create_service(networks=…)`.
    @Test func `old clients find a service's networks where they put them`() async throws {
        let front = try await make("front")
        _ = try await make("back")
        func networks(_ target: String) -> [NetworkAttachmentConfig] { [NetworkAttachmentConfig(target: target)] }
        try await fixture.create("web") { $0.networks = networks("front") }
        let spec = try await control.service("web").spec
        #expect(spec.networks == networks(front) && spec.taskTemplate.networks == nil)
        #expect(try await fixture.objects.services().first?.value.spec.taskTemplate.networkIDs == [front])
        try await fixture.update("web") { $0.taskTemplate.forceUpdate = 1 }
        #expect(
            await refusal { try await fixture.update("web") { $0.networks = networks("back") } }
                == APIError(
                    501, "rpc error: code = Unimplemented desc = networks must be migrated to TaskSpec before being changed"))
        // As `docker service update --network-add` does.
        try await fixture.update("web", Self.networks("front", "back"))
        let migrated = try await control.service("web").spec
        #expect(migrated.networks == nil && migrated.taskTemplate.networks?.count == 2)
    }

    @Test func `the deprecated field has no effect beside the task's networks`() async throws {
        let front = try await make("front")
        try await fixture.create("web") {
            ($0.networks, $0.taskTemplate.networks) = ([.init(target: "gone")], [.init(target: "front")])
        }
        #expect(try await control.service("web").spec.taskTemplate.networkIDs == [front])
    }

    @Test func `a missing network is not found`() async throws {
        #expect(
            await refusal { try await fixture.create("web", Self.networks("nope")) } == APIError(404, "network nope not found"))
        #expect(
            await refusal { try await fixture.create("web", Self.networks("ingress")) }
                == APIError(
                    400,
                    "rpc error: code = InvalidArgument desc = Service cannot be explicitly attached to the ingress network \"ingress\""
                ))
        try await fixture.create("web")
        #expect(
            await refusal { try await fixture.update("web", Self.networks("nope")) } == APIError(404, "network nope not found"))
    }

    @Test func `a network in use cannot be removed`() async throws {
        let front = try await make("front")
        let web = try await fixture.create("web", Self.networks("front"))
        let inUse = "rpc error: code = FailedPrecondition desc = network \(front) is in use by service \(web)"
        #expect(await refusal { try await control.removeNetwork("front") } == APIError(400, inUse))
        #expect(try await control.pruneNetworks { _ in true } == [])
        // Tasks from before the update may still exist.
        let service = try #require(try await fixture.objects.service(web)?.value)
        var task = TaskRecord(id: "t1", now: ControlFixture.time, service: service, slot: 1, desiredState: .running)
        task.networks = [.init(networkID: front, addresses: ["10.0.1.3/24"])]
        try await fixture.put(task)
        try await fixture.update("web", Self.networks())
        #expect(
            await refusal { try await control.removeNetwork("front") }
                == APIError(400, "rpc error: code = FailedPrecondition desc = network \(front) is in use by task t1"))
        // After the service's removal, its tasks no longer count.
        try await control.removeService("web")
        try await make("unused")
        #expect(try await control.pruneNetworks { $0.name != "unused" } == ["front"])
        #expect(try await control.networks().map(\.name) == ["ingress", "unused"])
        #expect(await refusal { try await control.removeNetwork("front") } == APIError(404, "network front not found"))
    }

    @Test func `a network cannot be removed while a service joins it`() async throws {
        let store = InterruptedStore(base: InMemoryStore())
        let fixture = try await Self.swarm(ControlFixture(store))
        _ = try await fixture.control.createNetwork(NetworkCreateRequest(name: "front"))
        store.interrupt { base in try await ControlFixture(base).create("web", Self.networks("front")) }
        #expect(
            await refusal { try await fixture.control.removeNetwork("front") }?.message.contains("is in use by service") == true)
        // And vice versa.
        try await fixture.control.removeService("web")
        store.interrupt { base in try await ControlFixture(base).control.removeNetwork("front") }
        #expect(
            await refusal { try await fixture.create("late", Self.networks("front")) } == APIError(404, "network front not found")
        )
    }

    @Test func `the ingress network stays while ports are published`() async throws {
        let web = try await fixture.create("web", ControlFixture.publish(ControlFixture.port(80)))
        #expect(
            await refusal { try await control.removeNetwork("ingress") }
                == APIError(
                    400,
                    "rpc error: code = FailedPrecondition desc = ingress network cannot be removed because service \(web) depends on it"
                ))
        #expect(try await control.pruneNetworks { _ in true } == [])
        try await control.removeService("web")
        try await control.removeNetwork("ingress")
        let none = await refusal { try await fixture.create("web", ControlFixture.publish(ControlFixture.port(80))) }
        #expect(none?.message.hasSuffix("service needs ingress network, but no ingress network is present") == true)
        try await fixture.create("host", ControlFixture.publish(ControlFixture.port(80, mode: "host")))
        try await make("mesh") { $0.isIngress = true }
        try await fixture.create("web", ControlFixture.publish(ControlFixture.port(81)))
    }

    @Test func `an older swarm gets an ingress network exactly once`() async throws {
        let store = InMemoryStore()
        let fixture = try await Self.swarm(ControlFixture(store))
        let fence = try await Self.fence(store)
        try await fixture.control.removeNetwork("ingress")
        try await fixture.objects.createMissingIngress(fence: fence, now: ControlFixture.time)
        #expect(try await fixture.control.networks().isEmpty, "a removed ingress network is not created again")
        var before = Transaction()
        before.delete(StoreKey.networkAllocations)
        try await fixture.objects.commit(before)
        for _ in 0..<2 { try await fixture.objects.createMissingIngress(fence: fence, now: ControlFixture.time) }
        #expect(try await fixture.control.networks().map(\.name) == ["ingress"])
    }

    private static func fence(_ store: any Store) async throws -> Fence {
        var transaction = Transaction()
        transaction.put(Leader.key, Data("{}".utf8))
        return Fence(modRevision: try await store.commit(transaction))
    }

    // MARK: Attachments

    @Test func `tasks and networks show their attachments`() async throws {
        let front = try await make("front")
        let web = try await fixture.create("web", Self.networks("front"))
        var service = try #require(try await fixture.objects.service(web)?.value)
        service.endpoint?.virtualIPs = [.init(networkID: front, address: "10.0.1.2/24")]
        try await fixture.put(service)
        var node = Node(
            id: "n1", now: ControlFixture.time, role: .manager, availability: .active, address: "192.168.1.5",
            certificateExpiry: ControlFixture.time)
        node.state = .ready
        try await fixture.put(node)
        var task = TaskRecord(id: "t1", now: ControlFixture.time, service: service, slot: 1, nodeID: "n1", desiredState: .running)
        task.networks = [.init(networkID: front, addresses: ["10.0.1.3/24"])]
        task.status.state = .running
        try await fixture.put(task)
        var transaction = Transaction()
        try transaction.put(NetworkPeer(networkID: front, nodeID: "n1", address: "10.0.1.4/24"))
        try await fixture.objects.commit(transaction)

        let attachment = try #require(try await control.task("t1").networks?.first)
        #expect(attachment.addresses == ["10.0.1.3/24"] && attachment.network?.spec.name == "front")
        #expect(attachment.network?.driverState?.options == [NetworkOption.vni: "4097"])
        #expect(try await control.tasks(Filters()).first?.networks == [attachment])
        let detailed = try await control.network("front", verbose: true)
        #expect(detailed.peers == [.init(name: "n1", address: "192.168.1.5")])
        #expect(try await control.network("front", verbose: false).peers == detailed.peers)
        #expect(
            detailed.services == [
                "web": .init(
                    virtualIP: "10.0.1.2", ports: [],
                    tasks: [.init(name: "web.1.t1", endpointID: "t1", address: "10.0.1.3", info: ["Host IP": "192.168.1.5"])])
            ])
    }
}
