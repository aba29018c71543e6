import SwarmModel
import TestRequirements
import Testing

@testable import DockerAPI
@testable import SwarmAgent
@testable import SwarmAgentTests

@Suite(.needsRoot, .timeLimit(.minutes(5)))
struct WorkerCleanupTests {
    @Test
    func `nothing is left of removed tasks`() async throws {
        try await WorkerFixture.with { fixture in
            let secret = TaskData(
                .secret, id: "s", now: Timestamp(nanoseconds: 0), name: "s", labels: [:], data: "eA==")
            let tasks = "abcdefghij".map { id in
                TaskRecord.sample(id) {
                    $0.secrets = [
                        SecretReference(file: FileTarget(name: "s", uid: "0", gid: "0"), secretID: "s", secretName: "s")
                    ]
                }
            }
            await fixture.assign(tasks[0], data: [secret], complete: true)
            for task in tasks { await fixture.assign(task) }
            for task in tasks { _ = try await fixture.wait(for: task.id, .running) }
            for task in tasks { await fixture.remove(task.id) }
            let worker = fixture.worker
            _ = try await fixture.wait("the tasks to go") { await worker.entries.isEmpty ? true : nil }
            #expect(await fixture.engine.containers.isEmpty)
            #expect(await worker.store.load().isEmpty)
            #expect(await worker.files.taskIDs().isEmpty)
            #expect(await worker.nextStatuses(limit: 100).isEmpty)
        }
    }
}
