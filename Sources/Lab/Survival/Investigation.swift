import LabCompose

/// Does the trials of a plan, searches a proof for each remedy, and checks the proved ones together.
struct Investigation: Sendable {
    /// The proofs for a symptom; none if no remedy helps.
    private struct Search {
        let symptom: Symptom
        let proofs: [Proof]
    }

    let plan: TrialPlan
    let survey: Survey
    let options: SurvivalOptions
    let pool: SwarmPool

    /// Adds the findings to a report. After a cancellation, these are the ones that were complete.
    func complete(_ report: inout SurvivalReport) async {
        let (results, searches) = await trialsAndSearches()
        report.results = results
        report.proofs = searches.flatMap(\.proofs)
        report.uncured = searches.filter(\.proofs.isEmpty).map(\.symptom)

        let check = OverrideCheck(
            baseline: results, twins: plan.twins, tolerance: survey.requestTimeout * 2.5, expect: pool.expect, run: pool.run)
        if let outcome = try? await check.check(report.proofs) {
            report.proofs = outcome.proofs
            report.resultsWithAdvice = outcome.results
            report.droppedAdvice = outcome.dropped
        }
        report.busyExperiments = pool.busyExperiments
        report.isInterrupted = Task.isCancelled
    }

    /// The attempts for one remedy follow each other, so those for rollouts begin beside the trials of nodes.
    private func trialsAndSearches() async -> ([TrialResult], [Search]) {
        // Most stacks get advice, so the estimate includes its check until that announces its own trials.
        let checks = options.seeksAdvice ? plan.trials.count : 0
        pool.expect(plan.trials.count * options.repetitions + checks)
        defer { pool.expect(-checks) }
        // Few of these wait for a swarm at a time, so that the others get their turns.
        async let ofNodes = results(of: plan.trials.filter { $0.service == nil && !$0.changesRelease }, limit: pool.size)
        let ofServices = await results(of: plan.trials.filter { $0.service != nil || $0.changesRelease })
        let rollouts = survey.services.flatMap { Symptom.ofRollouts(of: $0, in: ofServices, twins: plan.twins, survey: survey) }
        async let early = searches(for: rollouts)
        let all = await ofServices + ofNodes
        let late = await searches(for: survey.services.flatMap { Symptom.ofFaults(of: $0, in: all, survey: survey) })
        return (all, await early + late)
    }

    private func results(of trials: [Trial], limit: Int = .max) async -> [TrialResult] {
        await resultsBeforeCancellation(of: trials, limit: limit) { await worstRun(of: $0) }
    }

    private func worstRun(of trial: Trial) async -> TrialResult? {
        let runs = await resultsBeforeCancellation(of: Array(0..<options.repetitions)) { _ in try await pool.run(trial) }
        return runs.isEmpty ? nil : .worst(of: runs)
    }

    private func searches(for symptoms: [Symptom]) async -> [Search] {
        guard options.seeksAdvice else { return [] }
        return await resultsBeforeCancellation(of: symptoms.filter { !$0.isTwin }) { symptom in
            try await search(for: symptom, twin: symptoms.first { $0.isTwin && $0.before.trial == symptom.trial })
        }
    }

    /// - Returns: nil if a busy computer may have hidden the cure.
    private func search(for symptom: Symptom, twin: Symptom?) async throws -> Search? {
        var wasBusy = false
        var unused = symptom.expectedAttempts + (twin?.expectedAttempts ?? 0)
        pool.expect(unused)
        defer { pool.expect(-unused) }
        func run(_ trial: Trial, with changes: StackOverride) async throws -> TrialResult {
            unused -= 1
            let result = try await pool.run(trial, with: changes)
            wasBusy = wasBusy || result.isBusy
            return result
        }
        guard let proof = try await Proof.find(for: symptom, run: run) else {
            return wasBusy ? nil : Search(symptom: symptom, proofs: [])
        }
        guard let twin, let second = try? await proof.transferred(to: twin, run: run) else {
            return Search(symptom: symptom, proofs: [proof])
        }
        return Search(symptom: symptom, proofs: [proof, second])
    }
}
