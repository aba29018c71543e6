import LabCompose

/// Remedies that have cured a symptom in a repeated trial, and none of which can be left out.
struct Proof: Sendable {
    let symptom: Symptom
    let remedies: [Remedy]
    let after: TrialResult

    /// Does a trial with changed settings.
    typealias Run = (Trial, StackOverride) async throws -> TrialResult

    /// Tries all candidates together, then leaves out one after the other.
    ///
    /// - Returns: nil if the candidates do not help.
    static func find(for symptom: Symptom, run: Run) async throws -> Proof? {
        try await smallest(of: attempt(symptom.candidates, for: symptom, run: run), run: run)
    }

    /// Leaves out each remedy that an attempt with all candidates does not need.
    private static func smallest(of all: Proof, run: Run) async throws -> Proof? {
        let symptom = all.symptom
        var best = all.helps ? all : nil
        // A remedy can also spoil the others, as start-first does where no node has room.
        let mayBeSpoilt = all.after.error != nil || symptom.isBetter(symptom.before, than: all.after)
        guard best != nil || mayBeSpoilt else { return nil }
        for remedy in symptom.candidates {
            let rest = (best ?? all).remedies.filter { $0 != remedy }
            guard !rest.isEmpty else { continue }
            let smaller = try await attempt(rest, for: symptom, run: run)
            if smaller.helps, best.map({ symptom.isBetter($0.after, than: smaller.after) }) != true { best = smaller }
        }
        return try await best?.confirmed(by: run)
    }

    /// Tries the cure of an update on the rollback that it stands for, which saves a second search.
    func transferred(to twin: Symptom, run: Run) async throws -> Proof? {
        let keys = remedies.flatMap { [$0.key, $0.key.replacing("update_config", with: "rollback_config")] }
        let same = twin.candidates.filter { keys.contains($0.key) }
        guard !same.isEmpty else { return nil }
        let proof = try await Self.attempt(same, for: twin, run: run)
        if proof.helps { return try await proof.confirmed(by: run) }
        return try await same == twin.candidates ? Self.smallest(of: proof, run: run) : Self.find(for: twin, run: run)
    }

    private var helps: Bool { symptom.isBetter(after, than: symptom.before) }

    private static func attempt(_ remedies: [Remedy], for symptom: Symptom, run: Run) async throws -> Proof {
        Proof(symptom: symptom, remedies: remedies, after: try await run(symptom.trial, StackOverride(remedies.map(\.override))))
    }

    /// Runs the trial once more without the change if only the requests are better, which may be the effect of a quieter computer.
    private func confirmed(by run: Run) async throws -> Proof? {
        guard symptom.damages(in: after).weight == symptom.damages(in: symptom.before).weight else { return self }
        let control = try await run(symptom.trial, StackOverride())
        return control.error == nil && symptom.isBetter(after, than: control) ? self : nil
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
