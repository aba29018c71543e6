/// Runs one operation at a time, in the order of the calls. An actor alone would interleave them at each `await`.
public actor OperationLock {
    private var isHeld = false
    private var waiting: [CheckedContinuation<Void, Never>] = []

    public init() {}

    /// Runs `body` after all earlier operations have ended.
    public nonisolated func with<Value: Sendable>(_ body: @Sendable () async throws -> Value) async rethrows -> Value {
        await acquire()
        do {
            let value = try await body()
            await release()
            return value
        } catch {
            await release()
            throw error
        }
    }

    /// Runs `body` after all earlier operations have ended, and to its own end even if the caller is cancelled.
    public nonisolated func withoutInterruption<Value: Sendable>(
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await with { try await uninterrupted(body) }
    }

    private func acquire() async {
        guard isHeld else {
            isHeld = true
            return
        }
        await withCheckedContinuation { waiting.append($0) }
    }

    private func release() {
        if waiting.isEmpty { isHeld = false } else { waiting.removeFirst().resume() }
    }
}
