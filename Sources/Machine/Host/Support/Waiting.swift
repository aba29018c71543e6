/// Calls a closure until it returns a result.
///
/// - Parameter attempt: returns nil or throws to be called again. `CancellationError` and `FinalError` end the wait.
/// - Returns: the result; after the timeout, nil and the last error.
package func poll<Result: Sendable>(
    timeout: Duration, every interval: Duration, _ attempt: () async throws -> Result?
) async throws -> (result: Result?, lastError: (any Error)?) {
    var polling = Polling(within: timeout, every: interval)
    var last: (any Error)?
    repeat {
        do {
            if let result = try await attempt() { return (result, nil) }
        } catch let error as CancellationError {
            throw error
        } catch let error as FinalError {
            throw error.underlying
        } catch {
            last = error
        }
    } while try await polling.next()
    return (nil, last)
}

/// Wraps an error in an attempt of `poll` that cannot be resolved by waiting.
package struct FinalError: Error {
    let underlying: any Error

    package init(underlying: any Error) { self.underlying = underlying }
}
