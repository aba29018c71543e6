import SwarmSupport

/// Store holds the swarm's state: values under string keys such as `nodes/<id>`, with revisions, transactions and watches.
///
/// Each change gets the next revision, starting at 1 for an empty store; revisions are never reused. Reads and commits are
/// linearizable across all managers.
///
/// Requests throw `StoreError`, `StoreConflict` if a condition of a transaction does not hold, or `CancellationError`.
public protocol Store: Sendable {
    /// Returns all entries whose keys begin with `prefix`, sorted by key, as of a single revision.
    func read(prefix: String, within limit: Duration) async throws -> StoreSnapshot

    /// Returns the entry under `key`, or nil.
    func read(key: String, within limit: Duration) async throws -> StoreEntry?

    /// Returns the revision of the newest change made by any manager.
    func revision(within limit: Duration) async throws -> UInt64

    /// Applies all operations of `transaction` atomically, or none.
    ///
    /// - Returns: The revision of the change, or the current revision if nothing changed.
    /// - Throws: `StoreConflict` if a condition does not hold. After `StoreError.timedOut` or `.unavailable`, the transaction may
    ///   or may not have been applied.
    @discardableResult
    func commit(_ transaction: Transaction, within limit: Duration) async throws -> UInt64

    /// Streams all changes after `revision` to entries whose keys begin with `prefix`, in order, each exactly once. The stream
    /// ends when its task is cancelled, the store is closed, or with `StoreError.compacted` if the store has discarded changes
    /// after `revision`.
    func watch(prefix: String, after revision: UInt64) -> AsyncThrowingStream<WatchBatch, any Error>
}

public let defaultStoreTimeout = Timeouts.ofThisHost.request

extension Store {
    public func read(prefix: String) async throws -> StoreSnapshot {
        try await read(prefix: prefix, within: defaultStoreTimeout)
    }

    public func read(key: String) async throws -> StoreEntry? {
        try await read(key: key, within: defaultStoreTimeout)
    }

    public func revision() async throws -> UInt64 {
        try await revision(within: defaultStoreTimeout)
    }

    @discardableResult
    public func commit(_ transaction: Transaction) async throws -> UInt64 {
        try await commit(transaction, within: defaultStoreTimeout)
    }
}

extension Store {
    /// Returns a snapshot of everything below `prefix`, followed by every later change.
    ///
    /// If the store has no leader or does not answer, the stream retries every `retryDelay` and starts over with a new snapshot.
    /// It ends only when its task is cancelled, the store is closed, or another error occurs.
    public func observe(
        prefix: String, retryDelay: Duration = .milliseconds(250)
    ) -> AsyncThrowingStream<Observation, any Error> {
        let (stream, continuation) = AsyncThrowingStream<Observation, any Error>.makeStream()
        let task = Task(executorPreference: Task.executor) {
            do {
                while true {
                    do {
                        let snapshot = try await read(prefix: prefix)
                        continuation.yield(.snapshot(snapshot))
                        for try await batch in watch(prefix: prefix, after: snapshot.revision) {
                            continuation.yield(.batch(batch))
                        }
                        // A watch finishes without an error only if it is cancelled.
                        throw CancellationError()
                    } catch StoreError.compacted {
                        continue
                    } catch StoreError.noLeader, StoreError.timedOut, StoreError.unavailable {
                        try await Task.sleep(for: retryDelay)
                    }
                }
            } catch {
                continuation.finish(throwing: error is CancellationError ? nil : error)
            }
        }
        continuation.onTermination = { _ in task.cancel() }
        return stream
    }
}
