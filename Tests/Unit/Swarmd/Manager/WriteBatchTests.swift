import DockerAPI
import Orchestration
import SwarmModel
import SwarmStore
import Testing

@testable import SwarmManager

@Suite struct WriteBatchTests {
    private func tasks(_ count: Int, bytes: Int) -> [Change] {
        let spec = ControlFixture.spec("web") { $0.taskTemplate.container?.environment = [String(repeating: "x", count: bytes)] }
        let service = Service(id: "web", now: ControlFixture.time, spec: spec)
        return (0..<count).map {
            .create(TaskRecord(id: "t\($0)", now: ControlFixture.time, service: service, slot: $0, desiredState: .running))
        }
    }

    @Test(arguments: [(450, 10), (20, 400_000), (3, 2_000_000)]) func `batches are limited by number and size`(
        _ count: Int, _ bytes: Int
    ) throws {
        let changes = tasks(count, bytes: bytes)
        var rest = changes[...]
        var batches: [WriteBatch] = []
        while !rest.isEmpty { batches.append(try WriteBatch(taking: &rest, services: [:])) }
        #expect(batches.flatMap(\.changes) == changes)
        #expect(batches.flatMap(\.transaction.operations).count == count)
        for batch in batches {
            #expect(batch.changes.count <= 200)
            #expect(batch.transaction.byteCount <= 3 << 19 || batch.changes.count == 1)
        }
        #expect(batches.count == (bytes == 10 ? 3 : bytes == 400_000 ? 7 : 3))
    }
}
