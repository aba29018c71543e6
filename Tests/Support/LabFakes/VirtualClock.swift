import Dispatch
import MachineHost
import Synchronization

/// A clock that jumps to the end of the next pause as soon as all tasks wait, so that waiting takes no time.
///
/// It runs the tasks one at a time. It does not wait for work elsewhere, such as a process, a socket or an unstructured `Task`.
package final class VirtualClock: TimeSource, TaskExecutor {
    private struct Sleeper {
        let number: Int
        let end: Instant
        let continuation: CheckedContinuation<Void, any Error>
    }

    private struct State {
        var now = Instant(offset: .zero)
        /// The number of jobs that run or are about to.
        var jobs = 0
        var sleepers: [Sleeper] = []
    }

    private let queue = DispatchQueue(label: "virtual clock")
    private let state = Mutex(State())
    private let numbers = Atomic(0)

    /// Runs `body` and its child tasks on a new clock.
    package static func run<Result: Sendable>(_ body: @escaping @Sendable () async throws -> Result) async throws -> Result {
        let clock = VirtualClock()
        return try await Time.$source.withValue(clock) {
            try await withThrowingTaskGroup(of: Result.self) { group in
                group.addTask(executorPreference: clock) { try await body() }
                guard let result = try await group.next() else { throw CancellationError() }
                return result
            }
        }
    }

    package var now: Instant { state.withLock { $0.now } }

    package func sleep(until end: Instant) async throws {
        let number = numbers.add(1, ordering: .relaxed).newValue
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                state.withLock { $0.sleepers.append(Sleeper(number: number, end: end, continuation: continuation)) }
                if Task.isCancelled { cancel(number) }
                queue.async { self.advance() }
            }
        } onCancel: {
            cancel(number)
        }
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        state.withLock { $0.jobs += 1 }
        queue.async {
            job.runSynchronously(on: self.asUnownedTaskExecutor())
            self.state.withLock { $0.jobs -= 1 }
            self.advance()
        }
    }

    private func advance() {
        let next = state.withLock { state -> Sleeper? in
            let first = state.sleepers.indices.min { state.sleepers[$0].end < state.sleepers[$1].end }
            guard state.jobs == 0, let first else { return nil }
            state.now = max(state.now, state.sleepers[first].end)
            return state.sleepers.remove(at: first)
        }
        next?.continuation.resume()
    }

    private func cancel(_ number: Int) {
        let sleeper = state.withLock { state in
            state.sleepers.firstIndex { $0.number == number }.map { state.sleepers.remove(at: $0) }
        }
        sleeper?.continuation.resume(throwing: CancellationError())
    }
}
