import LabCore
import LabFile

/// The observations of one trial.
struct TrialResult: Sendable {
    /// The end of an outage, or of the wait for all tasks.
    enum End: Sendable, Equatable {
        case after(Duration)
        /// It lasted for as long as the trial kept the node away.
        case withNode
        case never
    }

    var trial: Trial
    /// Their times count from the trial's first action.
    var requests: [Request] = []
    var tally = Tally()
    var outage = End.after(.zero)
    /// The time until all tasks run, and all probes get good answers.
    var back = End.after(.zero)
    var damages: [Damage] = []
    /// The damages that the stack's authors accept.
    var accepted: [Damage] = []
    /// By the names of databases. The user's writes have an empty name.
    var writes: [String: WriteCount] = [:]
    /// The reasons why a trial without damage shows too little.
    var doubts: [String] = []
    var remarks: [String] = []
    /// The mean of ``HostLoad``.
    var load = 0.0
    /// The other services that have had the same trial at the same time.
    var company: [String] = []
    var timeline = Timeline()
    var duration = Duration.zero
    /// The reason why the trial could not be done.
    var error: String?

    var isBusy: Bool { load > HostLoad.limit }
    /// False if damage may be missing. A busy computer still shows lost data, but nothing else.
    var isConclusive: Bool { error == nil && !isBusy }
    var hasFailed: Bool { damages.contains(where: \.isFatal) }

    func outage(ofProbe index: Int) -> Duration { Tally(requests.filter { $0.probe == index }).outage }

    /// Withdraws all that depends on time if the computer was busy.
    mutating func record(load: Double) {
        self.load = load
        guard isBusy else { return }
        let reason = "the computer was busy, with \(Int(load.rounded())) threads for each processor"
        damages.removeAll { !$0.kind.isCertain }
        if damages.isEmpty {
            error = "no result, because \(reason): stop other work, or use fewer --swarms"
        } else {
            remarks.append("the times mean nothing, because \(reason)")
        }
    }

    mutating func accept(_ acceptances: [Acceptance]) {
        accepted = damages.filter { damage in
            acceptances.contains { $0.covers(damage.kind.rawValue, of: damage.service, in: trial) }
        }
        damages.removeAll(where: accepted.contains)
    }

    /// Adds the writes and the further damage of another run of the trial.
    mutating func addFindings(of other: TrialResult) {
        writes.merge(other.writes) { WriteCount(acknowledged: $0.acknowledged + $1.acknowledged, lost: $0.lost + $1.lost) }
        damages += other.damages.filter { new in !damages.contains { ($0.kind, $0.service) == (new.kind, new.service) } }
    }

    /// Returns the worst of several runs of a trial, with the writes of all.
    static func worst(of runs: [TrialResult]) -> TrialResult {
        func rank(_ run: TrialResult) -> (Int, Int, Int, Duration, Int) {
            (run.hasFailed ? 1 : 0, run.error == nil ? 0 : 1, run.damages.weight, run.tally.outage, run.tally.failed)
        }
        guard runs.count > 1, let index = runs.indices.max(by: { rank(runs[$0]) < rank(runs[$1]) }) else { return runs[0] }
        var worst = runs[index]
        for other in runs.indices where other != index { worst.addFindings(of: runs[other]) }
        if worst.accepted.isEmpty { worst.accepted = runs.first { !$0.accepted.isEmpty }?.accepted ?? [] }
        let done = runs.count { $0.error == nil }
        worst.remarks.append(
            "the worst of \(done.counted("run")), of which \(runs.count(where: \.hasFailed)) failed"
                + (done < runs.count ? ", and \(runs.count - done) more had no result" : ""))
        return worst
    }
}

extension [TrialPlan.Twin] {
    /// Returns the result of a trial, or of the one that stands for it.
    func result(of trial: Trial, in results: [TrialResult]) -> TrialResult? {
        let done = first { $0.trial == trial }?.same ?? trial
        return results.first { $0.trial == done }
    }
}
