import Foundation
import LabCompose
import LabCore
import LabFile

/// The sentences that all forms of the report share.
extension SurvivalReport {
    /// The orchestrator and the machines, which decide on all seconds.
    var setting: String {
        let kind = survey.isEmulated ? "emulated" : topology.capabilities.name
        let orchestrator = topology.orchestrator == .engine ? "Docker's Swarm mode" : "swarmd"
        return "\(orchestrator), engine \(survey.engineVersion), \(layout.nodes.count.counted("\(kind) machine"))"
    }

    /// The date, the command and the files.
    var origin: [String] {
        func names(_ files: [URL]) -> String { files.map { $0.path(from: .currentDirectory()) }.joined(separator: ", ") }
        let former = options.former.map { "; former release: \(names($0.files))" } ?? ""
        return ["Date: \(started.formatted(.iso8601))", "Command: \(command)", "Files: \(names(files))\(former)"]
    }

    /// A line for each service, with its image and with all that the trials check.
    var coverage: [String] {
        survey.services.map { service in
            var checks = survey.probes.filter { $0.concerns(service.name) }.map { $0.summary(masking: survey.secrets) }
            if let store = survey.store(service.name) {
                checks.append("writes to \(store.kind.rawValue), read back")
            } else if checks.isEmpty, let port = survey.insidePorts[service.name] {
                checks.append("port \(port) inside the network")
            }
            checks += (survey.data[service.name] ?? []).map { "a marker in \($0.path)" }
            let image = [service["image"], survey.images[service.name].map { String($0.prefix(19)) }].compactMap(\.self)
            return
                "\(service.name) (\(image.joined(separator: ", "))): \(checks.isEmpty ? "only that it runs" : checks.joined(separator: "; "))"
        }
    }

    /// The reasons why the conclusion says less than it seems to.
    var reservations: [String] {
        var lines: [String] = []
        let busy = results.count(where: \.isBusy)
        if busy > 0 { lines.append("The computer was too busy during \(busy.counted("trial")), so their times mean nothing") }
        if busyExperiments > 0 {
            lines.append(
                "The computer was too busy for \(busyExperiments.counted("trial")) with changes, so advice may be missing")
        }
        if !plan.unchosen.isEmpty {
            let kinds = Trial.Kind.allCases.filter { kind in plan.unchosen.contains { $0.kind == kind } }.map { kind in
                let isPartial = (plan.trials + plan.twins.map(\.trial)).contains { $0.kind == kind }
                return isPartial ? plan.unchosen.filter { $0.kind == kind }.map(\.id).joined(separator: ", ") : kind.rawValue
            }
            let hasFault = results.contains { $0.trial.node != nil || $0.trial.kind == .blackout }
            lines.append(
                "Not tried, because of --only: \(kinds.joined(separator: ", "))" + (hasFault ? "" : ". No node has failed"))
        }
        if !plan.omitted.isEmpty {
            lines.append("Each node was lost once. --thorough also tries: \(plan.omitted.map(\.id).joined(separator: ", "))")
        }
        if !plan.impossibleCuts.isEmpty {
            lines.append("Not tried, because the swarm has only one node: \(plan.impossibleCuts.joined(separator: ", "))")
        }
        if maxOutage == nil, let longest = results.filter({ $0.error == nil }).map(\.tally.outage).max(), longest > .zero {
            lines.append(
                "An outage that ends is no failure, unless you set --max-outage. The longest has lasted \(longest.brief)")
        }
        return lines
    }

    /// The limits of this report.
    var notes: [String] {
        var notes = survey.blindSpots.compactMap { spot -> String? in
            guard survey.isAsked(spot.service) else { return "\(spot.service) is not probed: \(spot.reason)" }
            return spot.reason == ProbeSearch.withoutPort ? nil : "\(spot.service): \(spot.reason)"
        }
        notes += survey.unwritable.sorted { $0.key < $1.key }.map {
            "\($0) takes no writes (\($1)): check it with --write and --read"
        }
        notes += survey.notes + options.supply.notes + options.storage.notes + [refusals.note].compactMap(\.self) + droppedAdvice
        notes += uncured.map {
            "Tried for \($0.service) in \"\($0.trial.title)\", without a clear gain: \($0.candidates.map(\.change).joined(separator: "; "))"
        }
        let used = results.flatMap(acceptances).map(\.acceptance) + allDangers.compactMap(acceptance)
        notes += options.accepted.filter { !used.contains($0) }.map {
            "x-swarmlab accepts \($0.finding)\($0.service.map { " of \($0)" } ?? ""), which this run has not found"
        }
        notes += layout.notes
        if results.contains(where: { verdict(of: $0) == .unknown }) {
            notes.append(
                "A trial with ? has no verdict, so the run does not pass: probe what it lacks, or accept the finding inconclusive"
            )
        }
        if topology.orchestrator == .swarmd {
            notes.append("These results are those of swarmd. Virtual machines run Docker's Swarm mode itself")
        }
        if !topology.isFaithful {
            notes.append("The swarm has replaced lost nodes sooner than Docker does. Leave --no-faithful out")
        }
        if survey.isEmulated { notes.append("The machines are emulated, so programs start about ten times slower than at home") }
        return notes
    }

    /// The result of the trials with all advice at once; nil without advice.
    var adviceSummary: String? {
        guard !proofs.isEmpty else { return nil }
        // A trial needs both results to be compared.
        let open = resultsWithAdvice.filter { !$0.isConclusive || original(of: $0)?.isConclusive == false }.map(\.trial.id)
        let unaffected = results.filter { result in !resultsWithAdvice.contains { $0.trial == result.trial } }
        let failed = (resultsWithAdvice + unaffected).filter { verdict(of: $0) == .failed }
        let hasNewFailure = failed.contains { original(of: $0).map(verdict) != .failed }
        let costs = adviceCosts
        var sentences = ["With all changes together, in the trials that they can affect: \(tally(of: resultsWithAdvice))"]
        if !open.isEmpty { sentences.append("They may do harm in \(open.joined(separator: ", "))") }
        if !costs.isEmpty { sentences.append("They have a cost: \(costs.joined(separator: "; "))") }
        if open.isEmpty, costs.isEmpty, !hasNewFailure { sentences.append("None is worse than before") }
        if !failed.isEmpty {
            sentences.append("These \(hasNewFailure ? "" : "still ")fail: \(failed.map(\.trial.id).joined(separator: ", "))")
        }
        return sentences.joined(separator: ". ")
    }

    /// Sentences about the trials that the advice makes slower, by too little to be dropped or in return for less damage.
    var adviceCosts: [String] {
        resultsWithAdvice.compactMap { after in
            guard let before = original(of: after), before.isConclusive, after.isConclusive else { return nil }
            return cost(of: after, over: before)
        }
    }

    private func cost(of after: TrialResult, over before: TrialResult) -> String? {
        func grows(_ old: Duration, _ new: Duration) -> Bool { new > old * 1.25 + survey.requestTimeout }
        let id = after.trial.id
        if case .after = before.back, after.back == .withNode { return "\(id) now waits for the node" }
        let wereAway = before.damages.filter { $0.kind == .waiting || $0.kind == .down }.map(\.service)
        if let new = after.damages.first(where: { $0.kind == .waiting && !wereAway.contains($0.service) }) {
            return "\(new.service) now waits for the node in \(id)"
        }
        // A trial ends as soon as it is certain that a service stays down, so its outage is no measure.
        guard before.back != .never, case .after(let old) = before.outage else { return nil }
        guard case .after(let new) = after.outage else { return "the outage of \(id) now lasts \(after.outageText)" }
        let breaksLimit = exceedsLimit(after) && !exceedsLimit(before)
        if breaksLimit || grows(old, new) {
            return "the outage of \(id) grows from \(before.outageText) to \(after.outageText)"
                + (breaksLimit ? ", past --max-outage" : "")
        }
        // The longest outage can hide that of another probe.
        for (index, probe) in survey.probes.enumerated() {
            let (old, new) = (before.outage(ofProbe: index), after.outage(ofProbe: index))
            if grows(old, new) {
                return "the outage of \(probe.service) in \(id) grows from \(old.outageText) to \(new.outageText)"
            }
        }
        return nil
    }

    private func original(of result: TrialResult) -> TrialResult? { plan.twins.result(of: result.trial, in: results) }

    /// The words after "comes back, but"; nil if the stack has survived without doubts.
    var qualification: String? {
        let silent = survey.services.count { !survey.isAsked($0.name) }
        let verdicts = results.map(verdict)
        if !dangers.isEmpty { return "its file shows \(dangers.count.counted("danger"))" }
        if silent > 0 { return "\(silent.counted("service")) cannot be probed" }
        if verdicts.contains(.unknown) { return "not all trials are conclusive" }
        return verdicts.contains(.accepted) ? "with accepted findings" : nil
    }

    var conclusion: String {
        let state =
            switch exitStatus {
            case 130: "was interrupted"
            case 1: "does not survive"
            case 2: "was not tried completely"
            default: qualification.map { "comes back, but \($0)" } ?? "survives"
            }
        let planned = isInterrupted && results.count < plan.trials.count ? plan.trials.count : nil
        return "Stack \"\(stack.name)\" \(state): \(tally(of: results, planned: planned)) (\(duration.brief))"
    }

    private func tally(of results: [TrialResult], planned: Int? = nil) -> String {
        let counts = Dictionary(grouping: results, by: verdict).mapValues(\.count)
        let isBlind = results.filter { verdict(of: $0) == .unknown }.flatMap(doubts).allSatisfy { $0.hasSuffix(" probed") }
        let parts = [
            (Verdict.survived, "survived"), (.failed, "failed"), (.accepted, "accepted"),
            (.unknown, isBlind ? "without a probe" : "not conclusive"), (.error, "could not be done"),
        ]
        let total = planned.map { "\(results.count) of \($0) trials" } ?? results.count.counted("trial")
        return ([total] + parts.compactMap { verdict, words in counts[verdict].map { "\($0) \(words)" } }).joined(separator: ", ")
    }

    // MARK: Trials

    /// The headings of ``figures(of:)``.
    var columns: [String] {
        ["failed requests", "outage", "back after"]
            + (survey.stores.isEmpty && options.commands.write == nil ? [] : ["lost writes"])
    }

    func figures(of result: TrialResult) -> [String] {
        guard result.error == nil else { return columns.map { _ in "" } }
        let back =
            switch result.back {
            case .after(let time): "\(max(1, Int(time.seconds.rounded()))) s"
            case .withNode: "with the node"
            case .never: "never"
            }
        let requests =
            result.tally.sent > 0 ? ["\(result.tally.failed) of \(result.tally.sent)", result.outageText] : ["-", "-"]
        let all = result.writes.values.map(\.acknowledged).reduce(0, +)
        let losses = result.writes.filter { $0.value.lost > 0 }.sorted { $0.key < $1.key }.map { writer, count in
            "\(writer.isEmpty ? "--write" : writer) \(count.lost) of \(count.acknowledged)"
        }
        let kept = all == 0 ? "-" : result.doubts.isEmpty ? "0 of \(all)" : "not judged"
        let writes = losses.isEmpty ? kept : losses.joined(separator: ", ")
        return Array((requests + [back, writes]).prefix(columns.count))
    }

    /// Returns the sentences beside the figures of a trial.
    func comments(on result: TrialResult) -> [String] {
        if let error = result.error { return [result.isBusy ? error : "could not be done: \(error)"] + result.remarks }
        let failures = failures(of: result)
        return failures + acceptances(in: result).map { "accepted: \($0.text) (\($0.acceptance.reason))" }
            + result.damages.filter { !$0.isFatal }.map(\.text) + result.remarks
            + (failures.isEmpty && doubtAcceptance(result) == nil ? doubts(about: result) : [])
    }
}

extension SurvivalReport.Verdict {
    /// The word in a table.
    var mark: String {
        switch self {
        case .survived: "ok"
        case .failed: "FAIL"
        case .unknown: "?"
        case .accepted: "known"
        case .error: "ERROR"
        }
    }
}

extension Probe {
    /// The address with the status of the healthy service.
    func summary(masking secrets: Secrets) -> String {
        let details = [status.map { "status \($0)" }, headers.contains(.forwardedHTTPS) ? "as if TLS had ended before" : nil]
            .compactMap(\.self)
        return url(masking: secrets) + (details.isEmpty ? "" : " (\(details.joined(separator: ", ")))")
    }
}

extension Duration {
    fileprivate var outageText: String { self == .zero ? "0 s" : String(format: "%.1f s", seconds) }
}

extension TrialResult {
    var outageText: String {
        switch outage {
        case .after(let time): time.outageText
        case .withNode: "while it is away"
        case .never: "until you act"
        }
    }
}

extension Proof {
    /// The trial's result before and after the change, such as `update of web: 3.6 s → 0 s`.
    var comparison: String {
        func state(_ result: TrialResult) -> String {
            let requests = "\(result.tally.failed.counted("failed request")), outage \(result.outageText)"
            switch symptom.damages(in: result).map(\.kind) {
            case let kinds where kinds.contains(.down): return "never back"
            case let kinds where kinds.contains(.lostData): return "volume lost"
            case let kinds where kinds.contains(.sharedVolume): return "two tasks on one volume"
            case let kinds where kinds.contains(.paused): return "the update stays open"
            case let kinds where kinds.contains(.waiting): return "back only with the node"
            default: break
            }
            let back =
                if case .after(let time) = result.back { "back after \(max(1, Int(time.seconds.rounded()))) s" } else {
                    "back with the node"
                }
            if symptom.kinds.contains(.lostData) { return "volume kept, \(back)" }
            guard symptom.countsRequests, symptom.before.tally.failed > 0 else { return back }
            return symptom.damages(in: symptom.before).isEmpty ? requests : "\(back), outage \(result.outageText)"
        }
        return "\(symptom.trial.title): \(state(symptom.before)) → \(state(after))"
    }
}

extension Advice {
    var location: String { place?.text ?? remedy.service }
    var headline: String { "\(remedy.service) \(remedy.flaw)" }

    /// The change, then what the user has to do besides using the override file.
    var instructions: [String] {
        [remedy.change + (remedy.override.removesKeys ? " (edit your file: an override cannot replace this setting)" : "")]
            + remedy.precautions
    }
}

extension ComposePlace {
    /// The file and the line, such as `compose.yaml:4`.
    var text: String { "\(file.path(from: .currentDirectory())):\(line)" }
}

extension URL {
    /// Returns the path that leads here from a folder.
    func path(from folder: URL) -> String {
        let (own, other) = (absoluteURL.standardizedFileURL.pathComponents, folder.absoluteURL.standardizedFileURL.pathComponents)
        let shared = zip(own, other).prefix { $0 == $1 }.count
        guard shared > 1 else { return absoluteURL.standardizedFileURL.path }
        return (Array(repeating: "..", count: other.count - shared) + own.dropFirst(shared)).joined(separator: "/")
    }
}
