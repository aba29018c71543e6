import SwarmRPC
import Synchronization

/// Evaluates the leader's messages in a session.
final class LeaderMessages: Sendable {
    private let state = Mutex((last: ContinuousClock.now, hasBegun: false))

    func record(_ message: WireManagerMessage) {
        state.withLock { state in
            state.last = .now
            if case .desiredState = message.message { state.hasBegun = true }
        }
    }

    /// The time since the last message.
    var silence: Duration { ContinuousClock.now - state.withLock { $0.last } }

    var hasBegun: Bool { state.withLock { $0.hasBegun } }
}
