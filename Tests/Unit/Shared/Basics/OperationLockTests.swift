import Basics
import Testing

struct OperationLockTests {
    private actor Journal {
        var entries: [String] = []

        func add(_ entry: String) { entries.append(entry) }
    }

    @Test func `an operation begins when the one before it has ended, also with an error`() async throws {
        let journal = Journal()
        let lock = OperationLock()
        let (begun, begin) = AsyncStream<Void>.makeStream()
        let first = Task {
            try await lock.withoutInterruption {
                begin.finish()
                try await Task.sleep(for: .milliseconds(50))
                await journal.add("first")
                throw CancellationError()
            }
        }
        for await _ in begun {}
        first.cancel()
        await lock.with { await journal.add("second") }
        #expect(await journal.entries == ["first", "second"])
        await #expect(throws: CancellationError.self) { try await first.value }
    }
}
