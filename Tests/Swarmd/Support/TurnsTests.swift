import SwarmSupport
import Testing

struct TurnsTests {
    private actor Journal {
        var entries: [String] = []

        func add(_ entry: String) { entries.append(entry) }
    }

    @Test func `an operation begins when the one before it has ended, also with an error`() async throws {
        let journal = Journal()
        var turns = Turns()
        let first = turns.add {
            try await Task.sleep(for: .milliseconds(50))
            await journal.add("first")
            throw CancellationError()
        }
        let second = turns.add { await journal.add("second") }
        try await second.value
        #expect(await journal.entries == ["first", "second"])
        await #expect(throws: CancellationError.self) { try await first.value }
    }
}
