import LabCompose

/// Remedies that have cured a symptom in a repeated trial.
struct Proof: Sendable {
    let symptom: Symptom
    let remedies: [Remedy]
    let after: TrialResult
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
