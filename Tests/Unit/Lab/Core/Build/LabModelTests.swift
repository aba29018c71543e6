import SeededRandom
import Testing

/// `SWARMLAB_SEEDS` makes the search longer, and `SWARMLAB_SEED` repeats one seed.
@Suite struct LabModelTests {
    @Test(arguments: [false, true])
    func `the machines always hold the steps that the record claims`(isLight: Bool) async throws {
        let seeds = Seeds(10, of: "labs").count
        var coverage: [String: Int] = [:]
        for seed in Seeds.first..<Seeds.first + UInt64(seeds) {
            let model = try LabModel(seed: seed, isLight: isLight)
            for _ in 1...50 { try await model.takeRandomAction() }
            coverage.merge(model.coverage, uniquingKeysWith: +)
        }
        print("labs (light: \(isLight)): \(coverage.sorted { $0.key < $1.key })")
        guard seeds > 1 else { return }
        let expected = ["exact set-up", "exact scenario", "rewind", "reset", "reset between tests", "run from a checkpoint"]
        #expect(Set(coverage.keys) == Set(expected + (isLight ? [] : ["cache hit"])), "\(coverage)")
    }
}
