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
    private var busyAttempts = 0

    init(of trial: Trial) { result = TrialResult(trial: trial, error: "it has not run") }

    /// - Parameters:
    ///   - hasTimedOut: true if the swarm was still at work. New machines would be no faster.
    ///   - hasFewerNeighbours: true if a swarm was removed from the computer since the attempt began.
    mutating func add(_ attempt: TrialResult, hasTimedOut: Bool = false, hasFewerNeighbours: Bool = false) -> Decision {
        if result.error != nil {
            result = attempt
        } else if attempt.error == nil {
            let earlier = exchange(&result, with: attempt)
            result.addFindings(of: earlier)
        }
        if attempt.isConclusive { return .stop }
        if attempt.isBusy {
            if hasFewerNeighbours { return .repeatNow }
            busyAttempts += 1
            return busyAttempts < 3 ? .repeatWhenQuiet : .stop
        }
        errors += 1
        return errors < 2 && !hasTimedOut ? .repeatNow : .stop
    }
}
