import Foundation
import LabCore
import MachineModel

extension SurvivalReport {
    /// The report for a terminal. Names and messages of services contain no control characters.
    package var text: String {
        var lines: [String] = []
        for card in cards {
            lines.append("\(card.mark)  \(card.title)")
            for row in card.rows {
                lines += row.lines.enumerated().map {
                    "      " + ($0 == 0 ? row.label : "").padding(toLength: 9, withPad: " ", startingAt: 0) + $1
                }
            }
            lines.append("")
        }
        if let adviceSummary { lines += [adviceSummary, ""] }
        lines += ["\(stack.name) on \(setting)"] + origin + [""]
        let table =
            [["", ""] + columns] + results.map { [verdict(of: $0).mark, $0.trial.title.printableLine] + figures(of: $0) }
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
        lines += ["", "Checked:"] + coverage.map { "    \($0)" }
        lines += [""] + notes + reservations + objections + [conclusion]
        let secrets = distinctiveSecrets
        return lines.map { secrets.masking($0).printableLine }.joined(separator: "\n")
    }

    /// The report for the summary of a job in CI.
    package var markdown: String {
        let secrets = distinctiveSecrets
        func escaped(_ text: String) -> String { GitHubReport.cell(secrets.masking(text).printableLine) }
        func row(_ cells: [String]) -> String { "| " + cells.map(escaped).joined(separator: " | ") + " |" }
        func list(_ items: [String]) -> [String] { items.map { "* " + escaped($0) } + [""] }
        var lines = ["### " + escaped(conclusion), ""]
        for card in cards {
            lines += ["#### " + escaped("\(card.mark): \(card.title)"), ""]
            lines += list(card.rows.flatMap { row in row.lines.map { "\(row.label): \($0)" } })
        }
        lines += ["#### Trials", ""] + list(objections + [adviceSummary].compactMap(\.self))
        lines += [row(["", "trial"] + columns + [""]), "|---|---|" + columns.map { _ in "--:|" }.joined() + "---|"]
        lines += results.map {
            row([verdict(of: $0).mark, $0.trial.title] + figures(of: $0) + [comments(on: $0).joined(separator: "; ")])
        }
        lines += [""] + list(reservations + [setting] + origin + coverage + notes)
        return lines.joined(separator: "\n")
    }
}
