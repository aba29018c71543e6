import Foundation
import Synchronization

/// Ends commands that print more than this process should keep in memory.
package final class OutputLimit: Sendable {
    package struct Exceeded: Error, CustomStringConvertible {
        let bytes: Int
        package var description: String { "the command printed more than \(bytes) bytes" }
    }

    /// The most bytes that one step, or one machine in `lab exec`, may print.
    static let standard = 32 << 20

    private let bytes: Int
    private let count = Atomic(0)

    /// - Parameter bytes: for all commands together.
    package init(bytes: Int) { self.bytes = bytes }

    /// Runs a command, and passes its output on.
    ///
    /// - Throws: ``Exceeded``, after the command has ended.
    package func run(
        _ output: @escaping OutputHandler, _ command: @escaping @Sendable (@escaping OutputHandler) async throws -> CommandResult
    ) async throws -> CommandResult {
        let (excess, signal) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        return try await withThrowingTaskGroup(of: CommandResult?.self) { [self] group in
            group.addTask {
                try await command { stream, data in
                    if self.isKept(adding: data.count) { output(stream, data) } else { signal.yield() }
                }
            }
            group.addTask {
                for await _ in excess { throw Exceeded(bytes: self.bytes) }
                return nil
            }
            defer { group.cancelAll() }
            // After a cancellation, the command decides how it ends.
            for try await case let result? in group where isKept(adding: 0) { return result }
            throw Exceeded(bytes: bytes)
        }
    }

    private func isKept(adding size: Int) -> Bool { count.add(size, ordering: .relaxed).newValue <= bytes }
}
