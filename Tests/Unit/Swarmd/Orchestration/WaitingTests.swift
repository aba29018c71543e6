import DockerAPI
import SwarmModel
import Testing

@testable import Orchestration

/// Events that have to end a task's wait. The leader reconsiders only what an event concerns, so a missed one stalls a service.
@Suite struct WaitingTests {
    /// Returns a swarm of one node, in which the task of "web" has all CPUs, and that of "late" waits for them.
    private static func fullNode(_ mode: ServiceMode = Fixture.replicated(1)) throws -> (
        harness: Harness, holder: String, waiting: String
    ) {
        var template = TaskSpec()
        template.resources = .init(reservations: .init(nanoCPUs: 4_000_000_000))
        template.restartPolicy = RestartPolicy(condition: "none")
        var harness = Harness(Fixture.service("web", mode, template), nodes: ["a"])
        let holder = try #require(harness.tasks.keys.first)
        harness.report(holder, .running)
        harness.orchestrator.put(Fixture.service("late", Fixture.replicated(1), template))
        harness.decide()
        return (harness, holder, try #require(harness.wanted(.pending).first).id)
    }

    /// The leader decides nothing about the finished task of a job, so only the node's report shows that there is room.
    @Test(arguments: [Fixture.replicated(1), ServiceMode(replicatedJob: .init(maxConcurrent: 1, totalCompletions: 1))])
    func `a task that ends makes room for a pending one`(mode: ServiceMode) throws {
        var (harness, holder, waiting) = try Self.fullNode(mode)
        harness.report(holder, .complete)
        #expect(harness.tasks[waiting]?.status.state == .assigned)
    }

    @Test func `a task that is deleted makes room for a pending one`() throws {
        var (harness, _, waiting) = try Self.fullNode()
        harness.orchestrator.removeService("web")
        harness.decide()
        #expect(harness.tasks[waiting]?.status.state == .assigned)
    }

    @Test func `a replacement waits at most a minute for a task that does not stop`() throws {
        var harness = Harness(Fixture.service("web"), nodes: ["a", "b"])
        harness.settle()
        harness.orchestrator.put(Fixture.node(try #require(harness.wanted().first?.nodeID), availability: .drain))
        harness.decide()
        harness.wait(.seconds(59))
        #expect(harness.wanted().map(\.desiredState) == [.ready])
        harness.wait(.seconds(2))
        #expect(harness.wanted().map(\.desiredState) == [.running])
    }

    @Test func `the task of a removed node is replaced after the restart delay`() throws {
        var harness = Harness(Fixture.service("web"), nodes: ["a", "b"])
        harness.settle()
        let node = try #require(harness.wanted().first?.nodeID)
        harness.orchestrator.removeNode(node)
        harness.decide()
        harness.wait(.seconds(5))
        let replacement = try #require(harness.wanted().first)
        #expect(replacement.desiredState == .running && replacement.nodeID != node)
    }

    @Test func `a task that waits for an address leaves the room of its node to others`() throws {
        var template = TaskSpec()
        template.resources = .init(reservations: .init(nanoCPUs: 1_000_000_000))
        var harness = Harness(Fixture.service("idle", Fixture.replicated(0)), nodes: ["a"])
        // The network has addresses for three tasks, and the node has CPUs for four.
        harness.orchestrator.put(Fixture.network("tiny", "10.0.1.0/29"))
        var service = Fixture.service("web", Fixture.replicated(4), template)
        service.spec.taskTemplate.networks = Fixture.attachments("tiny")
        harness.orchestrator.put(service)
        harness.decide()
        #expect(harness.wanted(.assigned).count == 3)
        harness.orchestrator.put(Fixture.service("late", Fixture.replicated(1), template))
        harness.decide()
        #expect(harness.wanted(.assigned).contains { $0.serviceID == "late" })
    }
}
