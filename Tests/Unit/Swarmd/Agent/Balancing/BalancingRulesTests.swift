import DockerAPI
import IPAddresses
import NFTables
import SwarmModel
import Testing

@testable import SwarmAgent

struct BalancingRulesTests {
    /// Returns an ingress and a user network with the service `web`, which has one task here and one on another node.
    func networks() throws -> NodeNetworks {
        var networks = NodeNetworks()
        try networks.add(network: "mesh", own: "10.0.0.2/24", isIngress: true)
        try networks.add(network: "front", own: "10.0.1.2/24")
        networks.add(peer: "there", in: "mesh", underlay: "192.0.2.2")
        networks.add(peer: "far", in: "mesh", underlay: "192.0.2.3")
        try networks.add(service: "web", in: "mesh", virtualIP: "10.0.0.5", ports: [port(8080, to: 80)])
        try networks.add(service: "web", in: "front", virtualIP: "10.0.1.5", ports: [port(8080, to: 80)])
        for (task, number, node) in [("w1", 11, "here"), ("w2", 12, "there")] {
            try networks.add(task: task, of: "web", in: "mesh", "10.0.0.\(number)", on: node)
            try networks.add(task: task, of: "web", in: "front", "10.0.1.\(number)", on: node)
        }
        return networks
    }

    func port(_ published: UInt32, to target: UInt32, _ transport: String = "tcp", mode: String = "ingress") -> PortConfig {
        PortConfig(transport: transport, target: target, published: published, publishMode: mode)
    }

    private func table(_ networks: NodeNetworks, occupied: Set<PublishedPort> = []) async throws -> Table {
        let table = BalancingRules(RuleInput(networks, nodeID: NodeNetworks.here), occupied: occupied).table
        try await table.check()
        return table
    }

    @Test func `virtual addresses are balanced over all ready tasks`() async throws {
        let table = try await table(networks())
        #expect(table.elements("balanced") == ["10.0.0.5 : goto vip-10.0.0.5", "10.0.1.5 : goto vip-10.0.1.5"])
        #expect(
            table["vip-10.0.1.5"] == [
                "meta l4proto { tcp, udp, sctp } dnat ip to numgen inc mod 2 map { 0 : 10.0.1.11, 1 : 10.0.1.12 }"
            ])
    }

    @Test func `published ports lead to the tasks in the ingress network`() async throws {
        let table = try await table(networks())
        #expect(table.elements("published") == ["tcp . 8080 : goto port-tcp-8080"])
        #expect(
            table["port-tcp-8080"] == [
                "meta l4proto tcp dnat ip to numgen inc mod 2 map { 0 : 10.0.0.11 . 80, 1 : 10.0.0.12 . 80 }"
            ])
    }

    @Test func `only other nodes of the networks are peers`() async throws {
        #expect(try await table(networks()).elements("peers") == ["192.0.2.2", "192.0.2.3"])
    }

    @Test func `text that is no address is no peer`() async throws {
        var networks = try networks()
        for (number, text) in ["::1\n}\n}\ntable inet evil {\nset zz {", "fe80::1%eth0", "localhost", ""].enumerated() {
            networks.add(peer: "bad-\(number)", in: "mesh", underlay: text)
        }
        let table = try await table(networks)
        #expect(table.elements("peers") == ["192.0.2.2", "192.0.2.3"] && table.elements("peers6") == [])
    }

    @Test func `the order of assignments does not matter`() throws {
        let networks = try networks()
        let script = BalancingRules(RuleInput(networks, nodeID: NodeNetworks.here)).table.script
        for _ in 0..<5 {
            // Dictionaries have a new order each time.
            var other = NodeNetworks()
            for (key, value) in networks.endpoints.shuffled() { other.endpoints[key] = value }
            for (key, value) in networks.services.shuffled() { other.services[key] = value }
            for (key, value) in networks.networks.shuffled() { other.networks[key] = value }
            for (key, value) in networks.peers.shuffled() { other.peers[key] = value }
            #expect(BalancingRules(RuleInput(other, nodeID: NodeNetworks.here)).table.script == script)
        }
    }

    @Test func `without networks the table is empty`() throws {
        let places = RuleInput(NodeNetworks(), nodeID: "here")
        #expect(BalancingRules(places).table.script == "table inet swarmd\ndelete table inet swarmd\n")
    }

    @Test func `a service with one ready task uses only that task`() async throws {
        var networks = try networks()
        networks.endpoints[.init("front", "w1")]?.isReady = false
        networks.endpoints[.init("mesh", "w1")]?.isReady = false
        let table = try await table(networks)
        #expect(table["vip-10.0.1.5"] == ["meta l4proto { tcp, udp, sctp } dnat ip to 10.0.1.12"])
        #expect(table["port-tcp-8080"] == ["meta l4proto tcp dnat ip to 10.0.0.12:80"])
    }

    @Test func `a service without ready tasks refuses connections`() async throws {
        var networks = try networks()
        for key in networks.endpoints.keys { networks.endpoints[key]?.isReady = false }
        let table = try await table(networks)
        #expect(table["vip-10.0.1.5"] == nil)
        #expect(table.elements("virtual") == ["10.0.0.5", "10.0.1.5"])
        #expect(table.elements("balanced") == [])
        #expect(table.elements("published") == [])
        #expect(table.elements("unready") == ["tcp . 8080"])
    }

    @Test func `a service without a virtual address needs no rules`() async throws {
        var networks = try networks()
        try networks.add(service: "names", in: "front", virtualIP: nil, mode: "dnsrr")
        try networks.add(task: "n1", of: "names", in: "front", "10.0.1.31")
        #expect(try await table(networks).chains.allSatisfy { !"\($0.rules)".contains("10.0.1.31") })
    }

    @Test func `ports in host mode are left to the engine`() async throws {
        var networks = try networks()
        try networks.add(
            service: "web", in: "mesh", virtualIP: "10.0.0.5", ports: [port(8080, to: 80, mode: "host"), port(81, to: 80)])
        let table = try await table(networks)
        #expect(table.elements("published") == ["tcp . 81 : goto port-tcp-81"])
        #expect(PublishedPort.all(of: networks).map(\.description) == ["81/tcp"])
    }

    @Test func `a service can publish several ports`() async throws {
        var networks = try networks()
        try networks.add(
            service: "web", in: "mesh", virtualIP: "10.0.0.5",
            ports: [
                port(8080, to: 80), port(53, to: 5353, "udp"), port(53, to: 53, "tcp"), port(3868, to: 3868, "sctp"),
                port(81, to: 80),
            ])
        let table = try await table(networks)
        #expect(
            table.elements("published") == [
                "sctp . 3868 : goto port-sctp-3868", "tcp . 53 : goto port-tcp-53", "tcp . 8080 : goto port-tcp-8080",
                "tcp . 81 : goto port-tcp-81", "udp . 53 : goto port-udp-53",
            ])
        #expect(
            table["port-udp-53"] == [
                "meta l4proto udp dnat ip to numgen inc mod 2 map { 0 : 10.0.0.11 . 5353, 1 : 10.0.0.12 . 5353 }"
            ])
        #expect(
            table["port-sctp-3868"] == [
                "meta l4proto sctp dnat ip to numgen inc mod 2 map { 0 : 10.0.0.11 . 3868, 1 : 10.0.0.12 . 3868 }"
            ])
    }

    @Test func `a port used by another program stays with it`() async throws {
        let table = try await table(networks(), occupied: [PublishedPort(transport: .tcp, number: 8080)])
        #expect(table.elements("published") == [])
        #expect(table.elements("unready") == [])
    }

    @Test func `a program at one address shares its port with a service`() async throws {
        var networks = try networks()
        try networks.add(service: "web", in: "mesh", virtualIP: "10.0.0.5", ports: [port(53, to: 53, "udp")])
        let shared = try [PublishedPort(transport: .udp, number: 53): [#require(IPv4Address("127.0.0.53"))] as Set]
        let table = BalancingRules(RuleInput(networks, nodeID: NodeNetworks.here), shared: shared).table
        try await table.check()
        #expect(table.elements("taken") == ["127.0.0.53 . udp . 53"])
        #expect(table.elements("published") == ["udp . 53 : goto port-udp-53"])
    }

    @Test func `only containers with another network leave an internal one`() async throws {
        var networks = try networks()
        try networks.add(network: "back", own: "10.0.2.2/24", isInternal: true)
        try networks.add(service: "db", in: "back", virtualIP: "10.0.2.5")
        try networks.add(task: "d1", of: "db", in: "back", "10.0.2.11")
        try networks.add(task: "w1", of: "web", in: "back", "10.0.2.12")
        try networks.add(task: "w2", of: "web", in: "back", "10.0.2.13", on: "there")
        let table = try await table(networks)
        #expect(table.elements("internal") == ["\"swb-back\""])
        // All its addresses, because it may use any of them.
        #expect(table.elements("connected") == ["10.0.0.11", "10.0.1.11", "10.0.2.12"])
    }

    @Test func `special characters in network names are harmless`() async throws {
        var networks = try networks()
        networks.networks["front"]?.name =
            "a \"b\" }\n\\ " + String(repeating: "é", count: 300) + String(repeating: "x", count: 300)
        #expect(try await table(networks)["vip-10.0.1.5"] != nil)
    }
}
