import Foundation
import LabCompose
import LabFile

/// The results of all trials of a stack, and their meaning. The other types of this folder give it a form.
package struct SurvivalReport: Sendable {
    enum Verdict: String, Sendable {
        case survived, failed
        /// Nothing has failed, but no probe has asked the services concerned.
        case unknown
        /// The trial could not be done.
        case error
    }

    let stack: Stack
    let files: [URL]
    let layout: Layout
    let survey: Survey
    let plan: TrialPlan
    let topology: Topology
    let maxOutage: Duration?
    let started: Date
    var duration = Duration.zero
    var results: [TrialResult] = []
    var proofs: [Proof] = []
    var isInterrupted = false

    var advice: [Advice] { Advice.all(from: proofs, for: stack) }

    /// 0 if the stack has survived as far as can be seen, 1 if not, 2 if a trial could not be done, 130 after an interruption.
    package var exitStatus: Int32 {
        if isInterrupted { return 130 }
        if !objections.isEmpty || results.contains(where: { verdict(of: $0) == .failed }) { return 1 }
        return results.contains { $0.error != nil } ? 2 : 0
    }

    func verdict(of result: TrialResult) -> Verdict {
        guard result.error == nil else { return .error }
        guard failures(of: result).isEmpty else { return .failed }
        let concerned = result.trial.service.map { [$0] } ?? result.trial.node.map(layout.services) ?? []
        return (concerned.isEmpty ? survey.services.map(\.name) : concerned).contains(where: survey.isProbed)
            ? .survived : .unknown
    }

    /// Returns the reasons why the stack has not survived a trial.
    func failures(of result: TrialResult) -> [String] {
        result.damages.filter(\.isFatal).map(\.text)
            + (exceedsLimit(result) ? ["the outage is longer than \(maxOutage?.brief ?? "")"] : [])
    }

    /// No stack answers while all machines are off, so the limit does not apply to that trial.
    func exceedsLimit(_ result: TrialResult) -> Bool {
        guard let maxOutage, result.trial.kind != .blackout else { return false }
        if case .after(let outage) = result.outage { return outage > maxOutage }
        return true
    }

    /// Reasons for a failure that belong to no trial.
    var objections: [String] {
        survey.blindSpots.filter(\.isOutage).map { "\($0.service) is out of order before any trial: \($0.reason)" }
            + (maxOutage != nil && survey.probes.isEmpty ? ["--max-outage cannot hold, because no service can be probed"] : [])
    }

    /// The services without a probe.
    var unprobed: [String] { survey.services.map(\.name).filter { !survey.isProbed($0) } }

    // MARK: Words

    /// The orchestrator and the machines, which decide on all seconds.
    var setting: String {
        let kind = topology.isLight ? "light" : survey.isEmulated ? "emulated" : "virtual"
        let orchestrator = topology.orchestrator == .engine ? "Docker's Swarm mode" : "swarmd"
        return "\(orchestrator), engine \(survey.engineVersion), \(layout.nodes.count.counted("\(kind) machine"))"
    }

    /// The limits of this report.
    var notes: [String] {
        var notes = survey.blindSpots.map { spot in
            survey.isProbed(spot.service) ? "\(spot.service): \(spot.reason)" : "\(spot.service) is not probed: \(spot.reason)"
        }
        notes += survey.notes
        for node in layout.nodes where !node.labels.isEmpty {
            let labels = node.labels.map { "\($0)=\($1)" }.sorted().joined(separator: ", ")
            notes.append("\(node.name) got \(labels), for the constraints of the stack")
        }
        if maxOutage == nil, results.contains(where: { $0.tally.outage > .zero }) {
            notes.append("An outage that ends is no failure, unless you set --max-outage")
        }
        if topology.orchestrator == .swarmd {
            notes.append(
                topology.isFaithful
                    ? "These results are those of a faithful swarmd, with Docker's timeouts. Virtual machines run Docker's Swarm mode itself"
                    : "These results are swarmd's, which forgives more than Docker and replaces a lost node sooner. Leave --no-faithful out"
            )
        }
        if survey.isEmulated { notes.append("The machines are emulated, so programs start about ten times slower than at home") }
        return notes
    }

    var conclusion: String {
        let counts = Dictionary(grouping: results, by: verdict).mapValues(\.count)
        let total =
            isInterrupted && results.count < plan.trials.count
            ? "\(results.count) of \(plan.trials.count) trials" : results.count.counted("trial")
        let parts = [
            (Verdict.survived, "survived"), (.failed, "failed"), (.unknown, "without a probe"), (.error, "could not be done"),
        ]
        let details = parts.compactMap { verdict, words in counts[verdict].map { "\($0) \(words)" } }.joined(separator: ", ")
        let state =
            switch exitStatus {
            case 130: "was interrupted"
            case 1: "does not survive"
            case 2: "was not tried completely"
            default: unprobed.isEmpty ? "survives" : "comes back, but \(unprobed.count.counted("service")) cannot be probed"
            }
        return "Stack \"\(stack.name)\" \(state): \(total)\(details.isEmpty ? "" : ", " + details) (\(duration.brief))"
    }

    /// Returns the failed requests, the outage, and the time until all is back.
    func figures(of result: TrialResult) -> [String] {
        guard result.error == nil else { return ["", "", ""] }
        let back =
            switch result.back {
            case .after(let time): "\(max(1, Int(time.seconds.rounded()))) s"
            case .withNode: "with the node"
            case .never: "never"
            }
        guard result.tally.sent > 0 else { return ["-", "-", back] }
        return ["\(result.tally.failed) of \(result.tally.sent)", result.outageText, back]
    }

    /// Returns the sentences beside the figures of a trial.
    func comments(on result: TrialResult) -> [String] {
        if let error = result.error { return ["could not be done: \(error)"] }
        let blind = result.trial.service.flatMap { survey.isProbed($0) ? nil : "\($0) is not probed" }
        return failures(of: result) + result.damages.filter { !$0.isFatal }.map(\.text) + result.remarks
            + [blind].compactMap(\.self)
    }
}

extension TrialResult {
    var outageText: String {
        switch outage {
        case .after(let time): time == .zero ? "0 s" : String(format: "%.1f s", time.seconds)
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
            case let kinds where kinds.contains(.lostData): return "data lost"
            case let kinds where kinds.contains(.paused): return "the update stays open"
            case let kinds where kinds.contains(.waiting): return "back only with the node"
            default: break
            }
            let back =
                if case .after(let time) = result.back { "back after \(max(1, Int(time.seconds.rounded()))) s" } else {
                    "back with the node"
                }
            if symptom.kinds.contains(.lostData) { return "data kept, \(back)" }
            guard symptom.countsRequests, symptom.before.tally.failed > 0 else { return back }
            return symptom.damages(in: symptom.before).isEmpty ? requests : "\(back), outage \(result.outageText)"
        }
        let company = remedies.count > 1 ? " (\(remedies.count) changes together)" : ""
        return "\(symptom.trial.title)\(company): \(state(symptom.before)) → \(state(after))"
    }
}

extension Advice {
    /// The file and the line, such as `compose.yaml:4`.
    var location: String { place.map { "\($0.file.path(from: .currentDirectory())):\($0.line)" } ?? remedy.service }
    var headline: String { "\(remedy.service) \(remedy.flaw)" }

    /// The change, then what the user has to do besides using the override file.
    var instructions: [String] {
        [remedy.change + (remedy.override.removesKeys ? " (edit your file: an override cannot replace this setting)" : "")]
            + (remedy.nodeLabel.map { ["first label the node that has the data: docker node update --label-add \($0)=yes NODE"] }
                ?? [])
    }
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
