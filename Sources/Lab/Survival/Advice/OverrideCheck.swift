import LabCompose
import LabFile
import MachineHost

/// Runs all trials with all advice at once, and drops the advice that makes any of them worse.
struct OverrideCheck: Sendable {
    struct Outcome: Sendable {
        var proofs: [Proof]
        /// The trials with all advice that remains.
        var results: [TrialResult] = []
        /// Sentences about the advice that was dropped.
        var dropped: [String] = []
    }

    /// The trials of the stack as it is.
    let baseline: [TrialResult]
    /// The trials that were left out, and that the advice may make different.
    var twins: [TrialPlan.Twin] = []
    /// The outage that may come and go by chance.
    let tolerance: Duration
    /// Announces a number of trials.
    var expect: @Sendable (Int) -> Void = { _ in }
    let run: @Sendable (Trial, StackOverride) async throws -> TrialResult

    func check(_ proofs: [Proof]) async throws -> Outcome {
        var outcome = Outcome(proofs: proofs)
        while !outcome.proofs.isEmpty {
            let remedies = Self.remedies(of: outcome.proofs)
            outcome.results = try await results(with: remedies, reusing: outcome.proofs)
            // The override file lacks the changes that remove a key, and the user may deploy it alone.
            let inFile = remedies.filter { !$0.override.removesKeys }
            var regression = try await firstRegression(in: &outcome.results, with: remedies)
            var suspects = remedies
            if regression == nil, !inFile.isEmpty, inFile != remedies {
                var others = try await results(with: inFile, reusing: outcome.proofs)
                (regression, suspects) = (try await firstRegression(in: &others, with: inFile), inFile)
            }
            guard let (trial, harm) = regression else { return outcome }
            let culprits = try await culprits(among: suspects, in: trial)
            outcome.proofs.removeAll { $0.remedies.contains(where: culprits.contains) }
            let rest = Self.remedies(of: outcome.proofs)
            outcome.dropped += remedies.filter { !rest.contains($0) }.map {
                "Not advised for \($0.service): \($0.change). With \(culprits.contains($0) ? "it" : "the change that it needs"), "
                    + "\"\(trial.title)\" is worse: \(harm)"
            }
        }
        outcome.results = []
        return outcome
    }

    /// Returns what is worse in a trial with changes than without them; nil if nothing is.
    func harm(in after: TrialResult, control: TrialResult? = nil) -> String? {
        let befores = [twins.result(of: after.trial, in: baseline), control].compactMap(\.self).filter { $0.error == nil }
        guard !befores.isEmpty, !(after.isBusy && after.error != nil) else { return nil }
        // The changes are not to blame if the trial cannot be done without them either.
        if let error = after.error { return control?.error == nil || control?.isBusy == true ? error : nil }
        let showsAll = befores.contains(where: \.isConclusive)
        func weight(_ result: TrialResult, _ service: String) -> Int {
            result.damages.filter { $0.service == service && (showsAll || $0.kind.isCertain) }.weight
        }
        if let damage = after.damages.last(where: { damage in
            befores.allSatisfy { weight($0, damage.service) < weight(after, damage.service) }
        }) {
            return damage.text
        }
        // A longer outage is the price of less damage.
        guard !after.isBusy,
            befores.allSatisfy({ before in before.damages.allSatisfy { weight(before, $0.service) <= weight(after, $0.service) } }
            )
        else { return nil }
        // A further replica spreads the loss of a node, so each node is measured against the worst one.
        let peers = baseline.filter {
            after.trial.node != nil && $0.trial.node != nil
                && ($0.trial.kind == after.trial.kind || $0.trial.cutsPower && after.trial.cutsPower)
        }
        for probe in Set(after.requests.map(\.probe)).sorted() {
            let (old, new) = ((befores + peers).map { $0.outage(ofProbe: probe) }.max() ?? .zero, after.outage(ofProbe: probe))
            if new > old * 1.5 + tolerance { return "an outage lasts \(new.brief) instead of \(old.brief)" }
        }
        return nil
    }

    private static func remedies(of proofs: [Proof]) -> [Remedy] {
        var seen = Set<Remedy>()
        return proofs.flatMap(\.remedies).filter { seen.insert($0).inserted }
    }

    private func results(with remedies: [Remedy], reusing proofs: [Proof]) async throws -> [TrialResult] {
        let known = proofs.filter { Set($0.remedies) == Set(remedies) }.map(\.after)
        let reordered = remedies.filter { $0.key.contains("_config.") || $0.change.contains("_config.") }.map(\.service)
        let trials = baseline.map(\.trial) + twins.map(\.trial).filter { $0.service.map(reordered.contains) == true }
        expect(trials.count { trial in !known.contains { $0.trial == trial } })
        return try await mapConcurrently(trials) { trial in
            if let result = known.first(where: { $0.trial == trial }) { return result }
            return try await run(trial, StackOverride(remedies.map(\.override)))
        }
    }

    /// Repeats each trial that looks worse, without and with the changes, and returns the first that is worse again.
    private func firstRegression(in results: inout [TrialResult], with remedies: [Remedy]) async throws -> (Trial, String)? {
        for index in results.indices where harm(in: results[index]) != nil {
            let trial = results[index].trial
            let control = try await run(trial, StackOverride())
            guard harm(in: results[index], control: control) != nil else { continue }
            let again = try await run(trial, StackOverride(remedies.map(\.override)))
            // A loss of data counts, even if it is rare.
            let hasLostData = results[index].damages.contains {
                $0.kind.isCertain && !control.damages.map(\.kind).contains($0.kind)
            }
            if let harm = harm(in: hasLostData || again.isBusy ? results[index] : again, control: control) {
                return (trial, harm)
            }
            results[index] = again
        }
        return nil
    }

    /// Returns the remedy without which a trial is no worse, or all if there is none.
    private func culprits(among remedies: [Remedy], in trial: Trial) async throws -> [Remedy] {
        for remedy in remedies where remedies.count > 1 {
            let result = try await run(trial, StackOverride(remedies.filter { $0 != remedy }.map(\.override)))
            if result.isConclusive, harm(in: result) == nil { return [remedy] }
        }
        return remedies
    }
}
