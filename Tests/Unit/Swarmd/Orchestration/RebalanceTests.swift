import DockerAPI
import SwarmModel
import Testing

@testable import Orchestration

@Suite struct RebalanceTests {
    /// Returns a service with four tasks on two nodes, after a third node has joined.
    private func harnessWithNewNode(_ labels: [String: String], order: String? = nil) -> Harness {
        var service = Fixture.service("web", Fixture.replicated(4))
        service.spec.labels = labels
        service.spec.updateConfig = order.map { UpdateConfig(order: $0) }
        var harness = Harness(service, nodes: ["a", "b"])
        harness.settle()
        var late = Fixture.node("c")
        late.updatedAt = harness.now + .seconds(1)
        harness.wait(.seconds(1))
        harness.orchestrator.put(late)
        harness.decide()
        return harness
    }

    private func counts(_ harness: Harness) -> [String: Int] {
        Dictionary(grouping: harness.wanted(.running)) { $0.nodeID ?? "" }.mapValues(\.count)
    }

    @Test func `without the label, tasks stay where they are`() {
        var harness = harnessWithNewNode([:])
        harness.wait(.seconds(60))
        harness.settle()
        #expect(counts(harness) == ["a": 2, "b": 2])
    }

    @Test func `with the label, one task at a time moves to a new node`() {
        var harness = harnessWithNewNode(["swarmlab.rebalance": "true"])
        harness.wait(.seconds(9))
        harness.settle()
        #expect(counts(harness) == ["a": 2, "b": 2], "a new node has to be up for 10 seconds")
        harness.wait(.seconds(1))
        #expect(harness.wanted(.running).count == 3, "one at a time")
        harness.settle()
        harness.wait(.zero)
        harness.settle()
        #expect(counts(harness)["c"] == 1)
        #expect(harness.wanted(.running).count == 4)
        let tasks = Set(harness.wanted().map(\.id))
        for _ in 0..<5 {
            harness.wait(.seconds(20))
            harness.settle()
        }
        #expect(Set(harness.wanted().map(\.id)) == tasks, "a balanced service must not change")
    }

    @Test func `with start-first, the old task stops last`() {
        var harness = harnessWithNewNode(["swarmlab.rebalance": "true"], order: "start-first")
        harness.wait(.seconds(10))
        #expect(harness.wanted(.running).count == 4)
        #expect(harness.wanted().count == 5)
        harness.settle()
        #expect(counts(harness)["c"] == 1)
        #expect(harness.wanted(.running).count == 4)
    }

    @Test func `no task moves to a node without room`() {
        var template = TaskSpec()
        template.resources = ResourceRequirements(reservations: ResourceRequirements.Reservations(nanoCPUs: 1_000_000_000))
        var service = Fixture.service("web", Fixture.replicated(4), template)
        service.spec.labels = ["swarmlab.rebalance": "true"]
        var harness = Harness(service, nodes: ["a", "b"])
        harness.settle()
        harness.orchestrator.put(Fixture.node("c", cpus: 0))
        for _ in 0..<10 {
            harness.wait(.seconds(20))
            harness.settle()
        }
        #expect(harness.wanted(.running).count == 4)
        #expect(harness.tasks.count <= 5, "one attempt at most")
    }
}
