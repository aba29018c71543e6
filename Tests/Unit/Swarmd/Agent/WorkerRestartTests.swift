import DockerAPI
import FoundationEssentials
import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmAgent

@Suite("A worker whose swarmd begins again", .timeLimit(.minutes(3)))
struct WorkerRestartTests {
    @Test
    func `containers survive a restart without a manager`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            let before = try await fixture.wait(for: task.id, .running)
            await fixture.stop()
            #expect(await fixture.engine.container(of: task.id)?.state == "running")
            fixture.start()
            let after = try await fixture.wait(for: task.id, .running)
            #expect(after.container == before.container)
            #expect(await fixture.engine.container(of: task.id)?.starts == 1)
            await fixture.engine.end(task.id, code: 2)
            let ended = try await fixture.wait(for: task.id, .failed)
            #expect(ended.error == "task: non-zero exit (2)")
        }
    }

    @Test
    func `registry credentials are never saved`() async throws {
        try await WorkerFixture.with { fixture in
            var task = TaskRecord.sample()
            task.registryAuth = "b3BlbiBzZXNhbWU"
            task.spec.container?.registryAuthentication = task.registryAuth
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            let kept = try #require(FileManager.default.contents(atPath: fixture.folder + "/state/" + task.id))
            let text = String(decoding: kept, as: UTF8.self)
            #expect(text.contains(task.id) && !text.contains("b3BlbiBzZXNhbWU"))
        }
    }

    @Test
    func `an exit during a restart is reported`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            await fixture.stop()
            await fixture.engine.end(task.id, code: 0)
            fixture.start()
            let ended = try await fixture.wait(for: task.id, .complete)
            #expect(ended.message == "finished")
        }
    }

    @Test
    func `a restart at any moment starts each task once`() async throws {
        try await WorkerFixture.with { fixture in
            await fixture.engine.set(registry: ["busybox:latest"], pullTime: .milliseconds(3))
            let names = Array("abcdefghijklmnopqrstuvwx")
            for (index, name) in names.enumerated() {
                let task = TaskRecord.sample(name)
                await fixture.assign(task)
                try await Task.sleep(for: .milliseconds(index))
                await fixture.stop()
                fixture.start()
            }
            for name in names {
                let task = TaskRecord.sample(name)
                _ = try await fixture.wait(for: task.id, .running)
                let found = await fixture.engine.container(of: task.id)
                let container = try #require(found)
                #expect(container.starts == 1)
            }
            #expect(await fixture.engine.containers.count == names.count)
        }
    }

    @Test
    func `a stopped task stays stopped`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            await fixture.assign(task.with(desired: .shutdown))
            _ = try await fixture.wait(for: task.id, .shutdown)
            await fixture.stop()
            fixture.start()
            _ = try await fixture.wait(for: task.id, .shutdown)
            try await Task.sleep(for: .milliseconds(50))
            #expect(await fixture.status(of: task.id)?.state == .shutdown)
            #expect(await fixture.engine.container(of: task.id)?.starts == 1)
        }
    }

    @Test
    func `orphans are removed after a complete assignment`() async throws {
        try await WorkerFixture.with { fixture in
            let (kept, lost) = (TaskRecord.sample("a"), TaskRecord.sample("b"))
            await fixture.assign(kept, lost, complete: true)
            for task in [kept, lost] { _ = try await fixture.wait(for: task.id, .running) }
            await fixture.stop()
            try FileManager.default.removeItem(atPath: fixture.folder + "/state/" + lost.id)
            fixture.start()
            _ = try await fixture.wait(for: kept.id, .running)
            try await Task.sleep(for: .milliseconds(50))
            #expect(await fixture.engine.container(of: lost.id) != nil)
            await fixture.assign(kept, complete: true)
            _ = try await fixture.wait("the orphan to be removed") {
                await fixture.engine.container(of: lost.id) == nil ? true : nil
            }
            #expect(await fixture.engine.container(of: kept.id)?.state == "running")
        }
    }

    @Test
    func `a task that lost its container fails`() async throws {
        try await WorkerFixture.with { fixture in
            var task = TaskRecord.sample()
            task.status.state = .running
            await fixture.assign(task, complete: true)
            let ended = try await fixture.wait(for: task.id, .failed)
            #expect(ended.error.hasPrefix("No such container: "))
            #expect(await fixture.engine.count("create") == 0)
        }
    }

    @Test
    func `a damaged file affects only its own task`() async throws {
        try await WorkerFixture.with { fixture in
            let (whole, torn) = (TaskRecord.sample("a"), TaskRecord.sample("b"))
            await fixture.assign(whole, torn, complete: true)
            for task in [whole, torn] { _ = try await fixture.wait(for: task.id, .running) }
            await fixture.stop()
            try Data().write(to: URL(filePath: fixture.folder + "/state/" + torn.id))
            fixture.start()
            _ = try await fixture.wait(for: whole.id, .running)
            await fixture.assign(whole, torn)
            _ = try await fixture.wait(for: torn.id, .running)
            #expect(await fixture.engine.container(of: torn.id)?.starts == 1)
        }
    }

    @Test
    func `leaving the swarm removes all containers and files`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            await fixture.stop()
            await fixture.worker.removeAll()
            #expect(await fixture.engine.containers.isEmpty)
            #expect(try FileManager.default.contentsOfDirectory(atPath: fixture.folder + "/state").isEmpty)
        }
    }

    @Test
    func `a session starts with all statuses, then sends changes`() async throws {
        try await WorkerFixture.with { fixture in
            let task = TaskRecord.sample()
            await fixture.assign(task, complete: true)
            _ = try await fixture.wait(for: task.id, .running)
            for _ in 0..<2 {
                var signals = await fixture.worker.subscribeToStatuses().makeAsyncIterator()
                await signals.next()
                #expect(await fixture.worker.nextStatuses(limit: 10).map(\.status.state) == [.running])
                #expect(await fixture.worker.nextStatuses(limit: 10).isEmpty)
            }
            var signals = await fixture.worker.subscribeToStatuses().makeAsyncIterator()
            await signals.next()
            _ = await fixture.worker.nextStatuses(limit: 10)
            await fixture.engine.end(task.id, code: 1)
            // The worker may report the running task once more before it notices the end.
            var states: [TaskState] = []
            while states.allSatisfy({ $0 == .running }), await signals.next() != nil {
                states = await fixture.worker.nextStatuses(limit: 10).map(\.status.state)
            }
            #expect(states == [.failed])
        }
    }
}
