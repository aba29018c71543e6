import LabCore
import LabFile
import MachineHost
import Synchronization

/// Reports the trials that are done and at work, and estimates the time that is left.
final class TrialProgress: Sendable {
    private struct State {
        var done = 0
        var expected = 0
        var atWork: [String] = []
    }

    private let events: LabEvents
    /// The first estimate of the time for one trial.
    private let usualTime: Duration
    private let start = Instant.now
    private let state = Mutex(State())

    init(isEmulated: Bool, events: @escaping LabEvents) {
        self.events = events
        usualTime = .seconds(isEmulated ? 120 : 15)
    }

    func expect(_ count: Int) { state.withLock { $0.expected += count } }

    /// Shows a name while `work` does a number of trials.
    func showing<Result>(_ name: String, trials: Int, _ work: () async throws -> Result) async rethrows -> Result {
        report { $0.atWork.append(name) }
        let result = try await work()
        report { state in
            state.done += trials
            if let index = state.atWork.firstIndex(of: name) { state.atWork.remove(at: index) }
        }
        return result
    }

    private func report(after change: (inout State) -> Void) {
        state.withLock { state in
            change(&state)
            guard !state.atWork.isEmpty else { return }
            let each = state.done > 0 ? start.elapsed / state.done : usualTime
            let left = Duration.seconds(Int((each.seconds * Double(state.expected - state.done) / 10).rounded(.up)) * 10)
            let text = "\(state.done) of \(state.expected) done, about \(left.brief) left"
            events(.machine("trials", "\(text); at work: \(state.atWork.joined(separator: "; "))"))
        }
    }
}
