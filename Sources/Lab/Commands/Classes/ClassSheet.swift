import Foundation
import LabClasses
import LabFile

/// A sheet to print and cut: the address and the key of each student.
struct ClassSheet {
    private let plan: ClassPlan

    init(_ plan: ClassPlan) { self.plan = plan }

    /// Writes the sheet beside the plan, and a copy into the current folder: browsers from snaps cannot read hidden folders.
    ///
    /// - Returns: the copy, if it can be written.
    func write(for plans: ClassPlans) throws -> URL {
        let stored = try write(to: plans.sheet(plan.name))
        return (try? write(to: URL(filePath: "\(plan.name)-keys.html").absoluteURL)) ?? stored
    }

    /// Only the user can read the file.
    private func write(to file: URL) throws -> URL {
        unlink(file.path)
        guard FileManager.default.createFile(atPath: file.path, contents: Data(html.utf8), attributes: [.posixPermissions: 0o600])
        else { throw LabError("cannot write \(file.path)") }
        return file
    }

    var html: String {
        let phrases = Phrases(language: plan.language)
        let cards = plan.students.map { card($0, phrases) }.joined()
        return """
            <!DOCTYPE html>
            <html lang="\(plan.language.hasPrefix("fr") ? "fr" : "en")">
            <meta charset="utf-8">
            <title>\(plan.name.xmlEscaped)</title>
            <style>
            body { font: 12pt sans-serif; margin: 0; display: grid; grid-template-columns: 1fr 1fr }
            article { border: 1px dashed #999; padding: 1em; break-inside: avoid }
            h2 { margin: 0 }
            p { margin: .4em 0 }
            code { font-size: 15pt; font-weight: bold }
            small { color: #444 }
            </style>
            \(cards)</html>

            """
    }

    private func card(_ student: ClassPlan.Student, _ phrases: Phrases) -> String {
        let host = plan.hosts.first { $0.name == student.host }
        let others = plan.hosts.filter { $0.name != student.host && !$0.address.isEmpty }.map { $0.address.xmlEscaped }
        let middle = student.key.index(student.key.startIndex, offsetBy: student.key.count / 2)
        let title = student.name.isEmpty ? "\(student.number)" : "\(student.number) · \(student.name.xmlEscaped)"
        var lines = [
            "<h2>\(title)</h2>", "<p>\(phrases.openAddress)<br><code>\((host?.address ?? "").xmlEscaped)</code></p>",
            "<p>\(phrases.enterKey)<br><code>\(student.key[..<middle])-\(student.key[middle...])</code></p>",
        ]
        if plan.certificate == nil {
            lines.append(
                "<p><small>\(phrases.browserWarning) \(String((host?.fingerprint ?? "").prefix(23)).xmlEscaped).</small></p>")
        }
        if !others.isEmpty { lines.append("<p><small>\(phrases.otherAddresses) \(others.joined(separator: ", ")).</small></p>") }
        return "<article>\n\(lines.joined(separator: "\n"))\n</article>\n"
    }
}
