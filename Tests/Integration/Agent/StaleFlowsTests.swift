import IPAddresses
import SwarmModel
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

struct StaleFlowsTests {
    private func networks(ready: [String]) throws -> NodeNetworks {
        var networks = NodeNetworks()
        try networks.add(network: "mesh", own: "10.0.0.2/24", isIngress: true)
        try networks.add(
            service: "dns", in: "mesh", virtualIP: "10.0.0.5",
            ports: [
                .init(transport: "udp", target: 53, published: 53, publishMode: "ingress"),
                .init(transport: "tcp", target: 53, published: 54, publishMode: "ingress"),
            ])
        for (task, number) in [("d1", 11), ("d2", 12)] {
            try networks.add(task: task, of: "dns", in: "mesh", "10.0.0.\(number)", isReady: ready.contains(task))
        }
        return networks
    }

    private func destinations(ready: [String], occupied: Set<PublishedPort> = []) throws -> StaleFlows.Destinations {
        StaleFlows.Destinations(RuleInput(try networks(ready: ready), nodeID: "here"), occupied: occupied)
    }

    @Test func `flows to a task that is no longer ready are stale`() throws {
        let stale = try StaleFlows(from: destinations(ready: ["d1", "d2"]), to: destinations(ready: ["d2"]))
        #expect(stale.destinations == [try #require(IPv4Address("10.0.0.11"))])
        #expect(stale.virtualIPs.isEmpty && stale.ports.isEmpty)
    }

    @Test func `flows to a service without tasks become stale with its first`() throws {
        let stale = try StaleFlows(from: destinations(ready: []), to: destinations(ready: ["d1"]))
        #expect(stale.virtualIPs == [try #require(IPv4Address("10.0.0.5"))])
        #expect(stale.ports == [53])
        #expect(stale.destinations.isEmpty)
    }

    @Test func `an additional task leaves existing flows alone`() throws {
        #expect(try StaleFlows(from: destinations(ready: ["d1"]), to: destinations(ready: ["d1", "d2"])).isEmpty)
    }

    @Test func `flows to another program's port are left alone`() throws {
        let port = PublishedPort(transport: .udp, number: 53)
        #expect(try destinations(ready: ["d1"], occupied: [port]).ports.isEmpty)
    }

    @Test(.needsRoot)
    func `each change reports its stale flows once`() async throws {
        let (stream, reported) = AsyncStream.makeStream(of: StaleFlows.self)
        let fixture = try await BalancingFixture { reported.yield($0) }
        fixture.networks = try networks(ready: ["d1", "d2"])
        try await fixture.apply()
        fixture.networks = try networks(ready: ["d2"])
        try await fixture.apply()
        try await fixture.apply()
        reported.finish()
        let all = await stream.reduce(into: []) { $0.append($1) }
        #expect(all.count == 2)
        #expect(all.last?.destinations == [try #require(IPv4Address("10.0.0.11"))])
    }
}
