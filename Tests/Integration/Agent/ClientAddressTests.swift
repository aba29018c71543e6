import Glibc
import NetworkNamespaces
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

/// Services that preserve client addresses, on nodes with real tunnels. The client is in the nodes' own network, where a direct
/// reply from the wrong node would be lost.
@Suite(.needsRoot)
struct ClientAddressTests {
    private func fixture(hosts: Int = 2, keeps: Bool = true) async throws -> MeshFixture {
        let fixture = try await MeshFixture(hosts: hosts)
        try fixture.publish("web", keepsClientAddress: keeps)
        fixture.publishEcho("web")
        try await fixture.apply()
        for number in 1...2 {
            try await fixture.task("w\(number)", of: "web", on: number, in: [("mesh", "10.0.0.\(10 + number)")])
        }
        try await fixture.apply()
        return fixture
    }

    /// Returns the client address that each task saw.
    private func ask(
        _ address: String, from namespace: NetworkNamespace, _ kind: __socket_type = SOCK_STREAM, times: Int = 2
    ) throws -> [String: String] {
        var clients: [String: String] = [:]
        for _ in 0..<times {
            let answer = try namespace.ask(address, 8080, kind)
            clients[answer.name ?? "\(answer)"] = answer.client ?? ""
        }
        return clients
    }

    private static let real = ["w1": MeshFixture.clientAddress, "w2": MeshFixture.clientAddress]

    @Test(arguments: [false, true])
    func `tasks see the client's address through every node`(_ areBridgesFiltered: Bool) async throws {
        let fixture = try await fixture()
        try await fixture.filterBridges(areBridgesFiltered)
        for host in fixture.hosts {
            for kind in [SOCK_STREAM, SOCK_DGRAM] {
                #expect(try ask(host.underlay, from: fixture.client, kind) == Self.real, "through \(host.underlay), \(kind)")
            }
        }
        // Balancing still alternates.
        var names: [String] = []
        for _ in 0..<20 { names.append(try fixture.client.ask(fixture[1].underlay, 8080).name ?? "") }
        #expect(names == (0..<10).flatMap { _ in names.prefix(2) })
    }

    @Test func `changing the label affects only new connections`() async throws {
        let fixture = try await fixture(keeps: false)
        func seen() throws -> [[String: String]] {
            try [fixture[1], fixture[2]].map { try ask($0.underlay, from: fixture.client) }
        }
        let without = [["w1": "10.0.0.2", "w2": "10.0.0.2"], ["w1": "10.0.0.3", "w2": "10.0.0.3"]]
        #expect(try seen() == without)
        // An existing flow is not affected by changes of the label.
        let socket = try fixture.client.socket(SOCK_DGRAM)
        defer { close(socket) }
        var first = NetworkNamespace.ask(socket, fixture[1].underlay, 8080)
        if first.name == "w1" {
            close(socket)
            _ = dup2(try fixture.client.socket(SOCK_DGRAM), socket)
            first = NetworkNamespace.ask(socket, fixture[1].underlay, 8080)
        }
        #expect(first == .from("w2", client: "10.0.0.2"))
        try fixture.publish("web", keepsClientAddress: true)
        try await fixture.apply()
        #expect(try seen() == [Self.real, Self.real])
        #expect(NetworkNamespace.ask(socket, fixture[1].underlay, 8080) == first)
        try fixture.publish("web", keepsClientAddress: false)
        try await fixture.apply()
        #expect(try seen() == without)
    }

    /// Other nodes see a node under its own address.
    @Test(arguments: [false, true])
    func `nodes reach such services too`(_ areBridgesFiltered: Bool) async throws {
        let fixture = try await fixture()
        try await fixture.filterBridges(areBridgesFiltered)
        let own = fixture[1].namespace
        for address in ["127.0.0.1", fixture[1].underlay] {
            #expect(try ask(address, from: own) == ["w1": "10.0.0.2", "w2": "10.0.0.2"], "by \(address)")
        }
        #expect(try ask(fixture[2].underlay, from: own) == ["w1": fixture[1].underlay, "w2": fixture[1].underlay])
        // Managers do not know this address.
        try await own.run("ip address add 10.77.0.101/24 dev eth0; ip route add 10.77.0.2 dev eth0 src 10.77.0.101")
        #expect(try ask(fixture[2].underlay, from: own) == ["w1": "10.77.0.101", "w2": "10.77.0.101"])
        // Tasks are clients, too.
        for host in fixture.hosts {
            #expect(try ask(host.underlay, from: fixture.container("w1")).keys.sorted() == ["w1", "w2"])
        }
    }

    @Test(arguments: [false, true])
    func `a task may reply through any of its networks`(_ isInternal: Bool) async throws {
        let fixture = try await MeshFixture(hosts: 2)
        try fixture.add(network: "back", third: 1, isInternal: isInternal)
        try fixture.publish("web", keepsClientAddress: true)
        try fixture.networks.add(service: "web", in: "back", virtualIP: "10.0.1.9")
        try await fixture.apply()
        try await fixture.task("w2", of: "web", on: 2, in: [("back", "10.0.1.12"), ("mesh", "10.0.0.12")])
        try await fixture.apply()
        // UDP is left out: a server would have to choose its source address itself.
        #expect(try fixture.client.ask(fixture[1].underlay, 8080) == .from("w2", client: MeshFixture.clientAddress))
    }

    @Test func `large transfers work in both directions`() async throws {
        let fixture = try await fixture()
        fixture.networks.endpoints[.init("mesh", "w1")]?.isReady = false
        try await fixture.apply()
        let much = (0..<20 << 20).map { UInt8(truncatingIfNeeded: $0 &* 31 >> 5) }
        #expect(try fixture.client.echo(much, from: fixture[1].underlay, 7000) == much)
        // Larger than the MTU, so the datagram is fragmented.
        let datagram = Array(much.prefix(9000))
        #expect(try fixture.client.echo(datagram, from: fixture[1].underlay, 7000, SOCK_DGRAM) == datagram)
        // The path to the client has a smaller MTU than the network, and the container has to learn it.
        try await fixture[1].namespace.run("ip route add \(MeshFixture.clientAddress) dev eth0 mtu lock 1200")
        let some = Array(much.prefix(1 << 20))
        #expect(try fixture.client.echo(some, from: fixture[1].underlay, 7000) == some)
    }

    @Test func `refused connections are reported to the client`() async throws {
        let fixture = try await fixture()
        fixture.networks.endpoints[.init("mesh", "w1")]?.isReady = false
        fixture.networks.services[.init("mesh", "web")]?.ports = ["tcp", "udp"].map {
            .init(transport: $0, target: 99, published: 8080, publishMode: "ingress")
        }
        try await fixture.apply()
        for kind in [SOCK_STREAM, SOCK_DGRAM] { #expect(try fixture.client.ask(fixture[1].underlay, 8080, kind) == .refused) }
    }

    @Test func `a client can use one port for several nodes`() async throws {
        let fixture = try await fixture(hosts: 3)
        fixture.networks.endpoints[.init("mesh", "w1")]?.isReady = false
        try await fixture.apply()
        let socket = try fixture.client.socket(SOCK_DGRAM)
        defer { close(socket) }
        for number in [1, 3, 1, 2, 3] {
            #expect(
                NetworkNamespace.ask(socket, fixture[number].underlay, 8080) == .from("w2", client: MeshFixture.clientAddress))
        }
    }

    @Test func `datagrams move to another task when theirs stops`() async throws {
        let fixture = try await fixture()
        let socket = try fixture.client.socket(SOCK_DGRAM)
        defer { close(socket) }
        var first = NetworkNamespace.ask(socket, fixture[1].underlay, 8080)
        #expect(NetworkNamespace.ask(socket, fixture[1].underlay, 8080) == first)
        for _ in 1...2 {
            let gone = try #require(first.name)
            for name in ["w1", "w2"] { fixture.networks.endpoints[.init("mesh", name)]?.isReady = name != gone }
            try await fixture.apply()
            let next = NetworkNamespace.ask(socket, fixture[1].underlay, 8080)
            #expect(next.name != gone && next.client == MeshFixture.clientAddress)
            first = next
        }
    }

    @Test func `connection marks of other programs are preserved`() async throws {
        let fixture = try await fixture()
        try await fixture[2].namespace.run(
            "nft 'table ip other { chain c { type filter hook prerouting priority -150; ct state new ct mark set ct mark | 0x81000042; }; }'"
        )
        #expect(try ask(fixture[1].underlay, from: fixture.client, times: 4) == Self.real)
        #expect(
            try await fixture[2].namespace.run("nft list table ip other; cat /proc/net/nf_conntrack | grep 'dst=10.0.0.12'")
                .contains("mark=\(0x8100_0242 as UInt32)"))
    }

    @Test func `removed rules are restored, and disappear with the label`() async throws {
        let fixture = try await fixture()
        let node = fixture[2].namespace
        let damages = [
            "nft delete table ip swarmd", "nft delete table inet swarmd; nft delete table ip swarmd",
            "ip neigh flush nud permanent dev swb-mesh",
        ]
        for damage in damages {
            for host in fixture.hosts { try await host.namespace.run(damage) }
            try await fixture.apply()
            #expect(try ask(fixture[1].underlay, from: fixture.client) == Self.real, "\(damage)")
        }
        let before = try await node.run("nft -a list table ip swarmd | grep handle")
        try await fixture.apply()
        #expect(try await node.run("nft -a list table ip swarmd | grep handle") == before)

        func left() async throws -> String {
            try await node.run("nft list tables | grep -c 'ip swarmd' || true; cat /proc/sys/net/ipv4/conf/swb-mesh/accept_local")
        }
        #expect(try await left() == "1\n1\n")
        try fixture.publish("web", keepsClientAddress: false)
        try await fixture.apply()
        #expect(try await left() == "0\n0\n")
        #expect(try await fixture[1].namespace.run("ip neigh show 10.0.0.12 dev swb-mesh").contains("02:42:0a:00:00:0c"))
        try fixture.publish("web", keepsClientAddress: true)
        try await fixture.apply()
        await fixture[2].balancing.removeAll()
        await fixture[2].fastPath.removeAll()
        #expect(try await node.run("nft list tables | grep -c swarmd || true") == "0\n")
    }

    /// Packets with a node's own address may return from another node, but must not come from a container.
    @Test func `containers cannot use their node's address`() async throws {
        let fixture = try await fixture()
        let (node, container) = (fixture[2].namespace, try fixture.container("w2"))
        try await container.run(
            "ip address add \(fixture[2].underlay)/32 dev lo; ip route add 10.0.0.3 dev eth0 src \(fixture[2].underlay)")
        #expect(try container.ask("10.0.0.3", 9, SOCK_DGRAM) == .silence)
        #expect(try await node.run("nft list chain ip swarmd prerouting").contains("counter packets 1 "))
    }
}
