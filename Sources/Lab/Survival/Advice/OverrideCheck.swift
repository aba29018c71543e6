import LabCompose
import LabFile

/// Runs the trials that proposals can affect, with all of them at once. It drops those that do not help, or make a trial worse.
struct OverrideCheck {
    struct Outcome {
        var proofs: [Proof] = []
        /// The trials that the remaining advice can affect, with all of it.
        var results: [TrialResult] = []
        /// Sentences about the advice that has made a trial worse.
        var dropped: [String] = []
        /// The symptoms whose remedies have not helped.
        var uncured: [Symptom] = []
    }

    /// A trial with the remedies that can affect it.
    private struct Experiment: Hashable {
        let trial: Trial
        let remedies: Set<Remedy>
    }

    /// The trials of the stack as it is.
    private let baseline: [TrialResult]
    /// The trials that were left out, and that the advice may make different.
    private let twins: [TrialPlan.Twin]
    /// The outage that may come and go by chance.
    private let tolerance: Duration
    private let run: ([Trial], StackOverride) async throws -> [TrialResult]
    private var known: [Experiment: TrialResult] = [:]

    init(
        baseline: [TrialResult], twins: [TrialPlan.Twin] = [], tolerance: Duration,
        run: @escaping ([Trial], StackOverride) async throws -> [TrialResult]
    ) {
        self.baseline = baseline
        self.twins = twins
        self.tolerance = tolerance
        self.run = run
    }

    mutating func check(_ all: [Proposal]) async throws -> Outcome {
        for proposal in all { known[experiment(proposal.symptom.trial, among: proposal.remedies)] = proposal.experiment }
        var proposals = all
        var outcome = Outcome()
        while !proposals.isEmpty {
            let remedies = Self.remedies(of: proposals)
            if let regression = try await firstRegression(with: remedies) {
                let culprits = try await culprits(among: regression.suspects, in: regression.trial)
                proposals.removeAll { $0.remedies.contains(where: culprits.contains) }
                outcome.dropped += remedies.filter { !Self.remedies(of: proposals).contains($0) }.map {
                    "Not advised for \($0.service): \($0.change). With \(culprits.contains($0) ? "it" : "the change that it needs"), "
                        + "\"\(regression.trial.title)\" is worse: \(regression.harm)"
                }
                continue
            }
            var proofs: [Proof?] = []
            for proposal in proposals { proofs.append(try await proof(of: proposal, among: remedies)) }
            let useless = proposals.indices.filter { proofs[$0] == nil }
            guard !useless.isEmpty else {
                outcome.proofs = proofs.compactMap(\.self)
                outcome.results = try await results(with: remedies)
                break
            }
            outcome.uncured += useless.map { proposals[$0].symptom }
            proposals = proposals.indices.filter { !useless.contains($0) }.map { proposals[$0] }
        }
        return outcome
    }

    private func experiment(_ trial: Trial, among remedies: [Remedy]) -> Experiment {
        // The trial of one service can also harm another one.
        let harmed = twins.result(of: trial, in: baseline)?.damages.filter(\.isFatal).map(\.service) ?? []
        let own = remedies.filter { $0.affects(trial) || !$0.isAboutRollouts && harmed.contains(where: $0.services.contains) }
        return Experiment(trial: trial, remedies: Set(own))
    }

    private static func remedies(of proposals: [Proposal]) -> [Remedy] {
        var seen = Set<Remedy>()
        return proposals.flatMap(\.remedies).filter { seen.insert($0).inserted }
    }

    /// Returns the results of the trials that remedies can affect, and runs those that have none yet.
    private mutating func results(with remedies: [Remedy]) async throws -> [TrialResult] {
        let reordered = remedies.filter { $0.change.contains(#/_config\.(order|parallelism)/#) }.map(\.service)
        let trials = baseline.map(\.trial) + twins.map(\.trial).filter { $0.service.map(reordered.contains) == true }
        let experiments = trials.map { experiment($0, among: remedies) }.filter { !$0.remedies.isEmpty }
        let open = experiments.filter { known[$0] == nil }
        let results = open.isEmpty ? [] : try await run(open.map(\.trial), StackOverride(remedies.map(\.override)))
        for (experiment, result) in zip(open, results) { known[experiment] = result }
        return experiments.compactMap { known[$0] }
    }

    /// Returns the result of a trial without changes, once more.
    private mutating func control(of trial: Trial) async throws -> TrialResult {
        let experiment = Experiment(trial: trial, remedies: [])
        if let result = known[experiment] { return result }
        let result = try await run([trial], StackOverride())[0]
        known[experiment] = result
        return result
    }

    // MARK: Gains

    /// Returns nil if the remedies of a proposal have not helped.
    private mutating func proof(of proposal: Proposal, among remedies: [Remedy]) async throws -> Proof? {
        let symptom = proposal.symptom
        let results = [known[experiment(symptom.trial, among: remedies)], proposal.experiment].compactMap(\.self)
        guard let after = results.first(where: { symptom.isBetter($0, than: symptom.before) }) else { return nil }
        // Fewer failed requests may be the effect of a quieter computer, unless the service had no task.
        let hasLessDamage = symptom.damages(in: after).weight < symptom.damages(in: symptom.before).weight
        if !hasLessDamage, !symptom.before.timeline.hasGap(in: symptom.service) {
            let control = try await control(of: symptom.before.trial)
            guard control.error == nil, symptom.isBetter(after, than: control) else { return nil }
        }
        return Proof(symptom: symptom, remedies: proposal.remedies, after: after)
    }

    // MARK: Harm

    /// Returns what is worse in a trial with changes than without them; nil if nothing is.
    func harm(in after: TrialResult, control: TrialResult? = nil) -> String? {
        let befores = [twins.result(of: after.trial, in: baseline), control].compactMap(\.self).filter { $0.error == nil }
        guard !befores.isEmpty, !(after.isBusy && after.error != nil) else { return nil }
        // The changes are not to blame if the trial cannot be done without them either.
        if let error = after.error { return control?.error == nil || control?.isBusy == true ? error : nil }
        let showsAll = befores.contains(where: \.isConclusive)
        func weight(_ result: TrialResult, _ service: String) -> Int {
            result.damages.filter { $0.service == service && isTelling($0) && (showsAll || $0.kind.isCertain) }.weight
        }
        if let damage = after.damages.last(where: { damage in
            isTelling(damage) && befores.allSatisfy { weight($0, damage.service) < weight(after, damage.service) }
        }) {
            return damage.text
        }
        // A longer outage is the price of less damage, and of data that stay on their node.
        let hasLessDamage = befores.contains { before in
            before.damages.contains { old in
                old.isFatal && !after.damages.contains { $0.kind == old.kind && $0.service == old.service }
            }
        }
        guard !after.isBusy, !hasLessDamage, !after.damages.contains(where: { $0.kind == .waiting }) else { return nil }
        // A further replica spreads the loss of a node, so each node is measured against the worst one.
        let peers = baseline.filter { after.trial.node != nil && $0.trial.node != nil && $0.trial.drains == after.trial.drains }
        for probe in Set(after.requests.map(\.probe)).sorted() {
            let old = (befores + peers).map { $0.outage(ofProbe: probe) }.max() ?? .zero
            let new = after.outage(ofProbe: probe)
            if new > old * 1.5 + tolerance { return "an outage lasts \(new.brief) instead of \(old.brief)" }
        }
        return nil
    }

    /// Returns false for a cost, and for a loss that the stack also has without changes. Chance decides in which trials that shows.
    private func isTelling(_ damage: Damage) -> Bool {
        guard damage.kind != .waiting, !damage.kind.isDiagnosis else { return false }
        guard [.lostWrites, .lostData].contains(damage.kind) else { return true }
        return !baseline.flatMap(\.damages).contains { $0.kind == damage.kind && $0.service == damage.service }
    }

    /// Repeats each trial that looks worse, without and with the changes, and returns the first that is worse again.
    private mutating func firstRegression(with remedies: [Remedy]) async throws -> (
        trial: Trial, harm: String, suspects: [Remedy]
    )? {
        // The override file lacks the changes that remove a key, and the user may deploy it alone.
        for suspects in [remedies, remedies.filter { !$0.override.removesKeys }] {
            for result in try await results(with: suspects) where harm(in: result) != nil {
                let control = try await control(of: result.trial)
                guard harm(in: result, control: control) != nil else { continue }
                let again = try await run([result.trial], StackOverride(suspects.map(\.override)))[0]
                if let harm = harm(in: again.isBusy ? result : again, control: control) {
                    return (result.trial, harm, suspects.filter(experiment(result.trial, among: suspects).remedies.contains))
                }
                if !again.isBusy { known[experiment(result.trial, among: suspects)] = again }
            }
        }
        return nil
    }

    /// Returns the remedy without which a trial is no worse, or all if there is none.
    private func culprits(among remedies: [Remedy], in trial: Trial) async throws -> [Remedy] {
        for remedy in remedies where remedies.count > 1 {
            let result = try await run([trial], StackOverride(remedies.filter { $0 != remedy }.map(\.override)))[0]
            if result.isConclusive, harm(in: result) == nil { return [remedy] }
        }
        return remedies
    }
}
