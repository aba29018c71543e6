import DockerAPI
import FoundationEssentials
import Logging
import SwarmModel
import SwarmStore
import SwarmSupport
import Synchronization

/// Keeps a `ClusterState` in step with the store, and publishes every change to subscribers.
public final class ClusterView: Sendable {
    private struct Inner {
        var state = ClusterState()
        var tasks: [String: Versioned<TaskRecord>] = [:]
        var isComplete = false
    }

    private let store: any Store
    private let logger: Logger
    private let inner = Mutex(Inner())
    /// The read of the whole store under way, for all requests that wait for it.
    private let reading = Mutex<Task<Copy, any Error>?>(nil)
    private let watchers = Broadcast<ClusterState>(buffering: .bufferingNewest(1))
    private let listeners = Broadcast<SwarmChange>(buffering: .bufferingOldest(1024))
    private let reloads = Broadcast<Void>(buffering: .bufferingNewest(1))

    public init(_ store: any Store, logger: Logger) {
        self.store = store
        self.logger = logger
    }

    /// The copy's present state; nil until it is complete.
    public var current: ClusterState? { inner.withLock { $0.isComplete ? $0.state : nil } }

    /// The swarm's state, and its tasks by ID.
    typealias Copy = (state: ClusterState, tasks: [String: Versioned<TaskRecord>])

    /// Returns the swarm's state and tasks, at least as new as the store is now.
    ///
    /// The store is asked only for its revision; the local copy usually reaches it a moment later. If it does not, the whole
    /// store is read.
    ///
    /// - Throws: store errors, as the API's errors.
    func latest() async throws -> Copy {
        do {
            let revision = try await store.revision()
            if let copy = await copy(at: revision) { return copy }
            // A read that began before this request may be too old.
            while true {
                let copy = try await readStore()
                if copy.state.revision >= revision { return copy }
            }
        } catch let error as StoreError {
            throw APIError(error)
        }
    }

    /// Reads the whole store. Requests at the same time share one read, because a copy that lags is a sign of load.
    private func readStore() async throws -> Copy {
        let task = reading.withLock { reading in
            let task =
                reading
                ?? Task(executorPreference: Task.executor) {
                    defer { self.reading.withLock { $0 = nil } }
                    let snapshot = try await self.store.read(prefix: "")
                    let tasks = Self.tasks(in: snapshot.entries.map(StoreChange.put))
                    return (self.state(of: snapshot), tasks.compactMapValues(\.self))
                }
            reading = task
            return task
        }
        return try await task.value
    }

    /// Returns the copy once it has reached a revision; nil if there is none yet, or if it falls behind.
    private func copy(at revision: UInt64) async -> Copy? {
        func copy() -> Copy? { inner.withLock { $0.isComplete ? ($0.state, $0.tasks) : nil } }
        guard let state = current else { return nil }
        if state.revision >= revision { return copy() }
        let hasCaughtUp = await withTaskGroup(of: Bool.self) { tasks in
            tasks.addTask {
                for await state in self.states() where state.revision >= revision { return true }
                return false
            }
            tasks.addTask {
                try? await Task.sleep(for: Timeouts.ofThisHost.catchUp)
                return false
            }
            defer { tasks.cancelAll() }
            return await tasks.next() ?? false
        }
        return hasCaughtUp ? copy() : nil
    }

    /// Follows the store until the task is cancelled or the store is closed.
    public func run() async throws {
        defer { finish() }
        while true {
            let reloads = reloads.subscribe()
            let isReloading = try await withThrowingTaskGroup(of: Bool.self) { group in
                group.addTask {
                    try await self.follow()
                    return false
                }
                group.addTask { await reloads.first { true } != nil }
                defer { group.cancelAll() }
                return try await group.next() ?? false
            }
            guard isReloading else { return }
        }
    }

    /// Reads the whole store again, because new keys can decrypt what former ones could not.
    public func reload() { reloads.send(()) }

    private func follow() async throws {
        for try await observation in store.observe(prefix: "") {
            let old = inner.withLock { $0.state }
            switch observation {
            case .snapshot(let snapshot):
                var state = state(of: snapshot)
                // After a snapshot, anything may have changed.
                state.topology = old.topology + 1
                logUnreadable(in: state, since: old)
                publish(state, snapshot.entries.map(StoreChange.put), isAll: true)
            case .batch(let batch):
                var state = old
                for change in batch.changes { state.apply(change) }
                state.revision = batch.revision
                logUnreadable(in: state, since: old)
                publish(state, batch.changes)
            }
        }
    }

    private func state(of snapshot: StoreSnapshot) -> ClusterState {
        var state = ClusterState()
        for entry in snapshot.entries { state.apply(.put(entry)) }
        state.revision = snapshot.revision
        return state
    }

    /// Returns the changed tasks by ID; nil for those that were removed or cannot be read.
    private static func tasks(in changes: [StoreChange]) -> [String: Versioned<TaskRecord>?] {
        var tasks: [String: Versioned<TaskRecord>?] = [:]
        for change in changes where change.key.hasPrefix(StoreKey.tasks) {
            var task: Versioned<TaskRecord>?
            if case .put(let entry) = change { task = try? Versioned(ClusterStore.decode(entry), version: entry.modRevision) }
            tasks.updateValue(task, forKey: String(change.key.dropFirst(StoreKey.tasks.count)))
        }
        return tasks
    }

    private func logUnreadable(in state: ClusterState, since old: ClusterState) {
        for (key, reason) in state.unreadable where old.unreadable[key] == nil {
            logger.error("cannot read object in store, ignoring it", metadata: ["key": "\(key)", "error": "\(reason)"])
        }
    }

    /// - Parameters:
    ///   - changes: the changes that led to the state.
    ///   - isAll: true if the changes describe the whole state.
    private func publish(_ state: ClusterState, _ changes: [StoreChange], isAll: Bool = false) {
        let tasks = Self.tasks(in: changes)
        inner.withLock { inner in
            if isAll { inner.tasks = [:] }
            for (id, task) in tasks { inner.tasks[id] = task }
            let old = inner.isComplete ? inner.state : nil
            inner.state = state
            inner.isComplete = true
            // Under the lock, so that subscribers receive states in their order.
            watchers.send(state)
            if let old, listeners.hasSubscribers {
                for change in SwarmChange.between(old, state, keys: isAll ? nil : changes.map(\.key)) { listeners.send(change) }
            }
        }
    }

    private func finish() {
        inner.withLock { inner in
            inner.isComplete = false
            inner.tasks = [:]
            watchers.finish()
            listeners.finish()
        }
    }

    /// Yields the state once it is complete, then after every change. Slow consumers only see the newest state.
    public func states() -> AsyncStream<ClusterState> {
        inner.withLock { watchers.subscribe(first: $0.isComplete ? [$0.state] : []) }
    }

    /// Yields every change from now on.
    public func changes() -> AsyncStream<SwarmChange> { listeners.subscribe() }
}
