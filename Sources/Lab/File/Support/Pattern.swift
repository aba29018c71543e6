import Foundation

/// A regular expression in ICU syntax. `^` and `$` match at every line, as in grep.
public struct Pattern: Sendable, Equatable {
    public let text: String
    private let expression: NSRegularExpression

    /// - Throws: ``PatternError`` if `text` is not a valid regular expression.
    public init(_ text: String) throws {
        self.text = text
        // ICU compiles recursively, so the length must be limited.
        guard text.utf16.count <= 2000 else { throw PatternError(reason: "it is longer than 2000 characters") }
        do {
            expression = try NSRegularExpression(pattern: text, options: [.anchorsMatchLines])
        } catch {
            throw PatternError(reason: Self.reason(of: text))
        }
    }

    /// The first group of the first match, or the whole match if there is no group.
    public func firstValue(in text: String) -> String? { values(in: text, limit: 1).first }

    public func matches(_ text: String) -> Bool { !values(in: text, limit: 1).isEmpty }

    /// The values of all matches, as in ``firstValue(in:)``.
    public func values(in text: String, limit: Int = .max) -> [String] {
        var values: [String] = []
        expression.enumerateMatches(in: text, range: NSRange(text.startIndex..., in: text)) { match, _, stop in
            guard let match else { return }
            let group = match.numberOfRanges > 1 && match.range(at: 1).location != NSNotFound ? 1 : 0
            if let range = Range(match.range(at: group), in: text) { values.append(String(text[range])) }
            if values.count >= limit { stop.pointee = true }
        }
        return values
    }

    public static func == (left: Pattern, right: Pattern) -> Bool { left.text == right.text }

    /// Explains common mistakes, because the error of ICU gives no reason.
    private static func reason(of text: String) -> String {
        var depth = 0
        var inSet = false
        var escaped = false
        for character in text {
            if escaped { escaped = false; continue }
            switch character {
            case "\\": escaped = true
            case "[" where !inSet: inSet = true
            case "]": inSet = false
            case "(" where !inSet: depth += 1
            case ")" where !inSet:
                depth -= 1
                if depth < 0 { return "unmatched \")\"; write \\) for the character" }
            default: break
            }
        }
        if escaped { return "it ends in a single backslash" }
        if inSet { return "unclosed \"[\"; write \\[ for the character" }
        if depth > 0 { return "unclosed \"(\"; write \\( for the character" }
        if let first = text.first, "*+?".contains(first) {
            return "nothing before \"\(first)\" to repeat; write \\\(first) for the character"
        }
        return "check its brackets, braces and repetitions"
    }
}

public struct PatternError: Error, Sendable {
    public let reason: String
}
