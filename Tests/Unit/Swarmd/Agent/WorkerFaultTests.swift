import DockerAPI
import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmAgent

@Suite("A worker when things go wrong", .timeLimit(.minutes(5)))
struct WorkerFaultTests {
    @Test(arguments: ["create", "start", "inspect", "pull"])
    func `a lost response does not start a task twice`(call: String) async throws {
        for fault in [FakeEngine.Fault.breakAfter, .breakBefore] {
            try await WorkerFixture.with { fixture in
                await fixture.engine.fail(call, fault)
                let task = TaskRecord.sample()
                await fixture.assign(task, complete: true)
                _ = try await fixture.wait(for: task.id, .running)
                #expect(await fixture.engine.container(of: task.id)?.starts == 1)
                #expect(await fixture.engine.containers.count == 1)
            }
        }
    }

    @Test
    func `a task waits while the engine is unavailable`() async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.stop()
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .preparing)
            try await Task.sleep(for: .milliseconds(100))
            #expect(await fixture.status(of: task.id)?.state == .preparing)
            try await fixture.engine.start()
            _ = try await fixture.wait(for: task.id, .running)
        }
    }

    @Test
    func `errors of the engine are reported`() async throws {
        try await WorkerFixture.with { fixture in
            let (first, second) = (TaskRecord.sample("a"), TaskRecord.sample("b"))
            await fixture.engine.fail("create", .refuse(500, "no space left on device"))
            await fixture.assign(first, complete: true)
            let ended = try await fixture.wait(for: first.id, .rejected)
            #expect(ended.error == "no space left on device")
            await fixture.engine.fail("start", .refuse(500, "port is already allocated"))
            await fixture.assign(second)
            let failed = try await fixture.wait(for: second.id, .failed)
            #expect(failed.error == "starting container failed: port is already allocated")
            #expect(failed.message == "starting")
            await fixture.remove(first.id, second.id)
            _ = try await fixture.wait("no container to be left") { await fixture.engine.containers.isEmpty ? true : nil }
        }
    }

    @Test
    func `a missing bind source is reported in Docker's words`() async throws {
        try await WorkerFixture.with { fixture in
            var task = TaskRecord.sample()
            task.spec.container?.mounts = [Mount(kind: "bind", source: "/nope", target: "/x")]
            await fixture.assign(task, complete: true)
            let ended = try await fixture.wait(for: task.id, .rejected)
            #expect(ended.error == #"invalid mount config for type "bind": bind source path does not exist: /nope"#)
        }
    }

    @Test
    func `an exit during a gap in the events is noticed`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            await fixture.engine.stop(endingContainers: true)
            try await fixture.engine.start()
            let ended = try await fixture.wait(for: task.id, .failed)
            #expect(ended.error == "task: non-zero exit (137)")
        }
    }

    @Test
    func `a task whose container is removed fails`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            await fixture.engine.vanish(task.id)
            let ended = try await fixture.wait(for: task.id, .failed)
            // Either event may arrive first.
            #expect(ended.error == "task: non-zero exit (137)" || ended.error.hasPrefix("No such container: "), "\(ended.error)")
        }
    }

    @Test
    func `stopping a task cancels its pull`() async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.set(registry: ["slow:latest"], pullTime: .seconds(100))
            let task = TaskRecord.sample(image: "slow")
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait("the pull") { await fixture.engine.count("pull") == 1 ? true : nil }
            await fixture.assign(task.with(desired: .shutdown))
            let ended = try await fixture.wait(for: task.id, .shutdown)
            #expect(ended.container == nil)
            #expect(await fixture.engine.count("create") == 0)
        }
    }

    @Test
    func `concurrent tasks share one pull`() async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.set(registry: ["app:1"], pullTime: .milliseconds(200))
            let tasks = ["a", "b", "c"].map { TaskRecord.sample($0, image: "app:1") }
            await fixture.assign(tasks[0], tasks[1], tasks[2], complete: true)
            for task in tasks { _ = try await fixture.wait(for: task.id, .running) }
            #expect(await fixture.engine.count("pull") == 1)
        }
    }

    @Test
    func `the registry receives the task's credentials`() async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.set(registry: ["private/app:1"])
            var task = TaskRecord.sample(image: "private/app:1")
            task.registryAuth = "eyJ1c2VybmFtZSI6ImEifQ=="
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            #expect(await fixture.engine.auths == ["eyJ1c2VybmFtZSI6ImEifQ=="])
        }
    }

    @Test(arguments: [true, false])
    func `a health check decides when a task runs and fails`(emitsEvent: Bool) async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample { $0.healthcheck = Healthcheck(test: ["CMD", "true"]) }
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait("the start") { await fixture.status(of: task.id)?.container?.pid ?? 0 > 0 ? true : nil }
            #expect(await fixture.status(of: task.id)?.state == .starting)
            await fixture.engine.set(health: "healthy", of: task.id, emitsEvent: emitsEvent)
            _ = try await fixture.wait(for: task.id, .running)
            await fixture.engine.set(health: "unhealthy", of: task.id)
            let failed = try await fixture.wait(for: task.id, .failed)
            #expect(failed.error == "task: non-zero exit (143): dockerexec: unhealthy container")
        }
    }

    @Test
    func `a task that crashed at its start is not restarted`() async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.set(exit: 3, of: "busybox:latest", emitsEvent: false)
            await fixture.engine.fail("start", .breakAfter)
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            let ended = try await fixture.wait(for: task.id, .failed)
            #expect(ended.error == "task: non-zero exit (3)")
            #expect(await fixture.engine.container(of: task.id)?.starts == 1)
        }
    }

    @Test(arguments: [("28.5.2", "No such image: nothere:latest"), ("29.7.2", "connection refused")])
    func `the reason of a failed pull shows as in the engine's own Swarm mode`(version: String, error: String) async throws {
        try await WorkerFixture.with(engineVersion: version) { fixture in
            await fixture.engine.fail("pull", .refuse(500, "connection refused"))
            let task = TaskRecord.sample(image: "nothere")
            await fixture.assign(task, complete: true)
            let status = try await fixture.wait(for: task.id, .rejected)
            #expect(status.error == error)
        }
    }
}
