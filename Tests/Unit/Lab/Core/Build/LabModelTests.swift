import SeededRandom
import Testing

/// `SWARMLAB_SEEDS` makes the search longer, and `SWARMLAB_SEED` repeats one seed.
@Suite struct LabModelTests {
    @Test(arguments: [false, true])
    func `the machines always hold the steps that the record claims`(isLight: Bool) async throws {
        let seeds = UInt64(Seeds(10, of: "labs").count)
        var unchecked: Set = [
            "exact set-up", "exact scenario", "rewind", "reset", "reset between tests", "run from a checkpoint",
        ]
        if !isLight { unchecked.insert("cache hit") }
        // The search goes on until each check has applied.
        for offset in 0..<seeds + 200 where offset < seeds || seeds > 1 && !unchecked.isEmpty {
            let model = try LabModel(seed: Seeds.first + offset, isLight: isLight)
            for _ in 1...50 { try await model.takeRandomAction() }
            unchecked.subtract(model.appliedChecks)
        }
        #expect(unchecked.isEmpty || seeds == 1)
    }
}
