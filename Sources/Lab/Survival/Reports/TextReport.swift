import MachineModel

extension SurvivalReport {
    /// The report for a terminal. Names and messages of services contain no control characters.
    package var text: String {
        var lines = ["\(stack.name) on \(setting)", ""]
        let marks: [Verdict: String] = [.survived: "ok", .unknown: "?", .failed: "FAIL", .error: "ERROR"]
        let rows = results.map {
            [marks[verdict(of: $0), default: ""], $0.trial.title.printableLine]
                + figures(of: $0)
        }
        let table = [["", "", "failed requests", "outage", "back after"]] + rows
        let widths = table[0].indices.map { column in table.map { $0[column].count }.max() ?? 0 }
        for (row, comments) in zip(table, [[]] + results.map(comments)) where !results.isEmpty {
            let cells = row.enumerated().map { column, cell in
                let padding = String(repeating: " ", count: widths[column] - cell.count)
                return column < 2 ? cell + padding : padding + cell
            }
            lines.append((cells + (comments.isEmpty ? [] : [comments.joined(separator: "; ")])).joined(separator: "  "))
        }
        if !plan.twins.isEmpty {
            lines.append("Left out, because they cannot differ: " + plan.twins.map(\.trial.id).joined(separator: ", "))
        }
        for advice in advice {
            lines += ["", "\(advice.location)  \(advice.headline)"]
            lines += advice.instructions.enumerated().map { ($0 == 0 ? "    change  " : "            ") + $1 }
            lines += advice.proofs.map { "    tried   \($0.comparison)" }
        }
        lines += [""] + notes + objections + [conclusion]
        return lines.map(\.printableLine).joined(separator: "\n")
    }
}
