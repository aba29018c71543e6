import NFTables
import SwarmModel
import Testing

@testable import SwarmAgent

struct ReturnRulesTests {
    /// Returns an ingress network on three nodes with two services. The first may preserve client addresses.
    private func networks(keeps: Bool?, subnet: String? = nil) throws -> NodeNetworks {
        var networks = NodeNetworks()
        try networks.add(network: "mesh", own: "10.0.0.2/24", isIngress: true)
        if let subnet { networks.networks["mesh"]?.subnet = subnet }
        networks.add(peer: "there", in: "mesh", underlay: "192.0.2.2", address: "10.0.0.3/24")
        networks.add(peer: "far", in: "mesh", underlay: "192.0.2.3", address: "10.0.0.4/24")
        for (service, number) in [("web", 10), ("app", 20)] {
            try networks.add(
                service: service, in: "mesh", virtualIP: "10.0.0.\(number)",
                ports: [.init(transport: "tcp", target: 80, published: 8000 + UInt32(number), publishMode: "ingress")])
            try networks.add(task: "\(service)1", of: service, in: "mesh", "10.0.0.\(number + 1)")
            try networks.add(task: "\(service)2", of: service, in: "mesh", "10.0.0.\(number + 2)", on: "there")
        }
        networks.services[.init("mesh", "web")]?.keepsClientAddress = keeps
        return networks
    }

    @Test func `replies return to the node that received the request`() async throws {
        let table = ReturnRules(RuleInput(try networks(keeps: true), nodeID: NodeNetworks.here)).table
        try await table.check()
        #expect(
            table.elements("entries") == ["02:42:0a:00:00:03 : goto from-10.0.0.3", "02:42:0a:00:00:04 : goto from-10.0.0.4"])
        #expect(table["from-10.0.0.3"] == ["ct mark set ct mark & 0xff0000ff | 0x00000300"])
        #expect(table.elements("ways") == ["0x00000300 : 10.0.0.3", "0x00000400 : 10.0.0.4"])
    }

    @Test func `the order of assignments does not matter`() throws {
        let networks = try networks(keeps: true)
        let script = ReturnRules(RuleInput(networks, nodeID: NodeNetworks.here)).table.script
        for _ in 0..<5 {
            var other = networks
            other.peers = [:]
            for (key, value) in networks.peers.shuffled() { other.peers[key] = value }
            #expect(ReturnRules(RuleInput(other, nodeID: NodeNetworks.here)).table.script == script)
        }
    }

    @Test func `only services with the label see remote clients`() throws {
        func reachable(_ networks: NodeNetworks) -> [String]? {
            BalancingRules(RuleInput(networks, nodeID: "here")).table.elements("reachable")
        }
        #expect(try reachable(networks(keeps: nil)) == [])
        #expect(try reachable(networks(keeps: true)) == ["10.0.0.11", "10.0.0.12"])
    }

    @Test func `without the label there are no return rules`() throws {
        for networks in [NodeNetworks(), try networks(keeps: nil), try networks(keeps: false)] {
            let places = RuleInput(networks, nodeID: "here")
            #expect(ReturnRules(places).table.script == "table ip swarmd\ndelete table ip swarmd\n")
        }
    }

    /// The connection mark has too few bits to tell the nodes apart.
    @Test func `very large networks ignore the label`() throws {
        for (subnet, isKept) in [("10.0.0.0/16", true), ("10.0.0.0/15", false)] {
            let networks = try networks(keeps: true, subnet: subnet)
            let places = RuleInput(networks, nodeID: "here")
            #expect(ReturnRules(places).table.isEmpty != isKept)
            #expect(BalancingRules(places).table.elements("reachable")?.contains("10.0.0.12") == isKept)
            #expect(LinkPlan(networks, node: "here").overlays[0].acceptsOwnAddresses == isKept)
        }
    }
}
