import MachineHost
import Synchronization

extension Array where Element: Sendable {
    /// Runs an operation for each element, several at a time.
    ///
    /// - Parameter endsAtFailure: starts no further operation after a failure.
    /// - Returns: the elements whose operation failed, with the error.
    func concurrently(
        atMost limit: Int, endsAtFailure: Bool = false, _ body: @escaping @Sendable (Element) async throws -> Void
    ) async -> [(element: Element, error: any Error)] {
        let failures = Mutex<[(element: Element, error: any Error)]>([])
        // The body throws nothing, so a failure cancels no operation that has begun.
        try? await forEachConcurrently(self, limit: limit) { element in
            guard !endsAtFailure || failures.withLock({ $0.isEmpty }) else { return }
            do { try await body(element) } catch { failures.withLock { $0.append((element, error)) } }
        }
        return failures.withLock { $0 }
    }
}
