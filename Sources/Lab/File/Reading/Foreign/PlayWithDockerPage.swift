import Foundation

/// Reads pages of the Play-with-Docker training site: Markdown with front matter, and code blocks that name a terminal.
enum PlayWithDockerPage {
    /// Returns nil for another text, such as a lab file in a code block.
    static func read(_ file: URL) throws -> ForeignLesson? {
        let source = try ForeignLesson.text(of: file)
        var text = source
        var settings: [String: String] = [:]
        if let match = source.prefixMatch(of: #/(?s)\s*---\n(.*?)\n---\n/#) {
            for line in match.1.split(separator: "\n") {
                let halves = line.split(separator: ":", maxSplits: 1).map { $0.trimmingCharacters(in: .whitespaces) }
                if halves.count == 2 { settings[halves[0]] = halves[1].trimmingCharacters(in: ["\"", "'"]) }
            }
            text = String(source[match.range.upperBound...])
        }
        let named = source.matches(of: #/\.term([1-9])/#).compactMap { Int($0.1) }.max() ?? 0
        guard named > 0 else {
            guard settings["layout"] != nil else { return nil }
            throw InvalidLabFile(
                file: file.relativePath,
                diagnostics: [
                    .init(
                        line: 1, column: 1, "this page has no commands for a terminal (```.term1), so it is not a lesson for lab")
                ])
        }
        let machines = (1...max(named, min(Int(settings["terms"] ?? "") ?? 1, 9))).map { "node\($0)" }
        let name = ForeignLesson.name(file.deletingPathExtension().lastPathComponent)
        let title = settings["title"] ?? name
        var lesson = ForeignLesson(
            name: name, title: title, machines: machines, sections: sections(of: converted(text, machines), title))
        lesson.completeJoins()
        return lesson
    }

    /// Splits the page at its headings of the second level.
    private static func sections(of text: String, _ title: String) -> [ForeignLesson.Section] {
        var sections = [ForeignLesson.Section(title: title, text: "")]
        var isCode = false
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            if line.drop(while: \.isWhitespace).hasPrefix("```") { isCode.toggle() }
            if !isCode, let match = line.wholeMatch(of: #/##?\s+(.+?)\s*#*/#) {
                sections.append(.init(title: LessonText.plain(match.1), text: ""))
            } else {
                sections[sections.count - 1].text += line + "\n"
            }
        }
        return sections.filter { !$0.text.allSatisfy(\.isWhitespace) }
    }

    /// Lists the choices of a quiz, and folds its answer away.
    private static func quiz(_ lines: Substring) -> String {
        let choices = lines.split(separator: "\n").map { (text: "- \($0.dropFirst(6))\n", isRight: $0.dropFirst(3).first != " ") }
        let answer = choices.filter(\.isRight).map(\.text).joined()
        return "\n\(choices.map(\.text).joined())\n<details><summary>Answer</summary>\n\n\(answer)\n</details>\n"
    }

    private static func converted(_ text: String, _ machines: [String]) -> String {
        func machine(_ number: Substring?) -> String { machines[min(number.flatMap { Int($0) } ?? 1, machines.count) - 1] }
        var text = ForeignLesson.withoutOwnMarks(text)
        text = text.replacing(#/(?m)^([ \t]*)```[ \t]*\.term([1-9])[^\n]*/#) { "\($0.1)```bash on=\(machine($0.2))" }
        // A link to a published port.
        text = text.replacing(#/\]\(([^)]*)\)((?:\{:[^}]*\})+)/#) { match in
            guard let port = match.2.firstMatch(of: #/data-port="?([0-9]+)/#) else { return "](\(match.1))" }
            let number = match.2.firstMatch(of: #/term([1-9])/#)?.1
            return "](http://${machine.\(machine(number)).ip}:\(port.1)\(match.1.hasPrefix("/") ? String(match.1) : "/"))"
        }
        text = text.replacing(#/(?s)\{%.*?%\}|<!--.*?-->/#, with: "")
        text = text.replacing(#/(?m)(?:^[-*] [(\[][ xX][)\]] [^\n]*(?:\n|$)){2,}/#) { quiz($0.0) }
        return text.replacing(#/(?m)^[ \t]*\{:[^}]*\}[ \t]*\n|\{:[^}]*\}/#, with: "")
    }
}
