import LabCompose
import LabCore
import LabFile
import MachineHost
import Synchronization

/// Gives each trial the next free swarm, and reports the progress.
final class SwarmPool: Sendable {
    private struct Progress {
        var done = 0
        var expected = 0
        /// The time of all finished trials.
        var time = Duration.zero
        var atWork: [String] = []
        /// The number of swarms that take trials.
        var swarms = 0
        var busyExperiments = 0
    }

    private let idle: AsyncStream<any TrialSwarm>
    private let release: AsyncStream<any TrialSwarm>.Continuation
    let size: Int
    private let survey: Survey
    private let options: SurvivalOptions
    private let events: LabEvents
    private let progress = Mutex(Progress())

    init(_ swarms: [any TrialSwarm], survey: Survey, options: SurvivalOptions, events: @escaping LabEvents) {
        (idle, release) = AsyncStream.makeStream()
        (size, self.survey, self.options, self.events) = (swarms.count, survey, options, events)
        progress.withLock { $0.swarms = swarms.count }
        for swarm in swarms { release.yield(swarm) }
    }

    /// The number of trials with changes for which the computer was too busy.
    var busyExperiments: Int { progress.withLock { $0.busyExperiments } }

    /// Adds trials to the count, or with a negative number takes back some that are not needed.
    func expect(_ count: Int) { progress.withLock { $0.expected += count } }

    /// Does a trial, and repeats it as ``TrialAttempts`` decides. The result may have an error.
    ///
    /// - Throws: only `CancellationError`.
    func run(_ trial: Trial, with changes: StackOverride = .init()) async throws -> TrialResult {
        var attempts = TrialAttempts(of: trial)
        for await swarm in idle {
            let (start, name) = (Instant.now, trial.id + (changes == StackOverride() ? "" : " with changes"))
            let swarms = progress.withLock { $0.swarms }
            var isRetired = false
            defer { if !isRetired { release.yield(swarm) } }
            report { $0.atWork.append(name) }
            let (latest, hasTimedOut) = try await attempt(trial, with: changes, on: swarm)
            let hadSpareSwarm = options.swarms == nil && swarms > 1
            if hadSpareSwarm, attempts.needsFewerSwarms(after: latest) { isRetired = await retire(swarm, among: swarms) }
            let isDone =
                switch attempts.add(latest, hasTimedOut: hasTimedOut, hadSpareSwarm: hadSpareSwarm) {
                case .stop: true
                case .repeatNow: false
                case .repeatWhenQuiet: try await !HostLoad.waitForRoom(within: .seconds(60))
                }
            var result = attempts.result
            report { progress in
                if isDone { (progress.done, progress.time) = (progress.done + 1, progress.time + start.elapsed) }
                if isDone, result.isBusy, changes != StackOverride() { progress.busyExperiments += 1 }
                if let index = progress.atWork.firstIndex(of: name) { progress.atWork.remove(at: index) }
            }
            result.accept(options.accepted)
            if isDone { return result }
            events(.note("\(trial.id) is repeated: \(latest.error ?? "the computer was busy")"))
        }
        throw CancellationError()
    }

    /// - Returns: also true if the swarm was still at work in the end.
    private func attempt(_ trial: Trial, with changes: StackOverride, on swarm: any TrialSwarm) async throws -> (
        TrialResult, Bool
    ) {
        var hasTimedOut = false
        var (result, load) = try await HostLoad.during {
            do {
                let deployment = try await swarm.deploy(for: trial, with: changes)
                return try await TrialRunner(trial, of: deployment, survey: survey, options: options).run()
            } catch {
                try Task.checkCancellation()
                await swarm.discard()
                hasTimedOut = error is TrialRunner.StillBusy
                return TrialResult(trial: trial, error: "\(error)")
            }
        }
        // A trial that was done has the load of its own part.
        if result.error != nil, result.load == 0 { result.record(load: load) }
        return (result, hasTimedOut)
    }

    /// Removes a swarm from a busy computer, unless another one has gone since its trial began.
    private func retire(_ swarm: any TrialSwarm, among swarms: Int) async -> Bool {
        let isRetired = progress.withLock { progress in
            guard progress.swarms == swarms else { return false }
            progress.swarms -= 1
            return true
        }
        guard isRetired else { return false }
        events(.note("The computer is too busy, so the trials go on with \((swarms - 1).counted("swarm"))"))
        try? await swarm.removeMachines()
        return true
    }

    private func report(after change: (inout Progress) -> Void) {
        progress.withLock { progress in
            change(&progress)
            progress.expected = max(progress.expected, progress.done + progress.atWork.count)
            guard !progress.atWork.isEmpty else { return }
            // The first estimate is a usual figure.
            let each = progress.done > 0 ? progress.time / progress.done : .seconds(survey.isEmulated ? 180 : 45)
            let rounds = max(1, Double(progress.expected - progress.done) / Double(progress.swarms))
            let left = Duration.seconds(Int((each.seconds * rounds / 10).rounded(.up)) * 10)
            let text = "\(progress.done) of \(progress.expected) done, about \(left.brief) left"
            events(.machine("trials", "\(text); at work: \(progress.atWork.joined(separator: ", "))"))
        }
    }
}
