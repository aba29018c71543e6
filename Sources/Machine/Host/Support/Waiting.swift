/// Calls a closure until it returns a result.
///
/// - Parameter attempt: returns nil or throws to be called again. `CancellationError` and `FinalError` end the wait.
/// - Returns: the result; after the timeout, nil and the last error.
package func poll<Result: Sendable>(
    timeout: Duration, every interval: Duration, _ attempt: () async throws -> Result?
) async throws -> (result: Result?, lastError: (any Error)?) {
    let clock = SuspendingClock()
    let deadline = clock.now + timeout
    var last: (any Error)?
    while true {
        do {
            if let result = try await attempt() { return (result, nil) }
        } catch let error as CancellationError {
            throw error
        } catch let error as FinalError {
            throw error.underlying
        } catch {
            last = error
        }
        try Task.checkCancellation()
        guard clock.now + interval < deadline else { return (nil, last) }
        try await Task.sleep(for: interval)
    }
}

/// Wraps an error in an attempt of `poll` that cannot be resolved by waiting.
package struct FinalError: Error {
    let underlying: any Error

    package init(underlying: any Error) { self.underlying = underlying }
}
