/// Decides whether a trial is repeated, and keeps the losses of all its attempts.
struct TrialAttempts {
    enum Decision: Equatable {
        case stop, repeatNow
        /// Repeats if the computer calms down.
        case repeatWhenQuiet
    }

    /// The attempt that shows most.
    private(set) var result: TrialResult
    private var errors = 0
    private var wasBusy = false
    /// The number of busy attempts for which no swarm could make room.
    private var busyAttempts = 0

    init(of trial: Trial) { result = TrialResult(trial: trial, error: "it has not run") }

    /// Returns true if the computer was so busy, or busy so often, that a swarm should go. A short burst of other work must not
    /// slow the whole run down.
    func needsFewerSwarms(after attempt: TrialResult) -> Bool {
        attempt.isBusy && (wasBusy || attempt.load > HostLoad.limit * 1.5)
    }

    /// - Parameters:
    ///   - hasTimedOut: true if the swarm was still at work. New machines would be no faster.
    ///   - hadSpareSwarm: true if the attempt began beside another swarm, and one of them may be removed.
    mutating func add(_ attempt: TrialResult, hasTimedOut: Bool = false, hadSpareSwarm: Bool = false) -> Decision {
        if result.error != nil {
            result = attempt
        } else if attempt.error == nil {
            let earlier = exchange(&result, with: attempt)
            result.addFindings(of: earlier)
        }
        if attempt.isConclusive { return .stop }
        if attempt.isBusy {
            wasBusy = true
            if hadSpareSwarm { return .repeatNow }
            busyAttempts += 1
            return busyAttempts < 3 ? .repeatWhenQuiet : .stop
        }
        errors += 1
        return errors < 2 && !hasTimedOut ? .repeatNow : .stop
    }
}
