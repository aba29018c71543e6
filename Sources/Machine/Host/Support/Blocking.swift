import Foundation

/// Runs a blocking call, such as any of libvirt's, outside Swift's thread pool.
///
/// Each call has a thread of its own. Dispatch's global queue is that pool: it has one thread for each core, and takes up to a second to
/// notice that all are blocked.
package func blocking<Result: Sendable>(_ body: @escaping @Sendable () throws -> Result) async throws -> Result {
    try await withCheckedThrowingContinuation { continuation in
        Thread.detachNewThread { continuation.resume(with: Swift.Result { try body() }) }
    }
}
