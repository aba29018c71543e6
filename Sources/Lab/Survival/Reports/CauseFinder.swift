import LabCompose
import LabFile

/// Groups the observations of a run by their causes.
struct CauseFinder {
    /// A service has each kind of cause once. Only the loss of a volume belongs to that volume.
    private struct Key: Hashable {
        let kind: CauseKind
        let service: String
        var volume: String?

        init(_ kind: CauseKind, of service: String, volume: String? = nil) {
            self.kind = kind
            self.volume = kind == .lostVolume ? volume : nil
            self.service = self.volume == nil ? service : ""
        }
    }

    private let report: SurvivalReport
    private var causes: [Key: Cause] = [:]

    private static let manyRequests = 10

    private var survey: Survey { report.survey }

    /// Returns the causes of a run, the worst first.
    static func causes(in report: SurvivalReport) -> [Cause] {
        var finder = CauseFinder(report: report)
        for result in report.results { finder.add(result) }
        finder.addSurvey()
        for danger in report.dangers { finder.add(danger) }
        for advice in report.advice { finder.add(advice) }
        if !report.options.seeksAdvice {
            let symptoms = Symptom.all(in: report.results, twins: report.plan.twins, survey: report.survey)
            for symptom in symptoms.joined() where !symptom.isTwin { finder.add(untried: symptom) }
        }
        func rank(_ cause: Cause) -> (Int, Int, String) {
            (cause.isFatal ? 0 : 1, CauseKind.allCases.firstIndex(of: cause.kind) ?? 0, cause.subject)
        }
        return finder.causes.values.sorted { rank($0) < rank($1) }
    }

    private mutating func update(_ key: Key, _ change: (inout Cause) -> Void) {
        var cause = causes[key] ?? describe(key)
        change(&cause)
        causes[key] = cause
    }

    private mutating func note(_ text: String, in trial: Trial?, isFatal: Bool = false, for key: Key) {
        update(key) { cause in
            cause.harms.append(Cause.Harm(trial: trial, text: text))
            cause.isFatal = cause.isFatal || isFatal
        }
    }

    // MARK: Sources

    private mutating func add(_ result: TrialResult) {
        for damage in result.damages {
            guard let key = key(of: damage, in: result) else { continue }
            let isIndirect = result.trial.service ?? damage.service != damage.service
            update(key) { cause in
                cause.harms.append(Cause.Harm(trial: result.trial, text: damage.text, isIndirect: isIndirect))
                cause.isFatal = cause.isFatal || damage.isFatal
            }
        }
        guard report.failsByOutage(result), !result.damages.contains(where: { $0.kind == .down }) else { return }
        let kinds: [Trial.Kind: CauseKind] = [.kill: .restartOutage, .release: .brokenRelease]
        let kind = result.trial.node != nil ? .nodeOutage : kinds[result.trial.kind] ?? .rolloutOutage
        note(
            "outage \(result.outageText), past --max-outage", in: result.trial, isFatal: true,
            for: Key(kind, of: result.trial.service ?? ""))
    }

    /// Adds the flaws that show in a trial only by chance.
    private mutating func addSurvey() {
        func isAccepted(_ kind: Damage.Kind, of service: String) -> Bool {
            report.options.accepted.contains { $0.finding == kind.rawValue && $0.service ?? service == service }
        }
        for store in survey.stores where !isAccepted(.lostWrites, of: store.service) {
            guard let setting = store.lateSync else { continue }
            note("the server has \(setting), so a crash can lose writes", in: nil, for: Key(.lostWrites, of: store.service))
        }
        for (service, needs) in survey.checkNeeds where !isAccepted(.unhealthy, of: service) {
            note(
                "the check has failed while \(needs.sorted().listed) was cut off", in: nil, for: Key(.dependentCheck, of: service)
            )
        }
    }

    private mutating func add(_ danger: Danger) {
        let key = Key(danger.cause, of: danger.service, volume: danger.volume)
        let isFirst = causes[key]?.harms.allSatisfy { $0.trial != nil } ?? true
        note("\(danger.service) \(danger.flaw)", in: nil, isFatal: danger.isFatal, for: key)
        if isFirst, key.volume == nil { update(key) { $0.suggestions = [danger.change] } }
    }

    private mutating func add(_ advice: Advice) {
        // A remedy that helps with several symptoms belongs to one that cannot do without it.
        let symptoms = advice.proofs.map(\.symptom)
        guard let symptom = symptoms.first(where: { $0.evident.contains(advice.remedy) }) ?? symptoms.first else { return }
        update(note(symptom, curedBy: advice.remedy)) { $0.advice.append(advice) }
    }

    private mutating func add(untried symptom: Symptom) {
        // Only a repetition could tell a few failed requests from chance.
        let isClear = !symptom.damages(in: symptom.before).isEmpty || symptom.before.tally.failed >= Self.manyRequests
        guard isClear, let likeliest = symptom.candidates.last else { return }
        update(note(symptom, curedBy: likeliest)) { $0.suggestions = symptom.candidates.reversed().map(\.change) }
    }

    /// Returns the cause of a symptom, which has its failed requests unless it has other harm in that trial.
    private mutating func note(_ symptom: Symptom, curedBy remedy: Remedy) -> Key {
        let result = symptom.before
        let isAboutStop = ["init", "stop_grace_period"].contains(remedy.key)
        let volume = symptom.damages(in: result).first { $0.kind == .lostData }?.volume
        let key = Key(isAboutStop ? .killed : symptom.cause, of: symptom.service, volume: volume)
        if causes[key]?.trials.contains(result.trial) != true {
            note(
                "\(result.tally.failed) of \(result.tally.sent) requests failed, outage \(result.outageText)", in: result.trial,
                for: key)
        }
        return key
    }

    /// Returns nil for a damage that is no flaw.
    private func key(of damage: Damage, in result: TrialResult) -> Key? {
        /// Returns the key of another damage of the trial that explains this one.
        func consequence(of kinds: Damage.Kind...) -> Key? {
            let origin = result.damages.first { other in
                other != damage && kinds.contains(other.kind) && (damage.service.isEmpty || other.service == damage.service)
            }
            return origin.flatMap { key(of: $0, in: result) }
        }
        let service = damage.service
        switch damage.kind {
        case .lostData: return Key(.lostVolume, of: service, volume: damage.volume)
        case .sharedVolume: return Key(.sharedVolume, of: service)
        case .lostWrites where service.isEmpty:
            let store = result.damages.first { $0.kind == .lostWrites && !$0.service.isEmpty }
            return store.flatMap { key(of: $0, in: result) } ?? consequence(of: .outsideData) ?? Key(.lostWrites, of: "")
        case .lostWrites: return consequence(of: .lostData, .sharedVolume) ?? Key(.lostWrites, of: service)
        case .unreadable, .failedCheck: return consequence(of: .down, .sharedVolume) ?? Key(.failedCheck, of: service)
        case .failedRelease: return Key(.failedRelease, of: service)
        case .paused: return Key(.brokenRelease, of: service)
        case .down:
            let kinds: [Trial.Kind: CauseKind] = [.release: .brokenRelease, .update: .blockedUpdate, .rollback: .blockedUpdate]
            return Key(result.trial.service == service ? kinds[result.trial.kind] ?? .down : .down, of: service)
        case .waiting:
            // It is right for a service with data to wait for them.
            let isNeedless = outline(service).flatMap { Remedies(service: $0, survey: survey).anyNode } != nil
            return isNeedless ? Key(.boundToNode, of: service) : nil
        case .outsideData: return Key(.outsideData, of: service)
        case .missingImage: return Key(.missingImage, of: service)
        case .unhealthy:
            return Key(damage.isDependent || survey.checkNeeds[service] != nil ? .dependentCheck : .unhealthy, of: service)
        case .killed: return Key(.killed, of: service)
        }
    }

    // MARK: Words

    private func outline(_ name: String) -> ServiceOutline? { survey.services.first { $0.name == name } }

    private func describe(_ key: Key) -> Cause {
        let name = key.service
        func cause(at setting: String, _ headline: String, _ suggestion: String? = nil) -> Cause {
            Cause(
                kind: key.kind, subject: name, place: report.stack.place(of: setting, in: name), headline: headline,
                suggestions: [suggestion].compactMap(\.self))
        }
        switch key.kind {
        case .lostVolume:
            if let volume = key.volume { return describe(volume: volume) }
            return cause(
                at: "volumes", "\(name) keeps its data in no named volume",
                "mount a named volume there, and bind \(name) to one node")
        case .sharedVolume:
            return cause(
                at: "deploy.update_config.order", "two tasks of \(name) can get the same files", "update_config.order: stop-first"
            )
        case .lostWrites where name.isEmpty:
            return cause(
                at: "", "the application loses writes that it has acknowledged",
                "acknowledge a write only when it is stored, and repeat the work that a restart interrupts")
        case .lostWrites:
            return cause(
                at: "command", "\(name) acknowledges writes before they are on its disk", survey.store(name)?.kind.durability)
        case .failedCheck:
            return cause(at: "", name.isEmpty ? "your commands fail after a trial" : "the data of \(name) cannot be read")
        case .down: return cause(at: "deploy.restart_policy", "\(name) does not come back by itself")
        case .failedRelease: return cause(at: "image", "the release\(name.isEmpty ? "" : " of \(name)") does not go through")
        case .blockedUpdate: return cause(at: "deploy.update_config", "an update of \(name) does not end")
        case .brokenRelease:
            guard outline(name)?["deploy.update_config.failure_action"] == "rollback" else {
                return cause(
                    at: "deploy.update_config", "\(name) is not rolled back after a broken release",
                    "update_config.failure_action: rollback")
            }
            return cause(at: "deploy.update_config", "a broken release of \(name) is not stopped in time")
        case .outsideData:
            return cause(
                at: "volumes", "\(name) writes data outside of its volumes",
                "mount a named volume there, or accept the finding outside_data if you do not need these files")
        case .rolloutOutage:
            return cause(at: "deploy.update_config", "requests fail during an update\(name.isEmpty ? "" : " of \(name)")")
        case .restartOutage: return cause(at: "deploy.replicas", "requests fail until a task of \(name) has started again")
        case .nodeOutage: return cause(at: "", "requests fail for too long after the loss of a node")
        case .dependentCheck:
            let needs = survey.checkNeeds[name]?.sorted().listed ?? "another service"
            return cause(
                at: "healthcheck.test",
                "the health check of \(name) needs \(needs), so the swarm kills \(name) during that outage",
                "let the check test only \(name) itself")
        case .unhealthy:
            return cause(
                at: "healthcheck.test", "the swarm stops tasks of \(name) because their health check fails",
                "fix what the check reports, or raise its start_period, timeout or retries")
        case .killed:
            return cause(
                at: "command", "\(name) does not end on its stop signal, and is killed",
                "let the program get the signal: start it with exec in a script, or set init: true; or raise stop_grace_period")
        case .missingImage:
            return cause(
                at: "image", "\(name) cannot move while the registry is away",
                "pull the image on each node that may run \(name), for example with a global job")
        case .boundToNode:
            return cause(at: "deploy.placement.constraints", "\(name) waits for its node, although it has no data there")
        }
    }

    private func describe(volume: String) -> Cause {
        let users = ServiceOutline.all(in: report.stack).filter { user in user.mounts.contains { $0.source == volume } }
        let names = users.map(\.name).listed
        let writer = users.first { $0.writableSources.contains(volume) }?.name ?? ""
        let noun = volume.hasPrefix("/") ? "directory" : "volume"
        let isSingle = users.count == 1 && users[0].replicas == 1
        return Cause(
            kind: .lostVolume, subject: volume, place: report.stack.place(of: "volumes", in: writer),
            headline: isSingle
                ? "\(names) can move to another node, but its \(noun) \(volume) cannot"
                : "the tasks of \(names) need the same \(noun) \(volume), but each node has its own",
            suggestions: ["bind \(names) to one node, or use shared storage"])
    }
}
