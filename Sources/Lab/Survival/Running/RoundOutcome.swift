import LabCore
import LabFile

/// The observations of a round, divided among its trials.
struct RoundOutcome: Sendable {
    /// One for each trial.
    var results: [TrialResult]
    /// True if a further round may follow on the same deployment.
    private(set) var isWhole = false
    /// A failure that other trials may have caused, in this round or before it; nil if each failure has its trial.
    private(set) var doubt: String?
    /// The lost data that belong to no trial.
    private var strayLosses: [Damage] = []

    init(of round: Round, error: String) {
        results = round.trials.map { TrialResult(trial: $0, error: error) }
        doubt = error
    }

    /// - Parameter whole: all observations, as the result of the round's first trial.
    init(of round: Round, whole: TrialResult, survey: Survey, options: SurvivalOptions) {
        let attribution = Attribution(round: round, whole: whole, survey: survey, accepted: options.accepted)
        results = round.trials.count == 1 ? [whole] : round.trials.map(attribution.result)
        let stray = round.trials.count == 1 ? [] : whole.damages.filter { attribution.culprit(of: $0) == nil }
        strayLosses = stray.filter(\.kind.isCertain).map { loss in
            Damage(kind: loss.kind, service: loss.service, text: "\(loss.text), in \(round.title) at once", volume: loss.volume)
        }
        let unexplained = whole.damages.first { $0.isFatal && !attribution.explainsItself($0) }
        doubt =
            !whole.isConclusive
            ? whole.error ?? "the computer was busy"
            : (stray.first ?? unexplained)?.text ?? attribution.strayOutage(limit: options.maxOutage)
        isWhole =
            whole.isConclusive && !round.first.changesRelease && round.kind != .registry
            && !whole.damages.contains { damage in
                // Other services go on with other files, but the clients of a database need its tables.
                if damage.kind == .lostData { return survey.servers[damage.service]?.database != nil }
                return ![.waiting, .lostWrites].contains(damage.kind) && !damage.kind.isDiagnosis
            }
    }

    /// Returns the results of repetitions with the losses of this round, which count even if they do not happen again.
    func addingLosses(to repetitions: [TrialResult]) -> [TrialResult] {
        var merged = repetitions
        func add(_ loss: Damage, at index: Int) {
            if let error = merged[index].error {
                merged[index] = results[index]
                merged[index].damages = []
                merged[index].remarks.append("a repetition had no result: \(error)")
            }
            let isKnown = merged[index].damages.contains { $0.kind == loss.kind && $0.service == loss.service }
            if !isKnown { merged[index].damages.append(loss) }
        }
        for (index, result) in results.enumerated() {
            for loss in result.damages where loss.kind.isCertain { add(loss, at: index) }
        }
        for loss in strayLosses {
            let isRepeated = merged.flatMap(\.damages).contains { $0.kind == loss.kind && $0.service == loss.service }
            if !isRepeated { add(loss, at: 0) }
        }
        return merged
    }
}

/// Finds the trial of a round that is to blame for an observation. The ``Schedule`` has made sure that no probe needs two of its services.
private struct Attribution {
    let round: Round
    let whole: TrialResult
    let survey: Survey
    let accepted: [Acceptance]

    /// Returns the service of the trial that has caused a damage; nil if any may have.
    func culprit(of damage: Damage) -> String? {
        if round.services.contains(damage.service) { return damage.service }
        guard damage.service.isEmpty else {
            let needed = survey.checkNeeds[damage.service, default: []].intersection(round.services)
            return needed.count == 1 ? needed.first : nil
        }
        // The user's commands fail with a service that is down, or has lost writes. The run fails for that in any case.
        return round.trials.first { trial in
            whole.damages.contains { own in
                own.service == trial.service && [.down, .lostWrites].contains(own.kind)
                    && !accepted.contains { $0.covers(own.kind.rawValue, of: own.service, in: trial) }
            }
        }?.service
    }

    /// Returns true if a damage would be the same on a new deployment, and without company.
    func explainsItself(_ damage: Damage) -> Bool {
        if damage.kind.isCertain { return true }
        if damage.service.isEmpty { return culprit(of: damage) != nil }
        guard round.services.contains(damage.service) else { return false }
        return round.trials.count == 1 || round.kind == .release && damage.kind == .down
    }

    /// Describes failed requests that no trial of the round explains, or that depend on the places of tasks.
    func strayOutage(limit: Duration?) -> String? {
        guard round.trials.count > 1 else {
            guard let limit, round.first.node != nil, case .after(let outage) = whole.outage, outage > limit else { return nil }
            return "the outage is longer than \(limit.brief)"
        }
        // The round ends with the first service that stays down, also if another one has yet to answer.
        let unfinished = round.trials.map(result).first { $0.outage == .never && !$0.damages.contains { $0.kind == .down } }
        if let unfinished { return "\(unfinished.trial.subject) has not answered in the end" }
        let stray = whole.requests.first { $0.failure != nil && subject(of: $0.probe) == nil }
        return stray.map { "requests to \(survey.probes[$0.probe].service) have failed" }
    }

    func result(of trial: Trial) -> TrialResult {
        let others = round.services.filter { $0 != trial.service }
        var result = whole
        result.trial = trial
        result.damages = whole.damages.filter { culprit(of: $0) == trial.service }
        result.writes = whole.writes.filter { !others.contains($0.key) }
        result.timeline.remove(services: others)
        result.remarks = whole.remarks.filter { remark in !others.contains { remark.hasPrefix("\($0) ") } }
        result.company = others
        if let foreign = whole.damages.first(where: { $0.service.isEmpty && culprit(of: $0) != trial.service }) {
            result.writes[""] = nil
            result.doubts.append("your commands cannot judge it beside \(culprit(of: foreign) ?? others.listed)")
        }
        result.requests = whole.requests.filter { subject(of: $0.probe).map(others.contains) != true }
        result.tally = Tally(result.requests)
        let lastRequests = Dictionary(grouping: result.requests.filter { $0.client == .new }, by: \.probe).values.compactMap(
            \.last)
        let keepsFailing = whole.outage == .never && lastRequests.contains { $0.failure != nil }
        result.outage = keepsFailing ? .never : .after(result.tally.outage)
        if whole.back == .never, !result.damages.contains(where: { $0.kind == .down }) {
            result.back = .after(.seconds(result.timeline.events.last?.time ?? 0))
        }
        return result
    }

    private func subject(of probe: Int) -> String? {
        round.services.first(where: survey.services(behind: survey.probes[probe]).contains)
    }
}
