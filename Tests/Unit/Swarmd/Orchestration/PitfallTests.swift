import DockerAPI
import SwarmModel
import Testing

@testable import Orchestration

/// Decisions of Docker's Swarm mode that surprise its users.
struct PitfallTests {
    private func settled(_ service: Service) throws -> (Harness, TaskRecord) {
        var harness = Harness(service)
        harness.settle()
        return (harness, try #require(harness.wanted().first))
    }

    private var startingFirst: Service {
        var service = Fixture.service("web")
        service.spec.updateConfig = UpdateConfig(parallelism: 1, failureAction: "pause", order: "start-first")
        return service
    }

    @Test func `a drain stops a task before its replacement starts`() throws {
        var (harness, first) = try settled(startingFirst)
        harness.orchestrator.put(Fixture.node(try #require(first.nodeID), availability: .drain))
        harness.decide()
        #expect(harness.tasks[first.id]?.desiredState == .shutdown)
        harness.report(first.id, .shutdown)
        #expect(harness.wanted().map(\.desiredState) == [.running], "a drain has no restart delay")
    }

    @Test func `the tasks of overtaken updates stay until the last one runs`() throws {
        var (harness, _) = try settled(startingFirst)
        for number in 1...4 as ClosedRange<UInt64> {
            harness.wait(.seconds(1))
            harness.update { $0.taskTemplate.forceUpdate = number }
        }
        #expect(harness.wanted().count == 5)
        let last = try #require(harness.wanted().first { $0.spec.forceUpdate == 4 })
        for task in harness.wanted() where task.id != last.id { harness.report(task.id, .running) }
        #expect(harness.wanted(.running).count == 4)
        harness.report(last.id, .running)
        #expect(harness.wanted().map(\.id) == [last.id])
    }

    @Test func `the tasks of overtaken updates stay for good if the last one fails`() throws {
        var (harness, _) = try settled(startingFirst)
        for number in 1...3 as ClosedRange<UInt64> {
            harness.wait(.seconds(1))
            harness.update { $0.taskTemplate.forceUpdate = number }
        }
        for task in harness.wanted() { harness.report(task.id, task.spec.forceUpdate == 3 ? .failed : .running) }
        harness.wait(.seconds(60))
        #expect(harness.service.updateStatus?.state == "paused")
        #expect(harness.wanted(.running).count == 3)
    }

    @Test func `the task of a lost node waits for the restart delay`() throws {
        var (harness, first) = try settled(Fixture.service("web"))
        harness.orchestrator.put(Fixture.node(try #require(first.nodeID), state: .down))
        harness.decide()
        let next = try #require(harness.wanted().first)
        #expect(next.desiredState == .ready)
        #expect(next.startsAfter == harness.now + .seconds(5))
    }

    @Test func `a global job repeats a failed task, but not a complete one`() throws {
        let template = TaskSpec(restartPolicy: RestartPolicy(condition: "none"))
        var harness = Harness(Fixture.service("job", ServiceMode(globalJob: .init()), template), nodes: ["a", "b"])
        for task in Array(harness.tasks.values) { harness.report(task.id, task.nodeID == "a" ? .failed : .complete) }
        #expect(harness.tasks.values.compactMap(\.nodeID).sorted() == ["a", "a", "b"])
    }

    @Test func `a pending task is forgotten once its service has been scaled`() {
        let template = TaskSpec(placement: Placement(constraints: ["node.labels.zone==a"]))
        var harness = Harness(Fixture.service("web", Fixture.replicated(1), template))
        harness.update { $0.mode = Fixture.replicated(2) }
        harness.orchestrator.put(Fixture.node("a", labels: ["zone": "a"]))
        harness.decide()
        #expect(harness.wanted().map(\.nodeID) == [nil, "a"])
    }

    @Test func `a change of placement hides a change of ports`() throws {
        var (harness, first) = try settled(Fixture.service("web"))
        harness.update {
            $0.taskTemplate.placement = Placement(constraints: ["node.role==worker"])
            $0.endpoint = EndpointSpec(ports: [PortConfig(target: 80, published: 8080, publishMode: "host")])
        }
        #expect(harness.tasks[first.id]?.desiredState == .running)
    }

    @Test func `an empty object in an update replaces the tasks`() throws {
        var (harness, first) = try settled(Fixture.service("web"))
        harness.update { $0.taskTemplate.resources = .init() }
        #expect(harness.tasks[first.id]?.desiredState == .shutdown)
    }

    @Test(arguments: [0, 1] as [Int64])
    func `zero units of a generic resource need a free one`(free: Int64) {
        func gpus(_ count: Int64) -> [GenericResource] { [GenericResource(discrete: .init(kind: "gpu", value: count))] }
        let template = TaskSpec(resources: .init(reservations: .init(generic: gpus(0))))
        var harness = Harness(Fixture.service("web", Fixture.replicated(1), template), nodes: [])
        harness.orchestrator.put(Fixture.node("a", generic: gpus(free)))
        harness.decide()
        #expect(harness.wanted().map(\.nodeID) == [free == 0 ? nil : "a"])
    }

    @Test func `a finished global job does not run on a later node`() {
        var harness = Harness(Fixture.service("job", ServiceMode(globalJob: .init())), nodes: ["a"])
        harness.report("t1", .complete)
        harness.orchestrator.put(Fixture.node("b"))
        harness.decide()
        #expect(harness.tasks.count == 1)
    }
}
