import Foundation

struct TimeoutExceeded: Error, CustomStringConvertible {
    let limit: Duration
    var description: String { "not done after \(limit)" }
}

/// Runs a body that may block forever, and stops waiting after a timeout.
///
/// libvirt's calls cannot be cancelled, so a late body continues in the background while the test fails.
/// - Parameter body: runs on a thread of its own, where expectations do not belong to the test. Return the values to check.
/// - Throws: the body's error; `TimeoutExceeded`.
func within<Value: Sendable>(_ limit: Duration, _ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    let (stream, continuation) = AsyncThrowingStream.makeStream(of: Value.self)
    Thread.detachNewThread {
        do { continuation.yield(try body()) } catch { continuation.finish(throwing: error) }
    }
    let clock = Task {
        try await Task.sleep(for: limit)
        continuation.finish(throwing: TimeoutExceeded(limit: limit))
    }
    defer { clock.cancel() }
    for try await value in stream { return value }
    throw CancellationError()
}
