import SwarmRPC
import Synchronization

/// Evaluates the leader's messages in a session.
final class LeaderMessages: Sendable {
    private let state = Mutex((last: ContinuousClock.now, hasBegun: false, hasHeartbeat: false))

    func record(_ message: WireManagerMessage) {
        state.withLock { state in
            state.last = .now
            switch message.message {
            case .desiredState: state.hasBegun = true
            case .heartbeat: state.hasHeartbeat = true
            default: break
            }
        }
    }

    /// The time since the last message.
    var silence: Duration { ContinuousClock.now - state.withLock { $0.last } }

    var hasBegun: Bool { state.withLock { $0.hasBegun } }

    /// True if the leader has begun the session, but answered no heartbeat.
    var hasStoppedEarly: Bool { state.withLock { $0.hasBegun && !$0.hasHeartbeat } }
}
