import Foundation

/// Shows the failed steps of a run on the pages of GitHub Actions.
public struct GitHubReport: Sendable {
    let lab: Workspace
    /// The checkout. GitHub finds a file by its path in there.
    let checkout: String?
    let summary: URL?

    /// - Returns: nil outside of GitHub Actions.
    public init?(_ lab: Workspace, environment: [String: String]) {
        guard environment["GITHUB_ACTIONS"] == "true" else { return nil }
        self.lab = lab
        checkout = environment["GITHUB_WORKSPACE"].flatMap { $0.isEmpty ? nil : $0 }
        summary = environment["GITHUB_STEP_SUMMARY"].flatMap { $0.isEmpty ? nil : URL(filePath: $0) }
    }

    /// Returns the command that shows a failed step beside its line; nil for other steps.
    public func annotation(for result: StepResult) -> String? {
        guard result.hasFailed else { return nil }
        let file = (result.script ?? lab.file).path
        let shown = checkout.flatMap { file.hasPrefix($0 + "/") ? String(file.dropFirst($0.count + 1)) : nil } ?? file
        let line = result.script == nil && result.line > 0 ? result.line : 1
        let title = "Lab \(lab.name), step \(result.number): \(result.name)"
        return "::error file=\(Self.property(shown)),line=\(line),title=\(Self.property(title))::"
            + Self.data((result.reasons + [result.refusals].compactMap(\.self)).joined(separator: "\n"))
    }

    /// Adds a table to the summary of the job.
    public func addSummary(_ report: RunReport) throws {
        guard let summary else { return }
        var text = "### Lab \(Self.cell(report.title)): \(report.exitStatus == 0 ? "passed" : "failed")\n\n"
        text += "| step | result | time | |\n|---|---|--:|---|\n"
        for result in report.results {
            let reason = result.verdict.reason.map { Self.cell(String($0.prefix(300))) } ?? ""
            text +=
                "| \(result.number). \(Self.cell(result.name)) | \(result.verdict.name) | \(result.duration.brief) | \(reason) |\n"
        }
        try Self.append(text, to: summary)
    }

    /// Adds a section of Markdown to a file.
    package static func append(_ text: String, to summary: URL) throws {
        if !FileManager.default.fileExists(atPath: summary.path) { try Data().write(to: summary) }
        let file = try FileHandle(forWritingTo: summary)
        defer { try? file.close() }
        try file.seekToEnd()
        try file.write(contentsOf: Data((text + "\n").utf8))
    }

    private static func data(_ text: String) -> String {
        text.replacing("%", with: "%25").replacing("\r", with: "%0D").replacing("\n", with: "%0A")
    }

    private static func property(_ text: String) -> String {
        data(text).replacing(":", with: "%3A").replacing(",", with: "%2C")
    }

    /// The text as a cell of a Markdown table, without markup.
    package static func cell(_ text: String) -> String {
        text.map { character in
            if character.isNewline { return " " }
            return character.isASCII && (character.isPunctuation || character.isSymbol) && !"-.,:;/%()\"'".contains(character)
                ? "\\\(character)" : String(character)
        }.joined()
    }
}
