import Glibc
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

/// Load balancing by virtual addresses, and isolation of networks.
@Suite(.needsRoot)
struct VirtualAddressTests {
    /// Creates the service `web` with a task on each of two nodes, and a client `app` in the same network.
    private func fixture(isInternal: Bool = false, isDockerDesktop: Bool = false) async throws -> BalancingFixture {
        let fixture = try await BalancingFixture(isDockerDesktop: isDockerDesktop)
        try await fixture.network("front", own: "10.0.1.2/24", isInternal: isInternal)
        try await fixture.service("web", in: "front", virtualIP: "10.0.1.5")
        try await fixture.task("w1", of: "web", in: [("front", "10.0.1.11")], tcp: [80], udp: [53])
        try await fixture.task("w2", of: "web", in: [("front", "10.0.1.12")], on: "there", tcp: [80], udp: [53])
        try await fixture.service("app", in: "front", virtualIP: "10.0.1.6")
        try await fixture.task("a1", of: "app", in: [("front", "10.0.1.21")], tcp: [7000])
        return fixture
    }

    @Test(arguments: [true, false]) func `requests are balanced over all tasks`(bridgeIsFiltered: Bool) async throws {
        let fixture = try await fixture()
        try await fixture.filterBridges(bridgeIsFiltered)
        try await fixture.apply()
        var counts: [String: Int] = [:]
        for _ in 0..<10 { counts[try fixture.container("a1").ask("10.0.1.5", 80).name ?? "", default: 0] += 1 }
        #expect(counts == ["w1": 5, "w2": 5])
        #expect(try fixture.container("a1").ask("10.0.1.5", 53, SOCK_DGRAM).name != nil)
        #expect(try fixture.container("a1").ask("10.0.1.5", 81) == .refused)
        #expect(try fixture.node.ask("10.0.1.5", 80) == .refused, "from the node itself")
    }

    @Test func `the kernel of Docker Desktop gives tasks their turns, also at a published port and after a change`() async throws
    {
        let fixture = try await fixture(isDockerDesktop: true)
        try await fixture.network("mesh", own: "10.0.0.2/24", isIngress: true)
        try await fixture.service("shop", in: "mesh", virtualIP: "10.0.0.5", ports: [(8080, to: 80, "tcp")])
        for number in 1...2 { try await fixture.task("s\(number)", of: "shop", in: [("mesh", "10.0.0.1\(number)")], tcp: [80]) }
        try await fixture.apply()
        let inner = try (0..<6).map { _ in try fixture.container("a1").ask("10.0.1.5", 80).name }
        #expect(inner == ["w1", "w2", "w1", "w2", "w1", "w2"])
        try await fixture.task("s3", of: "shop", in: [("mesh", "10.0.0.13")], tcp: [80])
        try await fixture.apply()
        let outer = try (0..<6).map { _ in try fixture.client.ask(BalancingFixture.nodeAddress, 8080).name }
        #expect(outer == ["s1", "s2", "s3", "s1", "s2", "s3"])
        let burst = try (0..<600).map { _ in try fixture.client.ask(BalancingFixture.nodeAddress, 8080).name }
        for task in ["s1", "s2", "s3"] { #expect(burst.count { $0 == task } > 120) }
    }

    /// With filtered bridges, as beside an engine, frames are forwarded within the bridge.
    @Test(arguments: [true, false]) func `a task reaches itself through its service`(bridgeIsFiltered: Bool) async throws {
        let fixture = try await MeshFixture(hosts: 1)
        try fixture.add(network: "front", third: 1)
        try fixture.networks.add(service: "app", in: "front", virtualIP: "10.0.1.6")
        try await fixture.filterBridges(bridgeIsFiltered)
        try await fixture.apply()
        try await fixture.task("a1", of: "app", on: 1, in: [("front", "10.0.1.21")])
        try await fixture.apply()
        #expect(try fixture.container("a1").ask("10.0.1.6", 80) == .from("a1", client: "10.0.1.2"))
    }

    @Test func `a service without ready tasks refuses, but answers pings`() async throws {
        let fixture = try await fixture()
        for id in ["w1", "w2"] { fixture.networks.endpoints[.init("front", id)]?.isReady = false }
        try await fixture.apply()
        #expect(try fixture.container("a1").ask("10.0.1.5", 80) == .refused)
        #expect(try fixture.container("a1").ask("10.0.1.5", 53, SOCK_DGRAM) == .refused)
        #expect(try fixture.container("a1").pings("10.0.1.5"))
    }

    /// Only visible with filtered bridges.
    @Test func `only translated connections are tracked`() async throws {
        let fixture = try await fixture()
        try await fixture.filterBridges(true)
        try await fixture.apply()
        try await fixture.node.run(
            "nft add table inet look; nft 'add chain inet look f { type filter hook forward priority 0; }'; "
                + "nft add rule inet look f ct state untracked counter; nft add rule inet look f ct state new counter")
        func seen() async throws -> [Bool] {
            try await fixture.node.run("nft list chain inet look f").split(separator: "\n").filter { $0.contains("counter") }
                .map { !$0.contains("packets 0 ") }
        }
        #expect(try fixture.container("a1").ask("10.0.1.11", 80).name == "w1")
        #expect(try await seen() == [true, false])
        #expect(try fixture.container("a1").ask("10.0.1.5", 80).name != nil)
        #expect(try await seen() == [true, true])
    }

    @Test func `the node's own services are hidden at virtual addresses`() async throws {
        let fixture = try await fixture()
        try fixture.serve("node", in: fixture.node, port: 22)
        try await fixture.apply()
        #expect(try fixture.container("a1").ask("10.0.1.5", 22) == .refused)
        #expect(try fixture.container("a1").ask("10.0.1.2", 22).name == "node")
    }

    @Test func `networks are isolated from each other`() async throws {
        let fixture = try await fixture()
        try await fixture.network("back", own: "10.0.2.2/24")
        try await fixture.service("db", in: "back", virtualIP: "10.0.2.5")
        try await fixture.task("d1", of: "db", in: [("back", "10.0.2.11")], tcp: [5432])
        try await fixture.task("d2", of: "db", in: [("back", "10.0.2.12")], tcp: [5432])
        try await fixture.apply()
        #expect(try fixture.container("d2").ask("10.0.2.11", 5432).name == "d1")
        #expect(try fixture.container("d2").ask("10.0.2.5", 5432).name != nil)
        #expect(try fixture.container("a1").ask("10.0.2.11", 5432) == .silence)
        #expect(try fixture.container("a1").ask("10.0.2.5", 5432) == .refused)
    }

    @Test func `containers cannot leave an internal network`() async throws {
        for isInternal in [false, true] {
            let fixture = try await fixture(isInternal: isInternal)
            try fixture.serve("outside", in: fixture.client, port: 80)
            try fixture.serve("node", in: fixture.node, port: 22)
            try await fixture.apply()
            // Masquerading is usually done by the engine.
            try await fixture.node.run(
                "nft add table ip engine; nft 'add chain ip engine p { type nat hook postrouting priority srcnat; }'; "
                    + "nft add rule ip engine p ip saddr 10.0.1.0/24 oifname eth0 masquerade")
            let container = try fixture.container("a1")
            #expect(try container.ask(BalancingFixture.clientAddress, 80).name == (isInternal ? nil : "outside"))
            #expect(try container.ask(BalancingFixture.nodeAddress, 22).name == (isInternal ? nil : "node"))
            #expect(try container.ask("10.0.1.5", 80).name != nil)
            #expect(try container.ask("10.0.1.2", 22).name == (isInternal ? nil : "node"))
            #expect(try fixture.node.ask("10.0.1.11", 80).name == nil)
        }
    }

    @Test func `a container with a second network can leave an internal one`() async throws {
        let fixture = try await fixture(isInternal: true)
        try await fixture.network("open", own: "10.0.2.2/24")
        try await fixture.service("both", in: "front", virtualIP: nil)
        try await fixture.task("b1", of: "both", in: [("front", "10.0.1.31"), ("open", "10.0.2.31")])
        try fixture.serve("outside", in: fixture.client, port: 80)
        try await fixture.apply()
        #expect(try fixture.container("b1").ask(BalancingFixture.clientAddress, 80).name == "outside")
        #expect(try fixture.container("a1").ask(BalancingFixture.clientAddress, 80) == .silence)
    }

    @Test func `only known nodes may send VXLAN packets`() async throws {
        let fixture = try await fixture()
        try await fixture.apply()
        func dropped() async throws -> Int {
            _ = try fixture.client.ask(BalancingFixture.nodeAddress, 4789, SOCK_DGRAM)
            let rules = try await fixture.node.run("nft list chain inet swarmd strangers")
            let count = rules.split(separator: "ip saddr != @peers counter packets ").dropFirst().first?.split(separator: " ")
                .first
            return try #require(count.flatMap { Int($0) })
        }
        let before = try await dropped()
        #expect(before > 0)
        fixture.networks.add(peer: "there", in: "front", underlay: BalancingFixture.clientAddress)
        try await fixture.apply()
        #expect(try await dropped() == before)
    }
}
