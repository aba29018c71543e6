import LabCompose

/// Remedies that have cured a symptom in a repeated trial, and none of which can be left out.
struct Proof: Sendable {
    let symptom: Symptom
    let remedies: [Remedy]
    let after: TrialResult

    /// Tries all candidates together, then leaves out one after the other.
    ///
    /// - Parameter run: does a trial with changed settings.
    /// - Returns: nil if the candidates do not help.
    static func find(for symptom: Symptom, run: (Trial, StackOverride) async throws -> TrialResult) async throws -> Proof? {
        func attempt(_ remedies: [Remedy]) async throws -> Proof {
            Proof(
                symptom: symptom, remedies: remedies, after: try await run(symptom.trial, StackOverride(remedies.map(\.override)))
            )
        }
        let all = try await attempt(symptom.candidates)
        var best = symptom.isBetter(all.after, than: symptom.before) ? all : nil
        // A remedy can also spoil the others, as start-first does where no node has room.
        let mayBeSpoilt = all.after.error != nil && !all.after.isBusy || symptom.isBetter(symptom.before, than: all.after)
        guard best != nil || mayBeSpoilt else { return nil }
        for remedy in symptom.candidates {
            let rest = (best ?? all).remedies.filter { $0 != remedy }
            guard !rest.isEmpty else { continue }
            let smaller = try await attempt(rest)
            guard symptom.isBetter(smaller.after, than: symptom.before) else { continue }
            if best.map({ symptom.isBetter($0.after, than: smaller.after) }) != true { best = smaller }
        }
        guard let best, symptom.damages(in: best.after).weight == symptom.damages(in: symptom.before).weight else { return best }
        // Fewer failed requests may be the effect of a quieter computer, so the trial runs once more without the change.
        let control = try await run(symptom.trial, StackOverride())
        return control.error == nil && symptom.isBetter(best.after, than: control) ? best : nil
    }

    /// Tries the cure of an update on the rollback that it stands for, which saves a second search.
    func transferred(to twin: Symptom, run: (Trial, StackOverride) async throws -> TrialResult) async throws -> Proof? {
        let keys = remedies.flatMap { [$0.key, $0.key.replacing("update_config", with: "rollback_config")] }
        let same = twin.candidates.filter { keys.contains($0.key) }
        guard !same.isEmpty else { return nil }
        let after = try await run(twin.trial, StackOverride(same.map(\.override)))
        guard twin.isBetter(after, than: twin.before) else { return try await Self.find(for: twin, run: run) }
        return Proof(symptom: twin, remedies: same, after: after)
    }
}

/// A remedy with its line, and the trials that prove it.
struct Advice: Sendable {
    let remedy: Remedy
    let place: ComposePlace?
    let proofs: [Proof]

    /// Returns one advice for each proved remedy, in the order of the file.
    static func all(from proofs: [Proof], for stack: Stack) -> [Advice] {
        var seen = Set<Remedy>()
        return proofs.flatMap(\.remedies).filter { seen.insert($0).inserted }.map { remedy in
            Advice(
                remedy: remedy, place: stack.place(of: remedy.key, in: remedy.service),
                proofs: proofs.filter { $0.remedies.contains(remedy) })
        }.sorted {
            ($0.place?.file.path ?? "", $0.place?.line ?? 0, $0.remedy.key) < (
                $1.place?.file.path ?? "", $1.place?.line ?? 0, $1.remedy.key
            )
        }
    }
}
