import DockerAPI
import IPAddresses
import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmManager

@Suite struct NodeUpdatesTests {
    private func report(_ hostname: String) -> NodeReport {
        NodeReport(description: SwarmNode.Description(hostname: hostname), isServing: false)
    }

    @Test func `lost nodes come before a thousand reports`() {
        var updates = NodeUpdates()
        for number in 0..<1000 { updates.add(report("host"), from: nil, of: "n\(number)") }
        updates.add(.failed, of: "n500")
        updates.add(.left, of: "n700")
        let first = updates.next(limit: 3)
        #expect(first.map(\.node) == ["n500", "n700", "n0"] && first.map(\.state) == [.failed, .left, .ready])
        var rest = 0
        while case let next = updates.next(limit: 100), !next.isEmpty { rest += next.count }
        #expect(rest == 997 && updates.isEmpty)
    }

    @Test func `a node without its engine is down but keeps its description`() {
        let engine = SwarmNode.Engine(version: "26.1", labels: ["disk": "ssd"], plugins: [])
        let resources = SwarmNode.Resources(nanoCPUs: 4_000_000_000, memoryBytes: 1 << 30)
        var node = RolePlanTests.node("a", is: .manager, desired: .manager, member: 1)
        node.apply(
            NodeReport(
                description: SwarmNode.Description(hostname: "host", resources: resources, engine: engine), isServing: true),
            sender: nil)
        var failed = report("host")
        (failed.isServing, failed.failure) = (true, "no engine")
        node.apply(failed, sender: nil)
        #expect(node.state == .down && node.message == "no engine" && node.manager?.reachability == .unreachable)
        #expect(node.description.engine == engine && node.description.resources == resources)
        failed.failure = ""
        node.apply(failed, sender: nil)
        #expect(node.state == .ready && node.message.isEmpty && node.manager?.reachability == .reachable)
    }

    @Test func `a node's last state counts, and its report remains`() {
        var updates = NodeUpdates()
        var node = RolePlanTests.node("a", is: .worker, desired: .worker)
        func apply() {
            for update in updates.next(limit: 10) { update.apply(to: &node) }
        }
        for _ in 0..<100 {
            updates.add(report("host"), from: IPAddress("10.0.0.7"), of: "a")
            updates.add(.failed, of: "a")
        }
        apply()
        #expect(node.state == .down && node.message == "heartbeat failure")
        #expect(node.description.hostname == "host" && node.address == "10.0.0.7")
        updates.add(.failed, of: "a")
        updates.add(.ready, of: "a")
        apply()
        #expect(node.state == .ready && node.message.isEmpty && node.description.hostname == "host")
        updates.add(.left, of: "a")
        updates.dropFailure(of: "a")
        apply()
        #expect(node.state == .down && node.message.isEmpty)
    }
}
