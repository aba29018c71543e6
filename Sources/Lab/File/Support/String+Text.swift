import Foundation

extension String {
    /// Formats the text for messages: in quotes, on one line, truncated.
    package func quoted(limit: Int = 120) -> String {
        let flat = replacing("\n", with: "⏎")
        return flat.count <= limit ? "\"\(flat)\"" : "\"\(flat.prefix(limit))…\""
    }

    /// Returns at most `limit` characters. An ellipsis marks the cut, so that ``Secrets`` recognizes the start of a secret before it.
    package func truncated(to limit: Int) -> String { count <= limit ? self : "\(prefix(limit - 1))…" }

    package var nonEmptyLines: [String] { split { $0.isNewline }.map(String.init).filter { !$0.allSatisfy(\.isWhitespace) } }

    /// The text with no-break spaces replaced, as in lab files (``LabFileText``).
    var withPlainSpaces: String {
        contains("\u{A0}") || contains("\u{202F}") ? replacing(#/[\u{A0}\u{202F}]/#, with: " ") : self
    }
}
