import LabCompose
import LabCore
import LabFile
import Synchronization

/// Gives each trial the next free swarm, and reports the progress.
final class SwarmPool: Sendable {
    private struct Progress {
        var done = 0
        var expected = 0
        /// The time of all finished trials.
        var time = Duration.zero
    }

    private let idle: AsyncStream<TestSwarm>
    private let release: AsyncStream<TestSwarm>.Continuation
    let size: Int
    private let survey: Survey
    private let timeout: Duration
    private let events: LabEvents
    private let progress = Mutex(Progress())

    init(_ swarms: [TestSwarm], survey: Survey, timeout: Duration, events: @escaping LabEvents) {
        (idle, release) = AsyncStream.makeStream()
        (size, self.survey, self.timeout, self.events) = (swarms.count, survey, timeout, events)
        for swarm in swarms { release.yield(swarm) }
    }

    /// Adds trials to the count, or with a negative number takes back some that are not needed.
    func expect(_ count: Int) { if count != 0 { report { $0.expected += count } } }

    /// Does a trial. If that fails, it tries once more on new machines, and then returns a result with the error.
    ///
    /// - Throws: only `CancellationError`.
    func run(_ trial: Trial, with changes: StackOverride = .init()) async throws -> TrialResult {
        for await swarm in idle {
            defer { release.yield(swarm) }
            let start = SuspendingClock.now
            let result = try await attempt(trial, with: changes, on: swarm, repeats: true)
            report { ($0.done, $0.time) = ($0.done + 1, $0.time + (.now - start)) }
            return result
        }
        throw CancellationError()
    }

    private func attempt(_ trial: Trial, with changes: StackOverride, on swarm: TestSwarm, repeats: Bool) async throws
        -> TrialResult
    {
        do {
            let status = try await swarm.deploy(for: trial, with: changes)
            if let failed = status.services.first(where: { !$0.isComplete }) {
                throw LabError("\(failed.name) does not start: \(failed.reason ?? "")")
            }
            return try await TrialRunner(trial, on: swarm.lab.quiet, survey: survey, timeout: timeout).run()
        } catch {
            try Task.checkCancellation()
            await swarm.discard()
            guard repeats, !(error is TrialRunner.StillBusy) else { return TrialResult(trial: trial, error: "\(error)") }
            return try await attempt(trial, with: changes, on: swarm, repeats: false)
        }
    }

    private func report(after change: (inout Progress) -> Void) {
        progress.withLock { progress in
            change(&progress)
            let rest = progress.expected - progress.done
            guard rest > 0 else { return }
            // The first estimate is a usual figure.
            let each = progress.done > 0 ? progress.time / progress.done : .seconds(survey.isEmulated ? 120 : 30)
            let seconds = Int((each.seconds * max(1, Double(rest) / Double(size)) / 10).rounded(.up)) * 10
            events(
                .machine(
                    "trials", "\(progress.done) of \(progress.expected) done, about \(Duration.seconds(seconds).brief) left"
                ))
        }
    }
}
