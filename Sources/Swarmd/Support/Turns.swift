/// Runs operations one after the other, in the order of their calls. An actor alone would interleave them at each `await`.
///
/// An operation runs to its end, also if its caller is cancelled.
public struct Turns: Sendable {
    private var last: Task<Void, Never>?

    public init() {}

    /// Returns a task that runs `operation` when all earlier ones have ended.
    public mutating func add<Value: Sendable>(
        _ operation: @escaping @Sendable () async throws -> Value
    ) -> Task<Value, any Error> {
        let task = Task { [last] in
            await last?.value
            return try await operation()
        }
        last = Task { _ = await task.result }
        return task
    }
}
