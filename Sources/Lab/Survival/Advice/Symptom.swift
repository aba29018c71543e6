/// Harm to one service in one trial, with the remedies that may cure it.
struct Symptom: Sendable {
    let service: String
    /// The trial that shows it.
    let trial: Trial
    /// Its result with the stack as it is.
    let before: TrialResult
    /// The kinds of damage that count. A task that may move or not by chance would blur the others.
    let kinds: Set<Damage.Kind>
    let countsRequests: Bool
    /// The remedy that is most likely needed comes last.
    let candidates: [Remedy]

    /// The number of trials that the search for a proof needs at most.
    var maxAttempts: Int { candidates.count == 1 ? 1 : candidates.count + 1 }

    func damages(in result: TrialResult) -> [Damage] {
        result.damages.filter { $0.service == service && kinds.contains($0.kind) }
    }

    /// Returns true if one result is better than another by more than chance: with less damage, or a third of the failed requests.
    func isBetter(_ result: TrialResult, than other: TrialResult) -> Bool {
        guard result.error == nil else { return false }
        guard other.error == nil else { return true }
        let (own, others) = (weight(of: result), weight(of: other))
        guard own == others else { return own < others }
        return countsRequests && result.outage != .never && other.tally.failed >= 2
            && result.tally.failed * 3 <= other.tally.failed
    }

    private func weight(of result: TrialResult) -> Int {
        Damage.Kind.allCases.enumerated().filter { _, kind in damages(in: result).contains { $0.kind == kind } }.reduce(0) {
            $0 + 1 << $1.offset
        }
    }
}

extension Symptom {
    /// Returns the symptoms of a service for which there are remedies.
    ///
    /// - Parameter twins: the trials that were left out, each with the one that stands for it.
    static func all(of service: ServiceOutline, in results: [TrialResult], twins: [(trial: Trial, same: Trial)], survey: Survey)
        -> [Symptom]
    {
        let remedies = Remedies(service: service, survey: survey)
        let results = results.filter { $0.error == nil }
        var symptoms: [Symptom] = []
        func has(_ result: TrialResult, _ kind: Damage.Kind) -> Bool {
            result.damages.contains { $0.service == service.name && $0.kind == kind }
        }
        func add(
            _ result: TrialResult, as trial: Trial? = nil, _ kinds: Set<Damage.Kind>, countsRequests: Bool,
            _ candidates: [Remedy?]
        ) {
            // A key that the user has written is a more likely cause than a default.
            let all = candidates.compactMap(\.self).sorted { !service.has($0.key) && service.has($1.key) }
            guard !all.isEmpty else { return }
            symptoms.append(
                Symptom(
                    service: service.name, trial: trial ?? result.trial, before: result, kinds: kinds,
                    countsRequests: countsRequests, candidates: all))
        }
        func result(of kind: Trial.Kind) -> TrialResult? {
            let trial = Trial(kind: kind, subject: service.name)
            return results.first { $0.trial == (twins.first { $0.trial == trial }?.same ?? trial) }
        }

        for (kind, config) in [(Trial.Kind.update, "update_config"), (.rollback, "rollback_config")] {
            guard let result = result(of: kind) else { continue }
            let trial = Trial(kind: kind, subject: service.name)
            if has(result, .down) {
                add(result, as: trial, [.down], countsRequests: false, [remedies.stopFirst(config)])
            } else if result.tally.outage > .zero, result.tally.failed >= 2 {
                let wasKilled = result.timeline.spans.contains { $0.service == service.name && $0.wasKilled }
                let candidates = [
                    remedies.initProcess(wasKilled: wasKilled), remedies.healthCheck(), remedies.oneAtATime(config),
                    remedies.startFirst(config),
                ]
                add(result, as: trial, [.down], countsRequests: true, candidates)
            } else if result.tally.failed >= 2, kind == .update {
                add(result, [.down], countsRequests: true, [remedies.gracePeriod])
            }
        }
        if let result = result(of: .release), has(result, .down) || has(result, .paused) || result.tally.outage > .seconds(1) {
            let hasPassed = result.timeline.spans.contains { $0.isBroken && $0.started != nil } && survey.isProbed(service.name)
            let order =
                result.tally.outage > .zero ? [remedies.oneAtATime("update_config"), remedies.startFirst("update_config")] : []
            add(
                result, [.down, .paused], countsRequests: true,
                order + [remedies.noToleratedFailures, remedies.automaticRollback, remedies.healthCheck(replaces: hasPassed)])
        }
        if let result = result(of: .kill), !has(result, .down), result.tally.outage > .seconds(1) {
            add(result, [.down], countsRequests: true, [remedies.secondReplica, remedies.shortDelay])
        }
        // Of several trials with the same harm, the quickest one is repeated.
        let order: [Trial.Kind] = [.kill, .drain, .reboot, .power, .leader, .cut, .blackout]
        let faults = order.flatMap { kind in results.filter { $0.trial.kind == kind } }
        if let result = faults.first(where: { has($0, .down) }) {
            add(result, [.down], countsRequests: false, [remedies.unlimitedRestarts, remedies.alwaysRestart])
        }
        let losses = faults.filter { has($0, .lostData) }
        if let result = losses.first(where: { $0.trial.node != nil && $0.trial.kind != .reboot }) ?? losses.first {
            let isOnlyWriter = !survey.services.contains {
                $0.name != service.name && !$0.writableSources.isDisjoint(with: service.writableSources)
            }
            add(
                result, [.down, .lostData], countsRequests: false,
                [remedies.fixedNode(isOnlyWriter: isOnlyWriter), remedies.namedVolumes])
        }
        if let result = faults.first(where: { has($0, .waiting) }) {
            add(result, [.down, .waiting], countsRequests: false, [remedies.anyNode])
        }
        return symptoms
    }
}
