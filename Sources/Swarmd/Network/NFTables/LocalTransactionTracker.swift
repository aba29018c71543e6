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
        /// The number of transactions by other programs.
        var foreign = 0
        /// The value of `foreign` at the last successful check, by name.
        var checks: [String: Int] = [:]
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
    public func consume(_ process: UInt32?) -> Bool {
        state.withLock { state in
            guard let index = state.processes.firstIndex(where: { $0 == process }) else {
                state.foreign += 1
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
            state.foreign += 1
        }
    }

    /// Returns true if no other program has changed rules since the last successful check with this name, or if `check` succeeds.
    public func areIntact(
        _ name: String, isolation: isolated (any Actor)? = #isolation, check: () async throws -> Bool
    ) async rethrows -> Bool {
        let (foreign, last) = state.withLock { ($0.foreign, $0.checks[name]) }
        if isComplete, foreign == last { return true }
        guard try await check() else { return false }
        state.withLock { $0.checks[name] = foreign }
        return true
    }
}
