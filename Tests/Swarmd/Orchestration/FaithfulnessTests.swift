import DockerAPI
import SwarmModel
import Testing

@testable import Orchestration

/// The decisions that differ in a faithful swarm.
struct FaithfulnessTests {
    private func settled(_ service: Service, isFaithful: Bool) throws -> (Harness, TaskRecord) {
        var harness = Harness(service)
        harness.orchestrator.isFaithful = isFaithful
        harness.settle()
        return (harness, try #require(harness.wanted().first))
    }

    @Test(arguments: [true, false])
    func `a drain stops a task before its replacement starts`(isFaithful: Bool) throws {
        var service = Fixture.service("web")
        service.spec.updateConfig = UpdateConfig(order: "start-first")
        var (harness, first) = try settled(service, isFaithful: isFaithful)
        harness.orchestrator.put(Fixture.node(try #require(first.nodeID), availability: .drain))
        harness.decide()
        #expect(harness.tasks[first.id]?.desiredState == (isFaithful ? .shutdown : .running))
        #expect(harness.orchestrator.kindnesses == (isFaithful ? [] : [.drainWithoutOutage]))
        harness.report(first.id, .shutdown)
        #expect(harness.wanted().map(\.desiredState) == [.running], "a drain has no restart delay")
    }

    @Test(arguments: [true, false])
    func `the task of a lost node waits for the restart delay`(isFaithful: Bool) throws {
        var (harness, first) = try settled(Fixture.service("web"), isFaithful: isFaithful)
        harness.orchestrator.put(Fixture.node(try #require(first.nodeID), state: .down))
        harness.decide()
        let next = try #require(harness.wanted().first)
        #expect(next.desiredState == (isFaithful ? .ready : .running))
        #expect(next.startsAfter == harness.now + .seconds(isFaithful ? 5 : 0))
    }

    @Test(arguments: [true, false])
    func `a global job repeats a failed task, but not a complete one`(isFaithful: Bool) throws {
        let template = TaskSpec(restartPolicy: RestartPolicy(condition: "none"))
        var harness = Harness(Fixture.service("job", ServiceMode(globalJob: .init()), template), nodes: ["a", "b"])
        harness.orchestrator.isFaithful = isFaithful
        for task in Array(harness.tasks.values) { harness.report(task.id, task.nodeID == "a" ? .failed : .complete) }
        #expect(harness.tasks.values.compactMap(\.nodeID).sorted() == (isFaithful ? ["a", "a", "b"] : ["a", "b"]))
        #expect(harness.orchestrator.kindnesses == (isFaithful ? [] : [.globalJobWithoutRepetition]))
    }

    @Test(arguments: [true, false])
    func `a pending task is forgotten once its service has been scaled`(isFaithful: Bool) {
        let template = TaskSpec(placement: Placement(constraints: ["node.labels.zone==a"]))
        var harness = Harness(Fixture.service("web", Fixture.replicated(1), template))
        harness.orchestrator.isFaithful = isFaithful
        harness.update { $0.mode = Fixture.replicated(2) }
        harness.orchestrator.put(Fixture.node("a", labels: ["zone": "a"]))
        harness.decide()
        #expect(harness.wanted().map(\.nodeID) == [isFaithful ? nil : "a", "a"])
        #expect(harness.orchestrator.kindnesses == (isFaithful ? [] : [.forgottenTask]))
    }

    @Test(arguments: [true, false])
    func `a change of placement hides a change of ports`(isFaithful: Bool) throws {
        var (harness, first) = try settled(Fixture.service("web"), isFaithful: isFaithful)
        harness.update {
            $0.taskTemplate.placement = Placement(constraints: ["node.role==worker"])
            $0.endpoint = EndpointSpec(ports: [PortConfig(target: 80, published: 8080, publishMode: "host")])
        }
        #expect(harness.tasks[first.id]?.desiredState == (isFaithful ? .running : .shutdown))
        #expect(harness.orchestrator.kindnesses == (isFaithful ? [] : [.updateReplacesTask]))
    }

    @Test(arguments: [true, false])
    func `an empty object in an update replaces the tasks`(isFaithful: Bool) throws {
        var (harness, first) = try settled(Fixture.service("web"), isFaithful: isFaithful)
        harness.update { $0.taskTemplate.resources = .init() }
        #expect(harness.tasks[first.id]?.desiredState == (isFaithful ? .shutdown : .running))
        #expect(harness.orchestrator.kindnesses == (isFaithful ? [] : [.updateKeepsTask]))
    }

    @Test func `updates that Docker treats alike leave no trace`() throws {
        var (harness, _) = try settled(Fixture.service("web"), isFaithful: false)
        harness.update { $0.mode = Fixture.replicated(2) }
        harness.update { $0.taskTemplate.placement = Placement(constraints: ["node.role==worker"]) }
        harness.update { $0.taskTemplate.forceUpdate = 1 }
        #expect(harness.orchestrator.kindnesses.isEmpty)
    }

    @Test(arguments: [true, false], [0, 1] as [Int64])
    func `zero units of a generic resource need a free one`(isFaithful: Bool, free: Int64) {
        func gpus(_ count: Int64) -> [GenericResource] { [GenericResource(discrete: .init(kind: "gpu", value: count))] }
        let template = TaskSpec(resources: .init(reservations: .init(generic: gpus(0))))
        var harness = Harness(Fixture.service("web", Fixture.replicated(1), template), nodes: [])
        harness.orchestrator.isFaithful = isFaithful
        harness.orchestrator.put(Fixture.node("a", generic: gpus(free)))
        harness.decide()
        #expect(harness.wanted().map(\.nodeID) == [isFaithful && free == 0 ? nil : "a"])
        #expect(harness.orchestrator.kindnesses == (!isFaithful && free == 0 ? [.zeroGenericUnits] : []))
    }

    @Test(arguments: [true, false])
    func `a finished global job does not run on a later node`(isFaithful: Bool) {
        var harness = Harness(Fixture.service("job", ServiceMode(globalJob: .init())), nodes: ["a"])
        harness.orchestrator.isFaithful = isFaithful
        harness.report("t1", .complete)
        harness.orchestrator.put(Fixture.node("b"))
        harness.decide()
        #expect(harness.tasks.count == (isFaithful ? 1 : 2))
        #expect(harness.orchestrator.kindnesses == (isFaithful ? [] : [.globalJobOnLaterNode]))
    }
}
