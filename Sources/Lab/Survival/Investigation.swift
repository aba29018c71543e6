import Basics
import LabCompose

/// Searches remedies for the symptoms that trials have shown, and proves them together.
struct Investigation: Sendable {
    let plan: TrialPlan
    let survey: Survey
    let pool: SwarmPool

    /// Adds the advice to a report. After a cancellation, there is none.
    func advise(_ report: inout SurvivalReport) async {
        let results = report.results
        let symptoms = Symptom.all(in: results, twins: plan.twins, survey: survey)
        let found = try? await mapConcurrently(symptoms, afterFailure: .cancelOthers) { own in
            try await Proposal.all(for: own) { try await pool.run([$0], with: $1)[0] }
        }
        guard let proposals = found?.flatMap(\.self) else { return }

        var check = OverrideCheck(baseline: results, twins: plan.twins, tolerance: survey.requestTimeout * 2.5, run: pool.run)
        guard let outcome = try? await check.check(proposals), !Task.isCancelled else { return }
        report.proofs = outcome.proofs
        report.resultsWithAdvice = outcome.results
        report.droppedAdvice = outcome.dropped
        report.busyExperiments = pool.busyExperiments
        let unproposed = symptoms.joined().filter { symptom in
            !symptom.isTwin
                && !proposals.contains { $0.symptom.trial == symptom.trial && $0.symptom.candidates == symptom.candidates }
        }
        // A busy computer may have hidden the cure.
        if pool.busyExperiments == 0 { report.uncured = unproposed + outcome.uncured }
    }
}
