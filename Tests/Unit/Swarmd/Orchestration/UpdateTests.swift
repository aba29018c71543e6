import DockerAPI
import SwarmModel
import Testing

@testable import Orchestration

/// Expectations of Swarm mode's own tests of updates, restarts and history.
@Suite("Updates and restarts") struct UpdateTests {
    private static func harness(
        _ replicas: UInt64 = 1, _ restart: RestartPolicy = RestartPolicy(delay: 0), update: UpdateConfig? = nil
    ) -> Harness {
        var service = Fixture.service("web", Fixture.replicated(replicas), TaskSpec(restartPolicy: restart))
        service.spec.updateConfig = update
        var harness = Harness(service)
        harness.settle()
        return harness
    }

    /// Lets old tasks stop and tasks of the second version fail.
    private static func fail(_ harness: inout Harness) {
        for task in harness.tasks.values.sorted(by: { $0.id < $1.id }) where !task.status.state.isTerminal {
            if task.desiredState > .running {
                harness.report(task.id, .shutdown)
            } else if task.specVersion == 2 {
                harness.report(task.id, .rejected)
            }
        }
    }

    @Test func `restarts are no new failures of an update`() {
        let config = UpdateConfig(parallelism: 1, delay: 3_600_000_000_000, monitor: 60_000_000_000, maxFailureRatio: 0.3)
        var harness = Self.harness(4, update: config)
        harness.update { $0.taskTemplate.container?.image = "broken" }
        for _ in 0..<10 {
            Self.fail(&harness)
            harness.wait(.seconds(1))
        }
        #expect(harness.service.updateStatus?.state == "updating", "one of four slots has failed")
        harness.wait(.seconds(3600))
        Self.fail(&harness)
        #expect(harness.service.updateStatus?.state == "paused", "two of four slots have failed")
    }

    @Test func `an update that ignores failures reaches all tasks`() {
        var harness = Self.harness(
            3, RestartPolicy(delay: 5_000_000_000), update: UpdateConfig(parallelism: 1, failureAction: "continue"))
        harness.update { $0.taskTemplate.container?.image = "broken" }
        for _ in 0..<20 {
            Self.fail(&harness)
            harness.wait(.seconds(1))
        }
        #expect(harness.wanted().map(\.specVersion) == [2, 2, 2])
        #expect(harness.service.updateStatus?.state == "completed")
    }

    @Test(arguments: [false, true]) func `a new replica without a node does not hold up an update`(isRollback: Bool) {
        var harness = Self.harness(3)
        harness.service.spec.mode = Fixture.replicated(4)
        harness.service.spec.taskTemplate.container?.image = "nginx"
        harness.service.spec.taskTemplate.placement = Placement(maxReplicas: 1)
        harness.service.specVersion += 1
        harness.service.updateStatus =
            isRollback ? SwarmService.UpdateStatus(state: "rollback_started", startedAt: harness.now, message: "") : nil
        harness.orchestrator.put(harness.service)
        harness.decide()
        for _ in 0..<4 {
            harness.settle()
            harness.wait(.seconds(5))
        }
        #expect(harness.wanted(.running).map(\.specVersion) == [2, 2, 2])
        #expect(harness.service.updateStatus?.state == (isRollback ? "rollback_completed" : "completed"))
    }

    @Test func `an update waits for tasks that lose their node`() throws {
        var harness = Self.harness(2, update: UpdateConfig(parallelism: 0))
        harness.update { $0.taskTemplate.container?.image = "nginx" }
        harness.settle()
        let lost = try #require(harness.wanted(.running).first?.nodeID)
        harness.orchestrator.put(Fixture.node(lost, state: .down))
        harness.wait(.seconds(60))
        #expect(harness.service.updateStatus?.state == "updating")
        harness.settle()
        harness.wait(.seconds(5))
        #expect(harness.service.updateStatus?.state == "completed")
    }

    @Test func `a task that an update started may restart, too`() throws {
        var harness = Self.harness(1, RestartPolicy(delay: 0, maxAttempts: 1), update: UpdateConfig(failureAction: "continue"))
        harness.update { $0.taskTemplate.container?.image = "broken" }
        harness.settle()
        for expected in [1, 0] {
            harness.report(try #require(harness.wanted().first).id, .failed)
            #expect(harness.wanted().count == expected)
            harness.settle()
        }
    }

    private static func startFirst(_ action: String = "pause") -> UpdateConfig {
        UpdateConfig(parallelism: 1, failureAction: action, monitor: 5_000_000_000, order: "start-first")
    }

    @Test func `a rollback stops new tasks and keeps the old ones`() throws {
        var harness = Self.harness(2, update: Self.startFirst())
        let old = harness.wanted().map(\.id)
        harness.update { $0.taskTemplate.container?.hostname = "bad" }
        #expect(harness.wanted().count == 3)
        harness.rollBack()
        #expect(harness.wanted().map(\.id) == old)
        harness.wait(.seconds(10))
        harness.settle()
        #expect(harness.wanted(.running).map(\.id) == old)
        #expect(harness.service.updateStatus?.state == "rollback_completed")
    }

    @Test func `a rollback keeps the old task even if the new one has just started`() throws {
        var harness = Self.harness(1, update: Self.startFirst())
        let old = harness.wanted().map(\.id)
        harness.wait(.seconds(1))
        harness.update { $0.taskTemplate.container?.hostname = "bad" }
        var new = try #require(harness.wanted().first { $0.specVersion == 2 })
        new.enter(.running, now: harness.now, message: "started")
        harness.orchestrator.put(new, now: harness.now)
        harness.rollBack()
        #expect(harness.wanted().map(\.id) == old)
    }

    @Test func `a new task leaves a drained node at once while the old one still runs`() throws {
        var harness = Self.harness(1, update: Self.startFirst())
        harness.wait(.seconds(1))
        harness.update { $0.taskTemplate.container?.hostname = "new" }
        var new = try #require(harness.wanted().first { $0.specVersion == 2 })
        new.enter(.running, now: harness.now, message: "started")
        harness.orchestrator.put(new, now: harness.now)
        harness.orchestrator.put(Fixture.node(try #require(new.nodeID), availability: .drain))
        harness.decide()
        #expect(harness.tasks[new.id]?.desiredState == .shutdown)
    }

    @Test func `a rollback begins with the failure, not with the next event`() throws {
        var harness = Self.harness(2, update: UpdateConfig(parallelism: 0, failureAction: "rollback", monitor: 5_000_000_000))
        harness.update { $0.taskTemplate.container?.hostname = "bad" }
        harness.settle()
        harness.report(try #require(harness.wanted().first).id, .failed)
        #expect(harness.wanted().contains { $0.spec.container?.hostname == nil })
    }

    @Test func `an update that fails beside the old tasks never stops them`() throws {
        var harness = Self.harness(2, update: Self.startFirst("rollback"))
        let old = harness.wanted().map(\.id)
        harness.update { $0.taskTemplate.container?.hostname = "bad" }
        harness.report(try #require(harness.wanted().first { $0.specVersion == 2 }).id, .failed)
        #expect(harness.wanted().map(\.id) == old)
        for _ in 0..<3 {
            harness.wait(.seconds(10))
            harness.settle()
        }
        #expect(harness.wanted(.running).map(\.id) == old)
        #expect(harness.service.updateStatus?.state == "rollback_completed")
    }

    /// The new tasks wait for a port that the old ones hold.
    @Test func `stop-first ends the wait of an update with start-first`() throws {
        var harness = Self.harness(3, update: Self.startFirst())
        harness.update {
            $0.taskTemplate.container?.hostname = "new"
            $0.taskTemplate.placement = Placement(maxReplicas: 1)
        }
        #expect(harness.wanted().filter { $0.specVersion == 2 }.map(\.status.state) == [.pending])
        harness.wait(.seconds(60))
        harness.update { $0.updateConfig?.order = "stop-first" }
        #expect(harness.service.updateStatus?.state == "updating")
        #expect(harness.wanted(.running).count == 1, "the slot with the pending task does not count as being updated")
        for _ in 0..<4 {
            harness.settle()
            harness.wait(.seconds(6))
        }
        #expect(harness.wanted().map { $0.spec.container?.hostname } == ["new", "new", "new"])
    }

    @Test func `finished tasks run again only if their spec changes`() {
        var harness = Self.harness(2, RestartPolicy(condition: "none"))
        for task in harness.wanted() { harness.report(task.id, .complete) }
        harness.update { $0.labels = ["a": "b"] }
        #expect(harness.wanted().isEmpty)
        harness.update { $0.taskTemplate.forceUpdate = 1 }
        #expect(harness.wanted().map(\.slot) == [1], "one at a time")
        harness.settle()
        #expect(harness.wanted(.running).map(\.slot) == [1, 2])
    }

    @Test func `new credentials retry a task that lacks its image`() {
        var harness = Self.harness(2, RestartPolicy(condition: "none"))
        harness.report(harness.wanted()[0].id, .failed)
        harness.service.registryAuth = "new"
        harness.update { _ in }
        harness.settle()
        #expect(harness.wanted(.running).map(\.specVersion) == [2, 1])
    }

    @Test func `tasks with a former placement are replaced when the credentials change`() {
        var harness = Self.harness(2, RestartPolicy(condition: "none"))
        harness.update { $0.taskTemplate.placement = Placement(maxReplicas: 2) }
        harness.settle()
        harness.service.registryAuth = "new"
        harness.update { _ in }
        harness.settle()
        #expect(harness.wanted(.running).map(\.specVersion) == [3, 3])
    }

    @Test func `time does not renew used-up attempts`() throws {
        var harness = Self.harness(1, RestartPolicy(delay: 0, maxAttempts: 1, window: 10_000_000_000))
        for _ in 0..<2 {
            harness.wait(.seconds(1))
            harness.report(try #require(harness.wanted().first).id, .failed)
        }
        harness.wait(.seconds(60))
        harness.orchestrator.put(Fixture.node("d"))
        harness.decide()
        #expect(harness.wanted().isEmpty)
    }

    @Test func `the history limit includes the present task`() throws {
        var harness = Self.harness()
        harness.orchestrator.history = 2
        for _ in 0..<4 {
            harness.report(try #require(harness.wanted().first).id, .failed)
            harness.settle()
        }
        #expect(harness.tasks.values.map(\.status.state).sorted() == [.running, .failed])
    }
}
