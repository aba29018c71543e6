import Foundation
import LabCore
import LabFile

/// The report as one page without scripts, in the design of a lab's page.
struct HTMLReport {
    let report: SurvivalReport
    let style: String
    /// Relative to the page.
    let overrideFile: String?

    /// Reads the style sheets that come with the programs.
    static func readStyle() throws -> String {
        guard let folder = ShippedFiles.folder("page", with: "report.css") else {
            throw LabError("the file page/report.css of Swarmlab is missing: install it again")
        }
        return try ["style.css", "report.css"].map { try String(contentsOf: folder.appending(path: $0), encoding: .utf8) }
            .joined()
    }

    var text: String {
        let state = report.exitStatus == 0 ? report.qualification == nil ? "survived" : "unknown" : "failed"
        let headings: [Markup] = report.columns.map { "<span>\($0)</span>" }
        let page: Markup = """
            <!DOCTYPE html>
            <!-- \(ReportFiles.signature) -->
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>Does \(report.stack.name) survive?</title><style>\(Markup(stringLiteral: style))</style></head>
            <body class="report"><header><h1>Does \(report.stack.name) survive?</h1><p id="notice">\(report.setting)</p></header>
            <main><p class="conclusion \(state)">\(report.conclusion)</p>
            <div class="reservations">\(list(report.objections))</div>
            \(report.cards.map(card))
            \(adviceSummary)
            <h2>Trials</h2>
            <p class="legend">\(legend)</p>
            <div class="columns"><span></span><span></span>\(headings)</div>
            \(report.results.map(trial))
            \(list(report.plan.twins.map { "Left out: \($0.trial.title), which cannot differ from \"\($0.same.title)\"" }))
            <h2>Method</h2>\(list(report.reservations + report.origin + report.notes))
            <h2>Checked</h2>\(list(report.coverage))
            </main></body></html>

            """
        return page.source(masking: report.distinctiveSecrets)
    }

    private func list(_ notes: [String]) -> Markup {
        "<ul class=\"notes\">\(notes.map { note -> Markup in "<li>\(note)</li>" })</ul>"
    }

    private var legend: [Markup] {
        let entries = [
            ("good", "answered"), ("mixed", "some failed"), ("bad", "all failed"), ("starting", "task starts"),
            ("running", "task runs"),
            ("running broken", "broken release"),
        ]
        return entries.map {
            #"<span><svg viewBox="0 0 20 12"><rect class="\#($0)" x="1" y="1" width="18" height="10" rx="2"/></svg>\#($1)</span>"#
        }
    }

    private func card(_ card: Card) -> Markup {
        let rows: [Markup] = card.rows.map { row in
            let lines: [Markup] =
                row.label == "proved" ? card.proofs.map(comparison) : row.lines.map { #"<p class="\#(row.label)">\#($0)</p>"# }
            return "<dt>\(row.label)</dt><dd>\(lines)</dd>"
        }
        return """
            <section class="cause \(card.cause.isFatal ? "failed" : "unknown")">
            <h3><b>\(card.mark)</b> <code>\(card.location)</code> \(card.cause.headline)</h3><dl>\(rows)</dl></section>
            """
    }

    private var adviceSummary: Markup {
        guard let summary = report.adviceSummary else { return "" }
        let file: Markup = overrideFile.map { #" The changes are in <a href="./\#($0)">\#($0)</a>."# } ?? ""
        return #"<p class="summary">\#(summary).\#(file)</p>"#
    }

    private func comparison(_ proof: Proof) -> Markup {
        let span = max(proof.symptom.before.duration, proof.after.duration).seconds
        let charts: [Markup] = [("Before", proof.symptom.before), ("After", proof.after)].map { title, result in
            "<h4>\(title)</h4>\(TimelineChart(result: result, probes: report.survey.probes, minimum: span).markup)"
        }
        return "<details><summary>\(proof.comparison)</summary>\(charts)</details>"
    }

    private func trial(_ result: TrialResult) -> Markup {
        let verdict = report.verdict(of: result)
        let figures: [Markup] = report.figures(of: result).map { "<span>\($0)</span>" }
        let events: [Markup] = result.timeline.events.map { "<li><time>\($0.time) s</time>\($0.text)</li>" }
        let chart: Markup = result.error == nil ? TimelineChart(result: result, probes: report.survey.probes).markup : ""
        var comments = report.comments(on: result)
        if !result.company.isEmpty { comments.append("At the same time as for \(result.company.listed)") }
        if verdict == .survived, result.tally.failed > 0 {
            let limit = report.maxOutage.map { "the outage is within \($0.brief)" } ?? "no --max-outage is set"
            comments.append(
                "Requests have failed, but all is back, and "
                    + (result.trial.kind == .blackout ? "no stack answers while all machines are off" : limit))
        }
        return """
            <section class="trial \(verdict.rawValue)">
            <div class="columns"><b>\(verdict.rawValue)</b><h3>\(result.trial.title)</h3>\(figures)</div>
            \(list(comments))\(chart)
            <details><summary>Events</summary><ol>\(events)</ol></details></section>
            """
    }
}
