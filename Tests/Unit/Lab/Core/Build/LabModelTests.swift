import Foundation
import Testing

/// `SWARMLAB_MODEL_SEEDS` makes the search longer.
@Suite struct LabModelTests {
    @Test(arguments: [false, true])
    func `the machines always hold the steps that the record claims`(isLight: Bool) async throws {
        let seeds = ProcessInfo.processInfo.environment["SWARMLAB_MODEL_SEEDS"].flatMap { UInt64($0) } ?? 12
        var coverage: [String: Int] = [:]
        for seed in 1...seeds {
            let model = try LabModel(seed: seed, isLight: isLight)
            for _ in 1...50 { try await model.takeRandomAction() }
            coverage.merge(model.coverage, uniquingKeysWith: +)
        }
        let expected = ["exact set-up", "exact scenario", "rewind", "reset", "reset between tests", "run from a checkpoint"]
        #expect(Set(coverage.keys) == Set(expected + (isLight ? [] : ["cache hit"])), "\(coverage)")
    }
}
