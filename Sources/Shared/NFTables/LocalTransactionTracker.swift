import Synchronization

/// Distinguishes this process's nftables transactions from those of other programs.
///
/// The kernel announces each transaction with the process ID that caused it.
public final class LocalTransactionTracker: Sendable {
    /// Limits memory if announcements do not match.
    static let capacity = 16

    private struct State {
        /// Processes whose transactions were not announced yet, oldest first.
        var processes: [UInt32] = []
        /// The number of transactions by other programs in each table that a check depends on.
        var foreign: [String: Int] = [:]
        /// The numbers of its tables at the last successful check, by the check's name.
        var checks: [String: [Int]] = [:]
    }

    private let state = Mutex(State())
    private let isComplete: Bool

    /// - Parameter isComplete: True if `consume` receives every announcement, so that `areIntact` can rely on it.
    public init(isComplete: Bool = false) { self.isComplete = isComplete }

    func begin(_ process: UInt32) {
        state.withLock { state in
            state.processes.append(process)
            if state.processes.count > Self.capacity { state.processes.removeFirst() }
        }
    }

    /// Returns true, once, if this process started the transaction.
    ///
    /// - Parameter tables: The names of the tables that it changed.
    public func consume(_ process: UInt32?, tables: Set<String>) -> Bool {
        state.withLock { state in
            guard let index = state.processes.firstIndex(where: { $0 == process }) else {
                for table in tables { state.foreign[table]? += 1 }
                return false
            }
            state.processes.remove(at: index)
            return true
        }
    }

    /// Forgets pending transactions after an error, because their announcement may never come.
    public func reset() {
        state.withLock { state in
            state.processes = []
            state.foreign = state.foreign.mapValues { $0 + 1 }
        }
    }

    /// Returns true if no other program has changed the tables since the last successful check with this name, or if `check` succeeds.
    public func areIntact(
        _ name: String, tables: [String], isolation: isolated (any Actor)? = #isolation, check: () async throws -> Bool
    ) async rethrows -> Bool {
        let (foreign, last) = state.withLock { state in
            for table in tables where state.foreign[table] == nil { state.foreign[table] = 0 }
            return (tables.compactMap { state.foreign[$0] }, state.checks[name])
        }
        if isComplete, foreign == last { return true }
        guard try await check() else { return false }
        state.withLock { $0.checks[name] = foreign }
        return true
    }
}
