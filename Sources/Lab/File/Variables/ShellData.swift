import Foundation
import Processes

/// Inserts values into a shell command as data: the shell does not run them, whatever they contain.
///
/// In most places, a reference to a shell variable stands for the value. Where the shell replaces no variables, the value itself is
/// inserted, so that `echo '${x}'` prints it. If the quoted text is a script for another shell (`sh -c '…'`, `ssh HOST '…'`), this
/// script defines the variables again. Where a program may run the text as code, the reference remains.
struct ShellData {
    /// The values by shell variable.
    let values: [String: String]

    /// Linux allows 128 KiB for each variable of a new process. The shell keeps larger values to itself.
    private static let exportLimit = 120_000

    /// Returns the name of the shell variable for a variable of the lab.
    static func variable(for name: String) -> String {
        "LAB_VALUE_" + name.map { $0.isLetter || $0.isNumber ? String($0) : "_" }.joined()
    }

    /// Returns true if a reference to a shell variable would reach a program as it is, without the value.
    static func loses(_ variable: String, in command: String) -> Bool {
        QuotedShellText.all(in: command).contains { text in
            let quoted = String(command[text.range])
            return text.use == .script ? loses(variable, in: quoted) : text.use == .unknown && quoted.contains("${\(variable)}")
        }
    }

    /// - Parameter command: contains references to the shell variables.
    func inserted(into command: String) -> String {
        var result = ""
        // The part of the result in which this shell replaces variables.
        var own = ""
        var position = command.startIndex
        for text in QuotedShellText.all(in: command) {
            let before = command[position..<text.range.lowerBound]
            let quoted = inserted(into: text, of: command)
            result += before + quoted
            own += text.use == .script ? before : before + quoted
            position = text.range.upperBound
        }
        result += command[position...]
        own += command[position...]
        let assignments = values.filter { own.contains("${\($0.key)}") }.sorted { $0.key < $1.key }.map { name, value in
            let isExported = value.utf8.count < Self.exportLimit
            return "\(isExported ? "export " : "")\(name)=\(ShellWord.quote(value))\n"
        }
        return assignments.joined() + result
    }

    private func inserted(into text: QuotedShellText, of command: String) -> String {
        let old = String(command[text.range])
        guard old.contains("${LAB_VALUE_") else { return old }
        let new =
            switch text.use {
            case .data: replaced(in: old) { _ in true }
            case .script: inserted(into: old)
            case .code: replaced(in: old, where: Self.isPlain)
            case .unknown: old
            }
        // A line of the value must not end the document.
        if let end = text.hereDocumentEnd {
            return new.split(separator: "\n").contains { $0.drop { $0 == "\t" } == end } ? old : new
        }
        return new.replacing("'", with: "'\\''")
    }

    private func replaced(in text: String, where isAllowed: (String) -> Bool) -> String {
        text.replacing(#/\$\{(LAB_VALUE_[A-Za-z0-9_]+)\}/#) { match in
            values[String(match.1)].flatMap { isAllowed($0) ? $0 : nil } ?? String(match.0)
        }
    }

    /// Returns true if the value ends no string in any usual language.
    private static func isPlain(_ value: String) -> Bool {
        value.allSatisfy { $0.isLetter || $0.isNumber || " ?&@%+=:,./-_".contains($0) }
    }
}
