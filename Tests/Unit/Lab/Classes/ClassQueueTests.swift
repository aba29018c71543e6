import Synchronization
import Testing

@testable import LabClasses

struct ClassQueueTests {
    private final class Log: Sendable {
        private let numbers = Mutex<[Int]>([])
        func add(_ number: Int) { numbers.withLock { $0.append(number) } }
        var all: [Int] { numbers.withLock { $0 } }
    }

    private func eventually(_ condition: () async -> Bool) async throws {
        for _ in 0..<500 where await !condition() { try await Task.sleep(for: .milliseconds(10)) }
        #expect(await condition())
    }

    @Test func `labs are prepared one after the other, in order of their numbers`() async throws {
        let queue = ClassQueue(limit: 1) { 10_000 }
        let log = Log()
        let first = try await queue.turn(of: 9, memory: 100)
        for number in [3, 1, 2] {
            Task {
                let turn = try await queue.turn(of: number, memory: 100)
                log.add(number)
                turn.end()
            }
        }
        try await eventually { await queue.place(of: 3)?.ahead == 2 }
        #expect(log.all.isEmpty)
        first.end()
        try await eventually { log.all == [1, 2, 3] }
    }

    @Test func `a student with a lab does not wait for new ones`() async throws {
        let queue = ClassQueue(limit: 1) { 10_000 }
        let first = try await queue.turn(of: 1, memory: 100)
        Task { try await queue.turn(of: 2, memory: 100) }
        try await eventually { await queue.place(of: 2) != nil }
        Task { try await queue.turn(of: 7, memory: 0) }
        try await eventually { await queue.place(of: 7)?.ahead == 0 }
        #expect(await queue.place(of: 2)?.ahead == 1)
        first.end()
        try await eventually { await queue.place(of: 7) == nil }
    }

    @Test func `no lab begins without memory, and the reason is known`() async throws {
        let free = Mutex(1000)
        let queue = ClassQueue(limit: 4) { free.withLock { $0 } }
        _ = try await queue.turn(of: 1, memory: 400)
        // The first lab does not use its memory yet.
        let second = Task { try await queue.turn(of: 2, memory: 400) }
        try await eventually { await queue.place(of: 2)?.obstacle?.contains("no memory") ?? false }
        free.withLock { $0 = 2000 }
        _ = try await second.value
    }

    @Test func `a student who may still need a lab comes before higher numbers`() async throws {
        let queue = ClassQueue(limit: 4) { 10_000 }
        await queue.expect(1)
        let second = Task { try await queue.turn(of: 2, memory: 100) }
        try await eventually { await queue.place(of: 2) != nil }
        try await Task.sleep(for: .milliseconds(300))
        #expect(await queue.place(of: 2) != nil)
        await queue.dismiss(1)
        _ = try await second.value
    }
}
