import LabCompose

/// Remedies for a symptom, none of which can be left out. The ``OverrideCheck`` has yet to prove them beside all others.
struct Proposal: Sendable {
    let symptom: Symptom
    let remedies: [Remedy]
    /// The trial with these remedies alone; nil if there was no choice among them.
    var experiment: TrialResult?

    /// Does a trial with changed settings.
    typealias Run = (Trial, StackOverride) async throws -> TrialResult

    /// Returns the proposals for the symptoms of one service. A remedy that one of them needs is not questioned for another.
    static func all(for symptoms: [Symptom], run: Run) async throws -> [Proposal] {
        var settled = Set(symptoms.flatMap(\.evident))
        var proposals: [Proposal] = []
        for symptom in symptoms {
            let proposal =
                if symptom.isTwin {
                    proposals.first { $0.symptom.trial == symptom.before.trial }?.transferred(to: symptom)
                } else if settled.isSuperset(of: symptom.candidates) {
                    Proposal(symptom: symptom, remedies: symptom.candidates)
                } else {
                    try await find(for: symptom, keeping: settled, run: run)
                }
            guard let proposal else { continue }
            settled.formUnion(proposal.remedies)
            proposals.append(proposal)
        }
        return proposals
    }

    /// Tries all candidates together, then leaves out one after the other.
    ///
    /// - Returns: nil if the candidates do not help.
    private static func find(for symptom: Symptom, keeping settled: Set<Remedy>, run: Run) async throws -> Proposal? {
        func attempt(_ remedies: [Remedy]) async throws -> (remedies: [Remedy], result: TrialResult) {
            (remedies, try await run(symptom.trial, StackOverride(remedies.map(\.override))))
        }
        let all = try await attempt(symptom.candidates)
        var best = symptom.isBetter(all.result, than: symptom.before) ? all : nil
        // A remedy can also spoil the others, as start-first does where no node has room.
        let mayBeSpoilt = all.result.error != nil || symptom.isBetter(symptom.before, than: all.result)
        guard best != nil || mayBeSpoilt else { return nil }
        for remedy in symptom.candidates where !settled.contains(remedy) {
            let rest = (best ?? all).remedies.filter { $0 != remedy }
            guard !rest.isEmpty else { continue }
            let smaller = try await attempt(rest)
            let isWorse = best.map { symptom.isBetter($0.result, than: smaller.result) } ?? false
            if symptom.isBetter(smaller.result, than: symptom.before), !isWorse { best = smaller }
        }
        return best.map { Proposal(symptom: symptom, remedies: $0.remedies, experiment: $0.result) }
    }

    /// Returns the cure of an update for the rollback that it stands for; nil if the rollback has no settings of its own in it.
    private func transferred(to twin: Symptom) -> Proposal? {
        let keys = remedies.flatMap { [$0.key, $0.key.replacing("update_config", with: "rollback_config")] }
        let same = twin.candidates.filter { keys.contains($0.key) }
        return same.allSatisfy(remedies.contains) ? nil : Proposal(symptom: twin, remedies: same)
    }
}
