import Foundation
import MachineModel

/// Converts lab files as editors, browsers and chats save them into plain YAML. Lines keep their numbers.
package enum LabFileText {
    /// Decodes a text file.
    ///
    /// - Throws: ``Diagnostic`` with the place of the first byte that is not text.
    package static func decode(_ data: Data) throws(Diagnostic) -> String {
        if let text = String(fileContent: data) { return text }
        let valid = String(decoding: data, as: UTF8.self).unicodeScalars.prefix { $0 != "\u{FFFD}" && $0 != "\0" }
        let (line, column) = position(of: valid.endIndex, in: valid)
        throw Diagnostic(
            line: line, column: column,
            "the file is not UTF-8 text: save it with the encoding UTF-8")
    }

    /// Replaces line ends and spaces of other kinds, and removes invisible characters and the code fence around a copied text.
    ///
    /// - Throws: ``Diagnostic`` if the text has a control character or several code blocks.
    static func clean(_ text: String) throws(Diagnostic) -> String {
        var result = String.UnicodeScalarView()
        var last: Unicode.Scalar?
        let scalars = text.unicodeScalars
        for index in scalars.indices {
            let scalar = scalars[index]
            switch scalar {
            case "\n" where last == "\r": break
            case "\n", "\r": result.append("\n")
            case "\t", " "..."~": result.append(scalar)
            // Byte order mark, zero width space and word joiner.
            case "\u{FEFF}", "\u{200B}", "\u{2060}": break
            default:
                let properties = scalar.properties
                let isText = properties.generalCategory != .control && !properties.isNoncharacterCodePoint
                // The next line character is a line break in YAML.
                guard isText || scalar == "\u{85}" else {
                    let (line, column) = position(of: index, in: scalars[...])
                    let code = String(format: "U+%04X", scalar.value)
                    throw Diagnostic(line: line, column: column, "the file is not text: delete the character \(code) here")
                }
                result.append(properties.generalCategory == .spaceSeparator ? " " : scalar)
            }
            last = scalar
        }
        return try withoutFence(String(result))
    }

    /// Keeps the first code block of a text in Markdown.
    private static func withoutFence(_ text: String) throws(Diagnostic) -> String {
        guard text.contains("```") || text.contains("~~~") else { return text }
        var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        guard let first = lines.firstIndex(where: { !$0.allSatisfy(\.isWhitespace) }) else { return text }
        // Lines without indentation cannot belong to a command of the lab. Lists indent the whole block.
        let indentation = lines[first].prefix { $0 == " " }
        let isIndented = isFence(lines[first].dropFirst(indentation.count))
        let fences = lines.indices.filter { index in
            let start = isIndented ? indentation : ""
            return lines[index].hasPrefix(start) && isFence(lines[index].dropFirst(start.count))
        }
        guard let opening = fences.first else { return text }
        guard fences.count <= 2 else {
            throw Diagnostic(line: fences[2] + 1, column: 1, "a second code block begins here: keep only the block with the lab")
        }
        // A single fence without text above it begins the block.
        let isOpening = fences.count == 2 || opening == first
        let block = isOpening ? (opening + 1)..<(fences.dropFirst().first ?? lines.count) : 0..<opening
        for index in lines.indices where !block.contains(index) { lines[index] = "" }
        return lines.joined(separator: "\n")
    }

    /// Returns true for a line such as "```" or "```yaml".
    private static func isFence(_ line: Substring) -> Bool {
        guard line.hasPrefix("```") || line.hasPrefix("~~~") else { return false }
        return line.drop { $0 == "`" || $0 == "~" }.allSatisfy { $0.isLetter || $0.isWhitespace }
    }

    /// Returns the line and the column of an index. Both start at 1.
    private static func position(of index: String.Index, in text: Substring.UnicodeScalarView) -> (Int, Int) {
        let lines = String(Substring(text[..<index])).split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        return (max(lines.count, 1), (lines.last?.unicodeScalars.count ?? 0) + 1)
    }
}

extension Diagnostic: Error {}
