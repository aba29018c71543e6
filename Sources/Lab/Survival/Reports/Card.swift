/// A cause in the words that all forms of the report share.
struct Card {
    struct Row {
        let label: String
        /// At least one.
        let lines: [String]
    }

    let cause: Cause

    /// Further harm only has the name of its trial.
    private static let maxHarms = 3

    var mark: String { cause.isFatal ? "FAIL" : "warn" }
    /// The file and the line; empty for a cause in no service.
    var location: String { (cause.advice.first?.place ?? cause.place)?.text ?? "" }
    var title: String { (location.isEmpty ? "" : "\(location)  ") + cause.headline }

    /// The proofs of the advice, each once.
    var proofs: [Proof] {
        var seen = Set<String>()
        return cause.advice.flatMap(\.proofs).filter { $0.symptom.cause == cause.kind || cause.kind == .killed }
            .filter { seen.insert($0.comparison).inserted }
    }

    var rows: [Row] {
        [
            Row(label: "harm", lines: harms), Row(label: "change", lines: changes),
            Row(label: "proved", lines: proofs.map(\.comparison)),
            Row(label: "untried", lines: cause.advice.isEmpty ? cause.suggestions : []),
            Row(label: "repeat", lines: cause.trials.prefix(1).map { "--only \($0.id) --keep" }),
        ].filter { !$0.lines.isEmpty }
    }

    private var harms: [String] {
        let trials = cause.trials
        guard !trials.isEmpty else { return cause.harms.map(\.text) }
        let seen = trials.prefix(Self.maxHarms).map { trial in
            "\(trial.title): " + cause.harms.filter { $0.trial == trial }.map(\.text).joined(separator: "; ")
        }
        let rest = trials.dropFirst(Self.maxHarms).map(\.id)
        return seen + (rest.isEmpty ? [] : ["also in \(rest.listed)"])
    }

    private var changes: [String] {
        cause.advice.flatMap { advice in
            let place = advice.location == location ? "" : " (\(advice.location))"
            return [advice.instructions[0] + place] + advice.instructions.dropFirst().map { "by hand: \($0)" }
        }
    }
}

extension SurvivalReport {
    var cards: [Card] { causes.map(Card.init) }
}
