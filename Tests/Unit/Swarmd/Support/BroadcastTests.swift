import SwarmSupport
import Synchronization
import Testing

@Suite struct BroadcastTests {
    @Test(.timeLimit(.minutes(5))) func `subscribers receive the first value and all later ones`() async {
        let broadcast = Broadcast<Int>(buffering: .unbounded)
        let stream = broadcast.subscribe(first: [1])
        broadcast.send(2)
        broadcast.finish()
        var values: [Int] = []
        for await value in stream { values.append(value) }
        #expect(values == [1, 2])
        #expect(!broadcast.hasSubscribers)
        for await _ in broadcast.subscribe() {}
    }

    /// Cancelling a subscriber's task must not wait for a lock that is held while values are sent.
    @Test(.timeLimit(.minutes(5))) func `subscribers can be cancelled during a broadcast`() async {
        let broadcast = Broadcast<Int>(buffering: .bufferingNewest(1))
        final class Lock: Sendable { let mutex = Mutex(()) }
        let lock = Lock()
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                for value in 0..<20_000 { lock.mutex.withLock { _ in broadcast.send(value) } }
                broadcast.finish()
            }
            group.addTask {
                for _ in 0..<2_000 {
                    let task = Task {
                        for await _ in lock.mutex.withLock({ _ in broadcast.subscribe() }) {}
                    }
                    await Task.yield()
                    task.cancel()
                    await task.value
                }
            }
        }
        #expect(!broadcast.hasSubscribers)
    }
}
