import LabCompose
import Synchronization

/// The swarms that wait for work.
final class SwarmQueue: Sendable {
    /// A swarm, and the state in which its last round has left it.
    struct Seat: Sendable {
        let swarm: any TrialSwarm
        /// The changes of its deployment; nil unless the stack is whole.
        var changes: StackOverride?
        /// True until a round has run on the deployment.
        var isUntouched = false
    }

    private let idle: AsyncStream<Seat>
    private let entrance: AsyncStream<Seat>.Continuation
    private let size = Mutex(0)

    init() { (idle, entrance) = AsyncStream.makeStream() }

    /// The number of swarms, with those at work.
    var count: Int { size.withLock { $0 } }

    func add(_ seat: Seat) {
        size.withLock { $0 += 1 }
        giveBack(seat)
    }

    func giveBack(_ seat: Seat) { entrance.yield(seat) }

    /// Waits for a free swarm.
    func take() async throws(CancellationError) -> Seat {
        for await seat in idle { return seat }
        throw CancellationError()
    }

    /// Lets a swarm that was taken go, unless another one has gone since the queue had a count.
    ///
    /// - Returns: false if the swarm has to stay.
    func retireOne(of count: Int) -> Bool {
        size.withLock { size in
            guard size >= count, size > 1 else { return false }
            size -= 1
            return true
        }
    }
}
