import Foundation
import LabFile
import MachineHost
import Synchronization

/// The numbered values that a store has acknowledged. A write that has failed or timed out may be stored or not, and is not recorded.
package final class WriteLog: Sendable {
    private struct State {
        /// Begins with the clock, so that the values of an earlier run cannot stand in for lost ones. It fits into 32 bits.
        var next = 1_000_000_000 + Int(Date().timeIntervalSince1970) % 1_000_000 * 1000
        var acknowledged: [Int] = []
        var lastFailure: String?
    }

    private let state = Mutex(State())

    /// In bytes. No read may print more.
    package static let maxOutput = 32 << 20

    package init() {}

    package var acknowledged: [Int] { state.withLock { $0.acknowledged } }
    /// The message of the last write that has failed.
    package var lastFailure: String? { state.withLock { $0.lastFailure } }

    /// Returns a number that no other write has.
    private func nextNumber() -> Int {
        state.withLock { state in
            state.next += 1
            return state.next - 1
        }
    }

    package func acknowledge(_ number: Int) { state.withLock { $0.acknowledged.append(number) } }
    package func fail(_ message: String) { state.withLock { $0.lastFailure = message.truncated(to: 200) } }
    package func reset() { state.withLock { ($0.acknowledged, $0.lastFailure) = ([], nil) } }

    /// Runs one command after the other, until the task is cancelled.
    ///
    /// - Parameter write: stores a number.
    package func keepWriting(_ write: (Int) async throws -> CommandResult) async {
        while !Task.isCancelled {
            let number = nextNumber()
            var pause = Duration.milliseconds(500)
            do {
                let result = try await write(number)
                if result.succeeded {
                    acknowledge(number)
                    pause = .milliseconds(50)
                } else {
                    fail(result.complaint)
                }
            } catch { fail("\(error)") }
            try? await Time.sleep(for: pause)
        }
    }

    /// Looks for the writes that were acknowledged before the read began.
    ///
    /// - Parameter read: returns a text with all stored numbers, in any order and between any separators.
    package func count(reading read: () async throws -> String) async rethrows -> WriteCount {
        let expected = acknowledged
        let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
        let words = try await read().utf8.split { !digits.contains($0) }
        let stored = Set(words.compactMap { Int(String(decoding: $0, as: UTF8.self)) })
        return WriteCount(acknowledged: expected.count, lost: expected.count { !stored.contains($0) })
    }
}

/// The result of reading writes back.
package struct WriteCount: Sendable, Equatable {
    package var acknowledged: Int
    package var lost: Int

    package init(acknowledged: Int, lost: Int) { (self.acknowledged, self.lost) = (acknowledged, lost) }
}

extension CommandResult {
    /// The last line of a failed command, or else its exit status.
    package var complaint: String {
        (errorText.nonEmptyLines.last ?? text.nonEmptyLines.last)?.truncated(to: 200) ?? "exit status \(status)"
    }
}
