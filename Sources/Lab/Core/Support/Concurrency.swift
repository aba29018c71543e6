import MachineHost
import Synchronization

/// A list that concurrent tasks append to.
final class Collected: Sendable {
    private let list = Mutex<[String]>([])

    func add(_ name: String) { list.withLock { $0.append(name) } }
    var names: [String] { list.withLock { $0 } }
}

/// Runs `body` and cancels it after `limit`.
///
/// - Throws: ``CommandTimedOut`` if the limit expires.
package func withTimeout<Value: Sendable>(
    _ limit: Duration, _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value {
    try await withThrowingTaskGroup(of: Value?.self) { group in
        group.addTask { try await body() }
        group.addTask {
            try await Time.sleep(for: limit)
            return nil
        }
        defer { group.cancelAll() }
        guard let first = try await group.next(), let value = first else { throw CommandTimedOut(after: limit) }
        return value
    }
}
