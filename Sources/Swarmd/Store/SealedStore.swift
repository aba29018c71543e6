import FoundationEssentials
import SwarmSupport

/// Encrypts values so that the store's disk, snapshots and traffic never contain them in clear.
public protocol ValueSealing: Sendable {
    /// Encrypts `value` and binds it to `key`: `open` must refuse it under any other key, so that values cannot be swapped.
    ///
    /// - Parameter revision: a number to store with the value.
    func seal(_ value: Data, key: String, revision: UInt64?) throws -> Data
    func open(_ sealed: Data, key: String) throws -> Data
    /// Returns the revision with which a value was sealed.
    func revision(in sealed: Data) -> UInt64?
}

/// Encrypts values before they reach the underlying store, and decrypts them on the way back. Keys stay readable.
///
/// A value that cannot be decrypted is returned as damaged, so that it does not hide the others.
///
/// A value that is only encrypted again keeps its `modRevision`, because clients see that as the object's version. It is stored with the
/// value, and this type translates between it and the revision of the underlying store.
public struct SealedStore: Store {
    private let base: any Store
    private let sealing: any ValueSealing

    public init(_ base: any Store, sealing: any ValueSealing) {
        self.base = base
        self.sealing = sealing
    }

    public func read(prefix: String, within limit: Duration) async throws -> StoreSnapshot {
        var snapshot = try await base.read(prefix: prefix, within: limit)
        snapshot.entries = snapshot.entries.map(open)
        return snapshot
    }

    public func read(key: String, within limit: Duration) async throws -> StoreEntry? {
        try await base.read(key: key, within: limit).map(open)
    }

    public func revision(within limit: Duration) async throws -> UInt64 { try await base.revision(within: limit) }

    @discardableResult
    public func commit(_ transaction: Transaction, within limit: Duration) async throws -> UInt64 {
        var sealed = transaction
        sealed.operations = try transaction.operations.map { operation in
            guard case .put(let key, let value) = operation else { return operation }
            return .put(key: key, value: try sealing.seal(value, key: key, revision: transaction.retainedRevisions[key]))
        }
        // A retry follows only a new encryption of a key, which happens once for each new data key.
        while true {
            do {
                return try await base.commit(sealed, within: limit)
            } catch let conflict as StoreConflict {
                // A fence is never encrypted again, and its conflict must arrive even if the store no longer answers.
                guard let index = sealed.conditions.firstIndex(of: conflict.condition), case .modRevision = conflict.condition,
                    !conflict.isFencedOff
                else {
                    throw conflict
                }
                sealed.conditions[index] = try await translate(transaction.conditions[index], within: limit)
                // Everything is encrypted again at once, so the later conditions would most likely fail, too.
                for later in sealed.conditions.indices.dropFirst(index + 1) {
                    sealed.conditions[later] =
                        (try? await translate(transaction.conditions[later], within: limit)) ?? sealed.conditions[later]
                }
                guard sealed.conditions[index] != conflict.condition else { throw conflict }
            }
        }
    }

    /// Returns a condition as the underlying store must check it.
    ///
    /// - Throws: `StoreConflict` if the key's value has really changed.
    private func translate(_ condition: Transaction.Condition, within limit: Duration) async throws -> Transaction.Condition {
        guard case .modRevision(let key, let wanted) = condition else { return condition }
        let stored = try await base.read(key: key, within: limit)
        let revision = stored.map { open($0).modRevision }
        guard let stored, revision == wanted else { throw StoreConflict(condition: condition, modRevision: revision) }
        return .modRevision(key: key, is: stored.modRevision)
    }

    public func watch(prefix: String, after revision: UInt64) -> AsyncThrowingStream<WatchBatch, any Error> {
        let (stream, continuation) = AsyncThrowingStream<WatchBatch, any Error>.makeStream()
        let task = Task(executorPreference: Task.executor) {
            do {
                for try await batch in base.watch(prefix: prefix, after: revision) {
                    continuation.yield(open(batch))
                }
                continuation.finish()
            } catch {
                continuation.finish(throwing: error)
            }
        }
        continuation.onTermination = { _ in task.cancel() }
        return stream
    }

    private func open(_ entry: StoreEntry) -> StoreEntry {
        var opened = entry
        do {
            opened.value = try sealing.open(entry.value, key: entry.key)
            opened.modRevision = sealing.revision(in: entry.value) ?? entry.modRevision
        } catch {
            (opened.value, opened.damage) = (Data(), "\(error)")
        }
        return opened
    }

    private func open(_ batch: WatchBatch) -> WatchBatch {
        var opened = batch
        opened.changes = batch.changes.map { change in
            guard case .put(let entry) = change else { return change }
            return .put(open(entry))
        }
        return opened
    }
}
