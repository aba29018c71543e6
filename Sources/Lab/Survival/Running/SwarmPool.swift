import LabCompose
import LabCore
import LabFile
import MachineHost
import Synchronization

/// Runs trials on the free swarms: in chains and in company, and on their own where only that can explain a failure.
final class SwarmPool: Sendable {
    private typealias Seat = SwarmQueue.Seat

    private struct Attempt {
        var outcome: RoundOutcome
        /// True if other rounds have run on its deployment.
        var isChained = false
        /// True if the deployment was not made for it. The survey has used the first one.
        var isResumed = false
        /// True if the swarm was still at work in the end.
        var hasTimedOut = false
    }

    private let queue: SwarmQueue
    private let stack: Stack
    private let survey: Survey
    private let options: SurvivalOptions
    private let events: LabEvents
    private let progress: TrialProgress
    private let busyCount = Mutex(0)

    init(_ queue: SwarmQueue, stack: Stack, survey: Survey, options: SurvivalOptions, events: @escaping LabEvents) {
        self.queue = queue
        self.stack = stack
        self.survey = survey
        self.options = options
        self.events = events
        progress = TrialProgress(isEmulated: survey.isEmulated, events: events)
    }

    /// The number of trials with changes for which the computer was too busy.
    var busyExperiments: Int { busyCount.withLock { $0 } }

    /// Does trials, and returns their results in the same order. After a cancellation, these are the ones that were complete.
    ///
    /// - Parameter repetitions: the number of runs of each trial, of which the worst counts.
    func results(of trials: [Trial], with changes: StackOverride = .init(), repetitions: Int = 1) async -> [TrialResult] {
        var changed = stack
        changed.apply(changes)
        let schedule = Schedule(services: ServiceOutline.all(in: changed), survey: survey)
        let chains = options.isThorough ? trials.map { [Round($0)] } : schedule.chains(of: trials)
        progress.expect(trials.count * repetitions)
        let runs = await withTaskGroup(of: [TrialResult].self) { group in
            for chain in repeatElement(chains, count: repetitions).joined() {
                guard let seat = try? await queue.take() else { break }
                group.addTask { await self.results(of: chain, with: changes, on: seat) }
            }
            return await group.reduce(into: []) { $0 += $1 }
        }
        let byTrial = Dictionary(grouping: runs, by: \.trial)
        return trials.compactMap { byTrial[$0].map(TrialResult.worst) }
    }

    /// Like ``results(of:with:repetitions:)``, but with a result for each trial. It may have an error.
    func run(_ trials: [Trial], with changes: StackOverride) async throws(CancellationError) -> [TrialResult] {
        let results = await results(of: trials, with: changes)
        guard results.count == trials.count else { throw CancellationError() }
        return results
    }

    private func results(of chain: Schedule.Chain, with changes: StackOverride, on first: Seat) async -> [TrialResult] {
        var seat = first
        defer { queue.giveBack(seat) }
        // The tasks have to be on their planned nodes.
        if chain[0].first.service == nil, !seat.isUntouched { seat.changes = nil }
        var results: [TrialResult] = []
        for round in chain {
            let name = round.id + (changes == StackOverride() ? "" : " with changes")
            let own = try? await progress.showing(name, trials: round.trials.count) {
                try await run(round, with: changes, on: &seat)
            }
            guard let own else { break }
            results += own
        }
        for index in results.indices { results[index].accept(options.accepted) }
        if changes != StackOverride() { busyCount.withLock { $0 += results.count(where: \.isBusy) } }
        return results
    }

    /// Separates the trials of a round if they have a failure that belongs to none of them.
    private func run(_ round: Round, with changes: StackOverride, on seat: inout Seat) async throws -> [TrialResult] {
        guard round.trials.count > 1 else { return [try await run(round.first, with: changes, on: &seat)] }
        let outcome = try await attempt(round, with: changes, on: &seat).outcome
        guard let doubt = outcome.doubt else { return outcome.results }
        events(.note("\(round.id) are repeated one by one: \(doubt)"))
        var results: [TrialResult] = []
        for trial in round.trials { results.append(try await run(trial, with: changes, on: &seat)) }
        return outcome.addingLosses(to: results)
    }

    /// Does a trial. It gets a new deployment if it may have failed because of earlier ones, and is then repeated as ``TrialAttempts``
    /// decides.
    private func run(_ trial: Trial, with changes: StackOverride, on seat: inout Seat) async throws -> TrialResult {
        var attempts = TrialAttempts(of: trial)
        var discarded: RoundOutcome?
        while true {
            let swarms = queue.count
            let latest = try await attempt(Round(trial), with: changes, on: &seat)
            let result = latest.outcome.results[0]
            let mayBeWorn = latest.isChained || latest.isResumed && !latest.hasTimedOut
            if mayBeWorn, !result.isBusy, let reason = result.error ?? (latest.isChained ? latest.outcome.doubt : nil) {
                events(.note("\(trial.id) is repeated on a new deployment: \(reason)"))
                seat.changes = nil
                discarded = latest.outcome
                continue
            }
            let hadSpareSwarm = options.swarms == nil && swarms > 1
            if hadSpareSwarm, attempts.needsFewerSwarms(after: result) { try await retire(&seat, among: swarms) }
            let isDone =
                switch attempts.add(result, hasTimedOut: latest.hasTimedOut, hadSpareSwarm: hadSpareSwarm) {
                case .stop: true
                case .repeatNow: false
                case .repeatWhenQuiet: try await !HostLoad.waitForRoom(within: .seconds(60))
                }
            if isDone { return discarded?.addingLosses(to: [attempts.result])[0] ?? attempts.result }
            events(.note("\(trial.id) is repeated: \(result.error ?? "the computer was busy")"))
            seat.changes = nil
        }
    }

    private func attempt(_ round: Round, with changes: StackOverride, on seat: inout Seat) async throws -> Attempt {
        let swarm = seat.swarm
        let resumes = seat.changes == changes && !options.isThorough && !round.first.changesRelease
        var (attempt, load) = try await HostLoad.during {
            do {
                let deployment =
                    try await resumes ? swarm.resume(for: round, with: changes) : swarm.deploy(for: round, with: changes)
                return Attempt(outcome: try await TrialRunner(round, of: deployment, survey: survey, options: options).run())
            } catch {
                try Task.checkCancellation()
                // A fault may still be active.
                if !resumes || round.first.harmsMachines { await swarm.discard() }
                return Attempt(outcome: RoundOutcome(of: round, error: "\(error)"), hasTimedOut: error is TrialRunner.StillBusy)
            }
        }
        // A trial that was done has the load of its own part.
        for index in attempt.outcome.results.indices where attempt.outcome.results[index].load == 0 {
            if attempt.outcome.results[index].error != nil { attempt.outcome.results[index].record(load: load) }
        }
        attempt.isResumed = resumes
        attempt.isChained = resumes && !seat.isUntouched
        seat.changes = attempt.outcome.isWhole ? changes : nil
        seat.isUntouched = false
        return attempt
    }

    /// Removes a swarm from a busy computer, and waits for another one.
    private func retire(_ seat: inout Seat, among swarms: Int) async throws {
        guard queue.retireOne(of: swarms) else { return }
        events(.note("The computer is too busy, so the trials go on with \((swarms - 1).counted("swarm"))"))
        try? await seat.swarm.removeMachines()
        seat = try await queue.take()
    }
}
