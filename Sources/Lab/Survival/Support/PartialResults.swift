import MachineHost
import Synchronization

/// Works on the elements at once, and returns the results that were complete before a cancellation, in order.
///
/// - Parameter work: returns nil for no result, and throws only `CancellationError`.
func resultsBeforeCancellation<Element: Sendable, Result: Sendable>(
    of elements: [Element], limit: Int = .max, _ work: @escaping @Sendable (Element) async throws -> Result?
) async -> [Result] {
    let results = Mutex<[Int: Result]>([:])
    try? await forEachConcurrently(Array(elements.indices), limit: min(limit, elements.count)) { index in
        guard !Task.isCancelled, let result = try await work(elements[index]) else { return }
        results.withLock { $0[index] = result }
    }
    return results.withLock { $0.sorted { $0.key < $1.key }.map(\.value) }
}
