/// Trials of one kind that happen at the same time. Only those of services have company.
struct Round: Sendable, Hashable {
    /// At least one.
    let trials: [Trial]

    init(_ trials: [Trial]) { self.trials = trials }
    init(_ trial: Trial) { trials = [trial] }

    /// The trial that stands for all in what they have in common.
    var first: Trial { trials[0] }
    var kind: Trial.Kind { first.kind }
    var services: [String] { trials.compactMap(\.service) }
    /// The value of `--only` that chooses these trials.
    var id: String { trials.map(\.id).joined(separator: ",") }
    var title: String { trials.map(\.title).listed }
}

extension [String] {
    /// The words as a list in a sentence, such as `a, b and c`.
    var listed: String { count < 2 ? joined() : dropLast().joined(separator: ", ") + " and " + self[count - 1] }
}
