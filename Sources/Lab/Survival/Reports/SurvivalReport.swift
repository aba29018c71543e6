import Foundation
import LabCompose
import LabCore
import LabFile
import MachineModel

/// The results of all trials of a stack, and their meaning. The other types of this folder give it a form.
package struct SurvivalReport: Sendable {
    enum Verdict: String, Sendable {
        case survived, failed
        /// Nothing has failed, but the trial shows too little of the services concerned.
        case unknown
        /// The trial has only failed in ways that the stack's authors accept.
        case accepted
        /// The trial could not be done, or the computer was too busy.
        case error
    }

    let stack: Stack
    let files: [URL]
    let layout: Layout
    let survey: Survey
    let plan: TrialPlan
    let topology: Topology
    let options: SurvivalOptions
    let started: Date
    var duration = Duration.zero
    /// The time after which all trials of the unchanged stack were done.
    var timeToVerdict = Duration.zero
    var results: [TrialResult] = []
    var proofs: [Proof] = []
    /// The symptoms for which no remedy was proved.
    var uncured: [Symptom] = []
    /// The trials that the advice can affect, with all of it at once.
    var resultsWithAdvice: [TrialResult] = []
    /// Sentences about the advice that has made a trial worse.
    var droppedAdvice: [String] = []
    /// The number of trials with changes for which the computer was too busy.
    var busyExperiments = 0
    var isInterrupted = false
    var refusals = Refusals()
    /// See `Stack.productionAdvice`.
    package var productionAdvice: String?

    var advice: [Advice] { Advice.all(from: proofs, for: stack) }
    var causes: [Cause] { CauseFinder.causes(in: self) }
    var maxOutage: Duration? { options.maxOutage }

    /// 0 if each trial was survived or accepted, 1 if one has failed, 2 if one could not be done or judged, 130 after an interruption.
    package var exitStatus: Int32 {
        if isInterrupted { return 130 }
        if !objections.isEmpty || results.contains(where: { verdict(of: $0) == .failed }) { return 1 }
        return results.contains { [.error, .unknown].contains(verdict(of: $0)) } ? 2 : 0
    }

    func verdict(of result: TrialResult) -> Verdict {
        guard result.error == nil else { return .error }
        guard failures(of: result).isEmpty else { return .failed }
        guard doubts(about: result).isEmpty || doubtAcceptance(result) != nil else { return .unknown }
        return acceptances(in: result).isEmpty ? .survived : .accepted
    }

    /// Returns the reasons why the stack has not survived a trial.
    func failures(of result: TrialResult) -> [String] {
        result.damages.filter(\.isFatal).map(\.text)
            + (failsByOutage(result) ? [longOutage] : [])
    }

    func failsByOutage(_ result: TrialResult) -> Bool {
        result.error == nil && exceedsLimit(result) && outageAcceptance(result) == nil
    }

    /// No stack answers while all machines are off, so the limit does not apply to that trial.
    func exceedsLimit(_ result: TrialResult) -> Bool {
        guard let maxOutage, result.trial.kind != .blackout, !result.isBusy else { return false }
        if case .after(let outage) = result.outage { return outage > maxOutage }
        return true
    }

    /// Returns the findings of a trial that the stack's authors accept.
    func acceptances(in result: TrialResult) -> [(text: String, acceptance: Acceptance)] {
        let damages = result.accepted.compactMap { damage in
            options.accepted.first { $0.covers(damage.kind.rawValue, of: damage.service, in: result.trial) }.map {
                (damage.text, $0)
            }
        }
        let doubt = doubtAcceptance(result).map { (doubts(about: result).joined(separator: "; "), $0) }
        return damages + [outageAcceptance(result).map { (longOutage, $0) }, doubt].compactMap(\.self)
    }

    /// Returns the entry that accepts that a trial shows too little.
    func doubtAcceptance(_ result: TrialResult) -> Acceptance? {
        let doubts = doubts(about: result)
        return options.accepted.first { entry in
            // Each doubt about a service names it.
            let isAboutService = doubts.allSatisfy { $0.split(separator: " ").contains { $0 == entry.service ?? "" } }
            let service = isAboutService ? entry.service : result.trial.service
            return !doubts.isEmpty && entry.covers(Acceptance.inconclusive, of: service, in: result.trial)
        }
    }

    /// Returns the reasons why a trial without a failure does not show that the stack survives it.
    func doubts(about result: TrialResult) -> [String] {
        let all = survey.services.map(\.name)
        let concerned = result.trial.service.map { [$0] } ?? result.trial.node.map(layout.services)?.filter(all.contains) ?? all
        guard !concerned.isEmpty else {
            return result.doubts + (all.contains(where: survey.isAsked) ? [] : ["no service is probed"])
        }
        return result.doubts
            + concerned.compactMap { service in
                if !survey.isAsked(service) { return "\(service) is not probed" }
                if survey.unwritable[service] != nil, options.commands.write == nil {
                    return "\(service) has acknowledged no write"
                }
                guard maxOutage != nil, result.trial.service != nil, !survey.isProbed(service) else { return nil }
                return "no probe needs \(service), so --max-outage does not measure it"
            }
    }

    /// Reasons for a failure that belong to no trial.
    var objections: [String] {
        survey.blindSpots.filter(\.isOutage).map { "\($0.service) is out of order before any trial: \($0.reason)" }
            + (maxOutage != nil && survey.probes.isEmpty ? ["--max-outage cannot hold, because no service can be probed"] : [])
            + dangers.filter(\.isFatal).map { "Danger: \($0.line(in: stack))" }
    }

    /// The dangers of the file that its authors do not accept.
    var dangers: [Danger] { allDangers.filter { acceptance(of: $0) == nil } }
    var allDangers: [Danger] { Danger.all(in: stack, servers: survey.servers) }

    func acceptance(of danger: Danger) -> Acceptance? {
        options.accepted.first { $0.covers(Acceptance.danger, of: danger.service, in: nil) }
    }

    /// The services for which no probe fails.
    var unprobed: [String] { survey.services.map(\.name).filter { !survey.isProbed($0) } }

    private var longOutage: String { "the outage is longer than \(maxOutage?.brief ?? "")" }

    private func outageAcceptance(_ result: TrialResult) -> Acceptance? {
        guard exceedsLimit(result) else { return nil }
        return options.accepted.first { $0.covers(Acceptance.outage, of: result.trial.service, in: result.trial) }
    }
}
