import SeededRandom
import Testing

/// The checker that decides about the results of `RobustnessTests`.
struct HistoryTests {
    private typealias Step = (Operation.Action, ClosedRange<Int>)

    private func contradiction(
        _ steps: [Step], unknown: [Step] = [], refused: [Step] = [], initial: Register = Register()
    ) -> Operation.Action? {
        func operations(_ steps: [Step], _ outcome: Operation.Outcome) -> [Operation] {
            steps.map { action, time in
                Operation(action: action, outcome: outcome, time: .seconds(time.lowerBound) ... .seconds(time.upperBound))
            }
        }
        let all = operations(steps, .done) + operations(unknown, .unknown("")) + operations(refused, .refused(""))
        return History(initial: initial, operations: all).contradiction()?.action
    }

    @Test func `operations take effect in the order of time`() {
        let life: [Step] = [
            (.read(nil, version: 0), 0...1), (.create(1), 2...3), (.read(1, version: 5), 4...5), (.update(2, from: 5), 6...7),
            (.read(2, version: 6), 8...9), (.remove, 10...11), (.read(nil, version: 0), 12...13), (.create(3), 14...15),
        ]
        #expect(contradiction(life) == nil)
        #expect(contradiction(life + [(.read(1, version: 5), 8...9)]) == .read(1, version: 5))
        #expect(contradiction(life + [(.read(3, version: 9), 12...13)]) == .read(3, version: 9))
        #expect(contradiction(life + [(.read(nil, version: 0), 16...17)]) == .read(nil, version: 0))
    }

    @Test func `concurrent operations take effect in any order`() {
        let writes: [Step] = [(.create(1), 0...1), (.update(2, from: nil), 2...9), (.update(3, from: nil), 2...9)]
        #expect(contradiction(writes + [(.read(2, version: 2), 3...4), (.read(3, version: 3), 5...6)]) == nil)
        #expect(contradiction(writes + [(.read(3, version: 2), 3...4), (.read(2, version: 3), 5...6)]) == nil)
        let back: [Step] = [(.read(2, version: 2), 3...4), (.read(3, version: 3), 5...6), (.read(2, version: 4), 7...8)]
        #expect(contradiction(writes + back) == .read(2, version: 4))
    }

    @Test func `only one update of a version succeeds`() {
        let start: [Step] = [(.create(1), 0...1), (.read(1, version: 5), 2...3)]
        #expect(contradiction(start + [(.update(2, from: 5), 4...9)]) == nil)
        #expect(contradiction(start + [(.update(2, from: 5), 4...9), (.update(3, from: 5), 4...9)]) != nil)
    }

    @Test func `a version that the swarm raised leaves earlier ones of a node valid`() {
        let reads: [Step] = [(.read(0, version: 5), 0...1), (.read(0, version: 7), 2...3), (.update(1, from: 5), 4...5)]
        let node = Register(value: 0, keepsBase: true)
        #expect(contradiction(reads, initial: node) == nil)
        #expect(contradiction(reads, initial: Register(value: 0)) == .update(1, from: 5))
        // The update has raised the version that the second read saw.
        #expect(contradiction(reads + [(.update(2, from: 7), 6...7)], initial: node) == .update(2, from: 7))
        #expect(contradiction(reads + [(.read(1, version: 7), 6...7)], initial: node) == .read(1, version: 7))
    }

    @Test func `versions never decrease`() {
        let reads: [Step] = [(.create(1), 0...1), (.read(1, version: 5), 2...3), (.read(1, version: 7), 4...5)]
        #expect(contradiction(reads) == nil)
        #expect(contradiction(reads + [(.read(1, version: 6), 6...7)]) == .read(1, version: 6))
    }

    @Test func `an update without a response may happen later`() {
        let reads: [Step] = [(.create(1), 0...1), (.read(1, version: 5), 4...5), (.read(2, version: 6), 8...9)]
        #expect(contradiction(reads, unknown: [(.update(2, from: 5), 2...3)]) == nil)
        #expect(contradiction(reads, unknown: [(.update(2, from: 5), 10...11)]) == .read(2, version: 6))
        // It happens only once.
        let again: [Step] = [(.update(3, from: 6), 10...11), (.read(2, version: 9), 12...13)]
        #expect(contradiction(reads + again, unknown: [(.update(2, from: 5), 2...3)]) == .read(2, version: 9))
    }

    @Test func `a refused update has no effect`() {
        let reads: [Step] = [(.create(1), 0...1), (.read(2, version: 6), 8...9)]
        #expect(contradiction(reads, refused: [(.update(2, from: 5), 2...3)]) == .read(2, version: 6))
    }

    /// Records clients of a correct object, then changes one result.
    @Test(arguments: UInt64(1)...20)
    func `long histories are decided correctly`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var register = Register()
        var history = History()
        for instant in 1...300 {
            let read = Operation.Action.read(register.value, version: register.version)
            let changes: [Operation.Action] = [
                .create(instant), .update(instant, from: register.version), .update(instant, from: nil), .remove, read, read,
            ]
            guard let action = changes.randomElement(using: &random), let next = register.applying(action) else { continue }
            let isUnknown = action != read && Int.random(in: 0..<20, using: &random) == 0
            // The operation happens at this instant, while up to five others are under way.
            let start = instant - Int.random(in: 0...5, using: &random)
            let end = isUnknown ? start : instant + Int.random(in: 0...5, using: &random)
            history.operations.append(
                Operation(action: action, outcome: isUnknown ? .unknown("") : .done, time: .seconds(start) ... .seconds(end)))
            register = next
        }
        #expect(history.contradiction() == nil, "seed \(seed)")
        history.operations.append(Operation(action: .read(-1, version: 1), time: .seconds(150) ... .seconds(151)))
        #expect(history.contradiction()?.action == .read(-1, version: 1), "seed \(seed)")
    }
}
