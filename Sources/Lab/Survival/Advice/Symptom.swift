/// Harm to one service in one trial, with the remedies that may cure it.
struct Symptom: Sendable {
    let service: String
    let cause: CauseKind
    /// The trial that shows it.
    let trial: Trial
    /// Its result with the stack as it is.
    let before: TrialResult
    /// The kinds of damage that count. A task that may move or not by chance would blur the others.
    let kinds: Set<Damage.Kind>
    let countsRequests: Bool
    /// The remedy that is most likely needed comes last.
    let candidates: [Remedy]
    /// The candidates without which the harm is certain.
    let evident: Set<Remedy>

    /// True for a rollback that has not run, because the update stands for it.
    var isTwin: Bool { trial != before.trial }

    func damages(in result: TrialResult) -> [Damage] {
        result.damages.filter { $0.service == service && kinds.contains($0.kind) }
    }

    /// Returns true if one result is better than another by more than chance: with less damage, or far fewer failed requests.
    func isBetter(_ result: TrialResult, than other: TrialResult) -> Bool {
        guard result.isConclusive else { return false }
        guard other.error == nil else { return true }
        let (own, others) = (damages(in: result).weight, damages(in: other).weight)
        guard own == others else { return own < others }
        let (failed, before) = (result.tally.failed, other.tally.failed)
        return countsRequests && result.outage != .never && !other.isBusy
            && (before >= 2 && failed * 3 <= before || before >= 40 && failed * 2 <= before)
    }
}

extension Symptom {
    /// Returns nil if there is no remedy.
    private init?(
        _ cause: CauseKind, of service: ServiceOutline, _ result: TrialResult, as trial: Trial? = nil, _ kinds: Set<Damage.Kind>,
        countsRequests: Bool = false, _ remedies: [Remedy?], evident: [Remedy?] = []
    ) {
        // A key that the user has written is a more likely cause than a default.
        let candidates = (remedies + evident).compactMap(\.self).sorted { !service.has($0.key) && service.has($1.key) }
        guard !candidates.isEmpty else { return nil }
        self.init(
            service: service.name, cause: cause, trial: trial ?? result.trial, before: result, kinds: kinds,
            countsRequests: countsRequests, candidates: candidates,
            evident: Set(candidates.count == 1 ? candidates : evident.compactMap(\.self)))
    }

    /// Returns the symptoms of each service.
    static func all(in results: [TrialResult], twins: [TrialPlan.Twin], survey: Survey) -> [[Symptom]] {
        survey.services.map {
            ofRollouts(of: $0, in: results, twins: twins, survey: survey) + ofFaults(of: $0, in: results, survey: survey)
        }
    }

    /// Returns the symptoms of a service in its update, its rollback and its broken release.
    static func ofRollouts(
        of service: ServiceOutline, in results: [TrialResult], twins: [TrialPlan.Twin], survey: Survey
    ) -> [Symptom] {
        let remedies = Remedies(service: service, survey: survey)
        return [Trial.Kind.update, .rollback, .release].compactMap { kind in
            let trial = Trial(kind: kind, subject: service.name)
            guard let result = twins.result(of: trial, in: results) else { return nil }
            let (config, spans) = (
                kind == .rollback ? "rollback_config" : "update_config",
                result.timeline.spans.filter { $0.service == service.name }
            )
            let order =
                result.tally.outage > .zero
                ? [remedies.virtualAddress, remedies.oneAtATime(config), remedies.startFirst(config)] : []
            let isDown = result.has(.down, in: service)
            if kind == .release {
                guard isDown || result.has(.paused, in: service) || result.tally.outage > .seconds(1) else { return nil }
                let hasRun = spans.contains { $0.isBroken && $0.started != nil }
                let blocked = spans.contains { $0.isBroken && $0.node == nil } ? remedies.stopFirst(config) : nil
                return Symptom(
                    .brokenRelease, of: service, result, [.down, .paused], countsRequests: true,
                    order + [remedies.noToleratedFailures, hasRun ? nil : remedies.healthCheck()],
                    evident: [blocked, remedies.automaticRollback, hasRun ? remedies.healthCheck(replaces: true) : nil])
            }
            guard !isDown else {
                return Symptom(.blockedUpdate, of: service, result, as: trial, [.down], [remedies.stopFirst(config)])
            }
            guard !result.has(.sharedVolume, in: service) else {
                return Symptom(.sharedVolume, of: service, result, as: trial, [.down, .sharedVolume], [remedies.oneWriter])
            }
            guard result.tally.failed >= 2 else { return nil }
            // A health check cannot shorten the gap of a single task that stops first.
            let overlaps =
                service.isGlobal || service.replicas > 1 || service.rollout(config).startsFirst
                || remedies.startFirst(config) != nil
            // Without an outage, only slow requests have failed.
            let candidates =
                result.tally.outage > .zero
                ? [remedies.initProcess(after: result), overlaps ? remedies.healthCheck() : nil] + order : []
            return Symptom(
                .rolloutOutage, of: service, result, as: trial, [.down], countsRequests: true, [remedies.gracePeriod] + candidates
            )
        }
    }

    /// Returns the symptoms of a service after the loss of a task or of machines. Of several trials with the same harm, the quickest stands
    /// for all.
    static func ofFaults(of service: ServiceOutline, in results: [TrialResult], survey: Survey) -> [Symptom] {
        let remedies = Remedies(service: service, survey: survey)
        let order: [Trial.Kind] = [.kill, .drain, .power, .leader, .reboot, .cut, .blackout]
        let faults = order.flatMap { kind in results.filter { $0.trial.kind == kind } }
        let gap = faults.first {
            $0.trial.service == service.name && !$0.has(.down, in: service) && $0.tally.outage > .seconds(1)
        }
        let losses = (faults + results.filter { $0.trial.kind == .update }).filter { $0.has(.lostData, in: service) }
        // Services also share directories without data, such as the node's certificates.
        let paths = (survey.data[service.name] ?? []).map(\.path)
        let sources = service.mounts.filter { $0.isWritable && ($0.isVolume || paths.contains($0.target)) }.compactMap(\.source)
        let isOnlyWriter = survey.services.allSatisfy { $0.name == service.name || $0.writableSources.isDisjoint(with: sources) }
        let hasReaders = survey.services.contains { other in
            other.name != service.name && other.mounts.contains { $0.isVolume && $0.source.map(sources.contains) == true }
        }
        return [
            gap.flatMap {
                Symptom(
                    .restartOutage, of: service, $0, [.down], countsRequests: true,
                    [remedies.virtualAddress, remedies.secondReplica, remedies.shortDelay])
            },
            faults.first { $0.has(.down, in: service) }.flatMap {
                Symptom(.down, of: service, $0, [.down], [remedies.unlimitedRestarts, remedies.alwaysRestart])
            },
            (losses.first { $0.trial.node != nil } ?? losses.first).flatMap { loss in
                let volume = loss.damages.first { $0.service == service.name && $0.kind == .lostData }?.volume
                // A remedy for one service would part it from those that read its volume.
                let isShared = service.replicas > 1 || !isOnlyWriter || hasReaders
                let place = isShared ? volume.flatMap(remedies.commonNode) : nil
                return Symptom(
                    .lostVolume, of: service, loss, [.down, .lostData],
                    [place ?? remedies.fixedNode(isOnlyWriter: isOnlyWriter), remedies.namedVolumes])
            },
            faults.first { $0.has(.waiting, in: service) }.flatMap {
                Symptom(.boundToNode, of: service, $0, [.down, .waiting], [remedies.anyNode])
            },
        ].compactMap(\.self)
    }
}

extension TrialResult {
    fileprivate func has(_ kind: Damage.Kind, in service: ServiceOutline) -> Bool {
        damages.contains { $0.service == service.name && $0.kind == kind }
    }
}
