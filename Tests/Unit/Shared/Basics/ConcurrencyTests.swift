import Basics
import Synchronization
import Testing

struct ConcurrencyTests {
    private struct Odd: Error, Equatable {
        let number: Int
    }

    @Test func `results have the order of the elements, and no more calls run than the limit`() async throws {
        let counts = Mutex((running: 0, most: 0))
        let results = try await mapConcurrently(Array(1...9), limit: 3) { number in
            counts.withLock {
                $0.running += 1
                $0.most = max($0.most, $0.running)
            }
            try await Task.sleep(for: .milliseconds(30 - 3 * number))
            counts.withLock { $0.running -= 1 }
            return number.isMultiple(of: 2) ? nil : number
        }
        #expect(results == [1, nil, 3, nil, 5, nil, 7, nil, 9])
        #expect(counts.withLock { $0.most } <= 3)
    }

    @Test(arguments: [(FailurePolicy.finishOthers, [2, 3, 4]), (.cancelOthers, [2, 3])])
    func `the policy decides whether calls begin after a failure`(policy: FailurePolicy, expected: [Int]) async {
        let called = Mutex<[Int]>([])
        await #expect(throws: Odd(number: 3)) {
            try await mapConcurrently([2, 3, 4], limit: 1, afterFailure: policy) { number in
                called.withLock { $0.append(number) }
                if number == 3 { throw Odd(number: number) }
            }
        }
        #expect(called.withLock { $0 } == expected)
    }

    @Test func `a failure cancels the calls that run, and is not hidden by their errors`() async {
        await #expect(throws: Odd(number: 1)) {
            try await forEachConcurrently([2, 1], limit: 2) { number in
                if number == 1 { throw Odd(number: number) }
                try await Task.sleep(for: .seconds(3600))
            }
        }
    }
}
