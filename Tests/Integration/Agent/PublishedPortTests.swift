import Glibc
import NetworkNamespaces
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

@Suite(.needsRoot)
struct PublishedPortTests {
    /// Creates a service with three tasks, the last of them on another node.
    private func fixture(_ removeFlows: @escaping @Sendable (StaleFlows) async -> Void = { _ in }) async throws
        -> BalancingFixture
    {
        let fixture = try await BalancingFixture(removeFlows)
        try await fixture.network("mesh", own: "10.0.0.2/24", isIngress: true)
        try await fixture.service(
            "web", in: "mesh", virtualIP: "10.0.0.5",
            ports: [(8080, to: 80, "tcp"), (8443, to: 443, "tcp"), (5300, to: 53, "udp")])
        for (id, address, node) in [("w1", "10.0.0.11", "here"), ("w2", "10.0.0.12", "here"), ("w3", "10.0.0.13", "there")] {
            try await fixture.task(id, of: "web", in: [("mesh", address)], on: node, tcp: [80, 443], udp: [53])
        }
        return fixture
    }

    @Test func `requests are balanced over all tasks`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        var counts: [String: Int] = [:]
        for _ in 0..<12 { counts[try fixture.client.ask(BalancingFixture.nodeAddress, 8080).name ?? "", default: 0] += 1 }
        #expect(counts == ["w1": 4, "w2": 4, "w3": 4])
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8443).name != nil)
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8081) == .refused)
    }

    @Test func `no task sees the client's address`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        var clients: [String: String] = [:]
        for _ in 0..<3 {
            let answer = try fixture.client.ask(BalancingFixture.nodeAddress, 8080)
            clients[answer.name ?? "\(answer)"] = answer.client
        }
        #expect(clients == ["w1": "10.0.0.2", "w2": "10.0.0.2", "w3": "10.0.0.2"])
    }

    @Test func `datagrams of one client stay with one task`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        var names: Set<String> = []
        for _ in 0..<6 { names.insert(try fixture.client.ask(BalancingFixture.nodeAddress, 5300, SOCK_DGRAM).name ?? "") }
        #expect(names == ["w1", "w2", "w3"])

        let socket = try fixture.client.socket(SOCK_DGRAM)
        defer { close(socket) }
        let first = NetworkNamespace.ask(socket, BalancingFixture.nodeAddress, 5300)
        #expect(first.name != nil)
        for _ in 0..<3 { #expect(NetworkNamespace.ask(socket, BalancingFixture.nodeAddress, 5300) == first) }
    }

    @Test func `the node reaches published ports by loopback`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        for address in ["127.0.0.1", BalancingFixture.nodeAddress] {
            var names: Set<String> = []
            for _ in 0..<3 {
                let answer = try fixture.node.ask(address, 8080)
                names.insert(answer.name ?? "\(answer)")
                #expect(answer.client == "10.0.0.2")
            }
            #expect(names == ["w1", "w2", "w3"], "by \(address)")
        }
        #expect(try fixture.node.ask("127.0.0.1", 5300, SOCK_DGRAM).name != nil)
    }

    @Test func `containers reach published ports by the node's address`() async throws {
        let fixture = try await fixture()
        try await fixture.network("front", own: "10.0.1.2/24")
        try await fixture.service("app", in: "front", virtualIP: nil)
        try await fixture.task("a1", of: "app", in: [("front", "10.0.1.11")])
        // A task that reaches itself needs the links of `MeshFixture`.
        fixture.networks.endpoints[.init("mesh", "w1")]?.isReady = false
        try await fixture.apply()
        for id in ["a1", "w1"] {
            var names: Set<String> = []
            for _ in 0..<3 {
                let answer = try fixture.container(id).ask(BalancingFixture.nodeAddress, 8080)
                names.insert(answer.name ?? "\(answer)")
                #expect(answer.client == "10.0.0.2")
            }
            #expect(names == ["w2", "w3"], "from \(id)")
        }
    }

    /// `NameLayer` answers the containers' DNS queries at their node's overlay address.
    @Test func `a service on port 53 leaves name resolution alone`() async throws {
        let fixture = try await BalancingFixture()
        try await fixture.network("mesh", own: "10.0.0.2/24", isIngress: true)
        try await fixture.network("front", own: "10.0.1.2/24")
        try await fixture.service("dns", in: "mesh", virtualIP: "10.0.0.5", ports: [(53, to: 53, "tcp"), (53, to: 53, "udp")])
        try await fixture.service("app", in: "front", virtualIP: nil)
        try await fixture.task("d1", of: "dns", in: [("mesh", "10.0.0.11")], tcp: [53], udp: [53])
        try await fixture.task("a1", of: "app", in: [("front", "10.0.1.11")])
        let app = try fixture.container("a1")
        for kind in [SOCK_STREAM, SOCK_DGRAM] {
            try fixture.serve("names", in: fixture.node, kind, port: NameLayer.port)
            for isReady in [true, false] {
                fixture.networks.endpoints[.init("mesh", "d1")]?.isReady = isReady
                try await fixture.apply()
                #expect(try app.ask("10.0.1.2", 53, kind).name == "names")
                #expect(try app.ask(BalancingFixture.nodeAddress, 53, kind).name == (isReady ? "d1" : nil))
                #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 53, kind).name == (isReady ? "d1" : nil))
            }
        }
    }

    @Test func `a task may reply through any of its networks`() async throws {
        let fixture = try await BalancingFixture()
        try await fixture.network("mesh", own: "10.0.0.2/24", isIngress: true)
        try await fixture.network("back", own: "10.0.1.2/24", isInternal: true)
        try await fixture.service("web", in: "mesh", virtualIP: "10.0.0.5", ports: [(8080, to: 80, "tcp")])
        try await fixture.service("web", in: "back", virtualIP: "10.0.1.5")
        try await fixture.task("w1", of: "web", in: [("back", "10.0.1.11"), ("mesh", "10.0.0.11")], tcp: [80])
        try await fixture.apply()
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8080) == .from("w1", client: "10.0.0.2"))
    }

    @Test func `a port without ready tasks refuses connections`() async throws {
        let fixture = try await fixture()
        for key in fixture.networks.endpoints.keys { fixture.networks.endpoints[key]?.isReady = false }
        try await fixture.apply()
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8080) == .refused)
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 5300, SOCK_DGRAM) == .refused)
        #expect(try fixture.node.ask("127.0.0.1", 8080) == .refused)

        fixture.networks.endpoints[.init("mesh", "w2")]?.isReady = true
        try await fixture.apply()
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8080).name == "w2")
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 5300, SOCK_DGRAM).name == "w2")
    }

    @Test func `external clients reach only published ports`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        #expect(try fixture.client.ask("10.0.0.11", 80) == .silence)
        #expect(try fixture.client.ask("10.0.0.5", 80).name == nil)
    }

    @Test func `connections survive changes of the rules`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        let socket = try fixture.client.socket(SOCK_DGRAM)
        defer { close(socket) }
        let first = NetworkNamespace.ask(socket, BalancingFixture.nodeAddress, 5300)
        try await fixture.service("other", in: "mesh", virtualIP: "10.0.0.6", ports: [(9090, to: 90, "tcp")])
        try await fixture.apply()
        #expect(first.name != nil)
        #expect(NetworkNamespace.ask(socket, BalancingFixture.nodeAddress, 5300) == first)
    }

    @Test func `rules removed by another program are restored`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        try await fixture.node.run("nft flush ruleset")
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8080) == .refused)
        try await fixture.apply()
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8080).name != nil)
    }

    @Test func `without changes nothing is written`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        let before = try await fixture.node.run("nft -a list table inet swarmd | grep handle")
        try await fixture.apply()
        #expect(try await fixture.node.run("nft -a list table inet swarmd | grep handle") == before)
    }

    @Test func `the engine's chains let traffic pass, and are restored`() async throws {
        let fixture = try await fixture()
        try await fixture.node.run(
            "iptables -P FORWARD DROP; iptables -N DOCKER-USER; iptables -A DOCKER-USER -j RETURN; iptables -A FORWARD -j DOCKER-USER"
        )
        try await fixture.apply()
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8080).name != nil)
        try await fixture.apply()
        #expect(
            try await fixture.node.run("iptables -S FORWARD | tail -n 2") == "-A FORWARD -j DOCKER-USER\n-A FORWARD -j SWARMD\n")

        await fixture.balancing.removeAll()
        #expect(try await fixture.node.run("nft list tables | grep -c swarmd || true") == "0\n")
        #expect(try await fixture.node.run("iptables -S | grep -ci -e swb- -e swarmd || true") == "0\n")
        #expect(try fixture.client.ask(BalancingFixture.nodeAddress, 8080) == .refused)
    }
}
