import Glibc
import InMemoryLogging
import Logging
import NFTables
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

/// The fast path between two nodes with real tunnels.
@Suite(.needsRoot)
struct FastPathTests {
    /// Creates two tasks on the first node and one on the second. The bridges have learnt all of them.
    private func fixture() async throws -> MeshFixture {
        let fixture = try await MeshFixture(hosts: 2)
        try fixture.add(network: "front", third: 1)
        try fixture.networks.add(service: "web", in: "front", virtualIP: "10.0.1.9")
        try await fixture.apply()
        for (id, number, host) in [("a", 1, 11), ("b", 1, 12), ("c", 2, 13)] {
            try await fixture.task(id, of: "web", on: number, in: [("front", "10.0.1.\(host)")])
        }
        try await fixture.apply()
        for host in 12...13 { #expect(try fixture.container("a").pings("10.0.1.\(host)")) }
        try await fixture.apply()
        for number in 1...2 {
            try await fixture[number].namespace.run(
                """
                nft 'table bridge look { chain c { type filter hook prerouting priority -300;
                    ether type ip counter name "seen"; }; counter seen { }; }'
                """)
        }
        return fixture
    }

    /// Returns the number of IP frames that passed a node's bridge since the last call.
    private func seen(_ fixture: MeshFixture, _ number: Int) async throws -> Int {
        let counter = try await fixture[number].namespace.run("nft reset counter bridge look seen")
        let words = counter.split(whereSeparator: \.isWhitespace)
        return words.firstIndex(of: "packets").flatMap { Int(words[$0 + 1]) } ?? -1
    }

    @Test func `frames between containers bypass the bridge`() async throws {
        let fixture = try await fixture()
        for (from, host) in [("a", 12), ("a", 13), ("c", 11)] {
            #expect(try fixture.container(from).ask("10.0.1.\(host)", 80).name != nil, "\(from) to \(host)")
        }
        #expect(try await seen(fixture, 1) == 0)
        #expect(try await seen(fixture, 2) == 0)
        // Traffic that needs translation, and traffic for the node, still passes the bridge.
        #expect(try fixture.container("a").ask("10.0.1.9", 80).name != nil)
        #expect(try fixture.container("c").pings("10.0.1.3"))
        #expect(try await seen(fixture, 1) > 0)
        #expect(try await seen(fixture, 2) > 0)
    }

    @Test func `a container that returns is found again`() async throws {
        let fixture = try await fixture()
        try await fixture[1].namespace.run("ip link delete veth1")
        try await fixture.apply()
        #expect(try fixture.container("c").pings("10.0.1.12"))
        // The same address at another port, where the bridge has not learnt it yet.
        try await fixture.task("again", of: "web", on: 1, in: [("front", "10.0.1.11")])
        #expect(try fixture.container("again").pings("10.0.1.13"))
        try await fixture.apply()
        _ = try await seen(fixture, 1)
        #expect(try fixture.container("c").ask("10.0.1.11", 80).name == "again")
        #expect(try await seen(fixture, 1) == 0)
    }

    @Test func `a container cannot take over another's address`() async throws {
        let fixture = try await fixture()
        // Broadcasts with the addresses of a container on this node and of one on the other.
        for host in 12...13 {
            try await fixture.container("a").run(
                """
                ip link set eth0 address 02:42:0a:00:01:0\(String(host, radix: 16))
                timeout 0.1 ping -c 1 10.0.1.99 || true
                ip link set eth0 address 02:42:0a:00:01:0b
                """)
        }
        try await fixture.applyFastPath(1)
        #expect(try fixture.container("c").ask("10.0.1.12", 80).name == "b")
        #expect(try fixture.container("b").ask("10.0.1.13", 80).name == "c")
        await fixture[1].fastPath.removeAll()
        #expect(try fixture.container("c").ask("10.0.1.12", 80).name == "b")
        #expect(try fixture.container("b").ask("10.0.1.13", 80).name == "c")
    }

    /// After a task has moved, the nodes disagree about its location for a moment.
    @Test func `frames do not loop between nodes that disagree`() async throws {
        let fixture = try await fixture()
        // Each node believes that the container is on the other one.
        try fixture.networks.add(task: "a", of: "web", in: "front", "10.0.1.11", on: "n2")
        _ = await fixture[1].links.apply(fixture.plan(for: 1))
        try await fixture.applyFastPath(1)
        func sent() async throws -> Int {
            let lines = try await fixture[1].namespace.run("ip -s link show swv-front").split(separator: "\n")
            return lines.last.flatMap { Int($0.split(separator: " ")[1]) } ?? -1
        }
        let before = try await sent()
        _ = try fixture.container("c").pings("10.0.1.11")
        #expect(try await sent() - before < 10)
    }

    @Test func `removed rules are restored, and removeAll deletes them`() async throws {
        let fixture = try await fixture()
        let host = fixture[1]
        try await host.namespace.run("nft flush ruleset")
        #expect(try fixture.container("a").ask("10.0.1.13", 80).name == "c")
        try await fixture.apply()
        #expect(try await host.namespace.run("nft list tables").contains("table netdev swarmd-fast-path"))
        await host.fastPath.removeAll()
        #expect(try await !host.namespace.run("nft list tables").contains("table netdev swarmd-fast-path"))
        #expect(try fixture.container("a").ask("10.0.1.13", 80).name == "c")
    }

    @Test func `a recreated tunnel is used`() async throws {
        let fixture = try await fixture()
        try await fixture[1].namespace.run("ip link delete swv-front")
        try await fixture.apply()
        #expect(try fixture.container("a").ask("10.0.1.13", 80).name == "c")
        #expect(try fixture.container("c").ask("10.0.1.11", 80).name == "a")
        #expect(try await seen(fixture, 1) == 0)
    }

    /// For example, a kernel without `fwd`.
    @Test func `without the fast path frames use the bridge`() async throws {
        let fixture = try await fixture()
        let host = fixture[1].namespace
        let log = InMemoryLogHandler()
        let refusing = FastPathLayer(
            nodeID: "n1", links: try host.run { try LinkTable() }, externalChanges: { AsyncStream { nil } },
            nft: NFTCommand(host.program("false")), logger: Logger(label: "fixture") { _ in log })
        await fixture[1].fastPath.removeAll()
        await refusing.writeRules()
        #expect(log.entries == [], "the next attempt succeeds if a container has just been removed")
        #expect(try fixture.container("a").ask("10.0.1.13", 80).name == "c")
        #expect(try await seen(fixture, 1) > 0)
        for _ in 1...2 { await refusing.writeRules() }
        #expect(log.entries.count == 1)
    }
}
