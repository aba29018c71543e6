import MachineModel
import Yams

/// Collects all errors and warnings of a file, so that they can be reported together.
final class Findings {
    private var diagnostics: [Diagnostic] = []
    private let lines: [Substring]

    init(text: String) { lines = text.split(separator: "\n", omittingEmptySubsequences: false) }

    var hasErrors: Bool { diagnostics.contains { $0.severity == .error } }

    /// All diagnostics in file order, without warnings about places that have errors.
    var sorted: [Diagnostic] {
        let errors = diagnostics.filter { $0.severity == .error }
        return diagnostics.filter { found in
            found.severity == .error || !errors.contains { ($0.line, $0.column) == (found.line, found.column) }
        }.sorted()
    }

    func error(_ node: Node, _ message: String) {
        let mistake = node.scalar.flatMap { $0.style == .plain ? TypographicMistake(value: $0.string) : nil }
        add(.error, node.mark, message + (mistake.map { "; \($0.message)" } ?? ""))
    }

    func warning(_ node: Node, _ message: String) { add(.warning, node.mark, message) }

    /// Warns of a typographic character in a shell command.
    func checkTypography(ofCommand node: Node) {
        guard let scalar = node.scalar, let mark = node.mark, let mistake = TypographicMistake(command: scalar.string) else {
            return
        }
        var line = mark.line
        if scalar.style == .literal || scalar.style == .folded {
            line += 1 + scalar.string[..<mistake.index].count { $0.isNewline }
        }
        let column = lines.indices.contains(line - 1) ? lines[line - 1].firstIndex(of: mistake.character) : nil
        add(
            .warning, line: line, column: column.map { lines[line - 1][..<$0].unicodeScalars.count + 1 } ?? mark.column,
            mistake.message)
    }

    func add(_ severity: Diagnostic.Severity, _ mark: Mark?, _ message: String) {
        add(severity, line: mark?.line ?? 1, column: mark?.column ?? 1, message)
    }

    func add(_ severity: Diagnostic.Severity, line: Int, column: Int, _ message: String) {
        diagnostics.append(.init(severity, line: line, column: column, message))
    }
}

/// Readers for single values. They report invalid values.
extension Findings {
    /// Accepts any scalar, because `8080` and `true` are valid texts in YAML without quotes.
    func string(_ node: Node, _ what: String) -> String? {
        guard let scalar = node.scalar else {
            error(node, "\(what) must be a text, not \(node.kind)")
            return nil
        }
        guard !node.isNothing else {
            error(node, "\(what) has no value")
            return nil
        }
        if scalar.style == .plain, let mistake = TypographicMistake(value: scalar.string) { warning(node, mistake.message) }
        return scalar.string
    }

    func integer(_ node: Node, _ what: String, in range: ClosedRange<Int>) -> Int? {
        guard let scalar = node.scalar, let value = Int(scalar.string) else {
            error(node, "\(what) must be a whole number, not \(node.kind)")
            return nil
        }
        guard range.contains(value) else {
            error(node, "\(what) must be between \(range.lowerBound) and \(range.upperBound), not \(value)")
            return nil
        }
        return value
    }

    /// Reads a size in MB.
    func size(_ node: Node, _ what: String, in range: ClosedRange<Int>) -> Int? {
        guard let size = node.scalar.flatMap({ Int(megabytes: $0.string) }) else {
            error(node, "\(what) must be a size in MB such as 768, or 2G, not \(node.kind)")
            return nil
        }
        guard range.contains(size) else {
            error(node, "\(what) must be between \(range.lowerBound) and \(range.upperBound) MB, not \(size)")
            return nil
        }
        return size
    }

    func parsed<Value>(_ node: Node, _ what: String, _ parse: (String) throws -> Value) -> Value? {
        do { return try string(node, what).map(parse) } catch {
            self.error(node, "\(what): \(error)")
            return nil
        }
    }

    func duration(_ node: Node, _ what: String) -> Duration? {
        guard let text = node.scalar?.string, let duration = Duration(lab: text) else {
            error(node, "\(what) must be a duration such as 500ms, 10s, 2m or 1m30s, not \(node.kind)")
            return nil
        }
        return duration
    }

    func choice<Choice: RawRepresentable & CaseIterable>(_ node: Node, _ what: String, _ type: Choice.Type) -> Choice?
    where Choice.RawValue == String {
        let names = type.allCases.map(\.rawValue)
        guard let text = node.scalar?.string, let choice = Choice(rawValue: text) ?? Choice(rawValue: text.lowercased()) else {
            let meant = node.scalar.flatMap { Spelling.closest(to: $0.string, among: names) }
            error(
                node,
                "\(what) must be \(names.joined(separator: " or ")), not \(node.kind)"
                    + (meant.map { "; did you mean \"\($0)\"?" } ?? ""))
            return nil
        }
        return choice
    }

    func strings(_ node: Node, _ what: String) -> [String] {
        guard case .sequence(let sequence) = node else { return string(node, what).map { [$0] } ?? [] }
        return sequence.compactMap { string($0, "an entry of \(what)") }
    }

    func stringMap(_ node: Node, _ what: String) -> [String: String] {
        var values: [String: String] = [:]
        for (key, value) in pairs(node, what) {
            // `label:` without a value is an empty label.
            guard !value.isNothing else { values[key] = ""; continue }
            guard let text = string(value, "\"\(key)\" in \(what)") else { continue }
            values[key] = text
        }
        return values
    }

    /// Returns the entries of a mapping with arbitrary keys, in file order.
    func pairs(_ node: Node, _ what: String) -> [(String, Node)] {
        guard case .mapping(let mapping) = node else {
            error(node, "\(what) must be a mapping, not \(node.kind)")
            return []
        }
        return mapping.compactMap { key, value in
            guard let name = key.scalar?.string else {
                error(key, "a key must be a word, not \(key.kind)")
                return nil
            }
            return (name, value)
        }
    }

    /// Reads a text, or a mapping from languages to texts.
    func localizedText(_ node: Node, _ what: String) -> LocalizedText? {
        guard case .mapping = node else { return string(node, what).map { LocalizedText($0) } }
        let versions = languages(node, what).compactMap { language, node in
            string(node, "\"\(language)\" in \(what)").map { LocalizedText.Version(language: language, text: $0) }
        }
        return versions.isEmpty ? nil : LocalizedText(versions: versions)
    }

    /// Reads the keys of such a mapping.
    func languages(_ node: Node, _ what: String) -> [(String, Node)] {
        pairs(node, what).compactMap { name, value in
            let language = LocalizedText.code(name)
            let parts = language.split(separator: "-", omittingEmptySubsequences: false)
            guard (2...3).contains(parts.first?.count ?? 0),
                language.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") })
            else {
                error(value, "\"\(name)\" in \(what) is not a language; use a code such as en or fr")
                return nil
            }
            return (language, value)
        }
    }

    static func reason(_ error: any Error) -> String { (error as? PatternError)?.reason ?? "\(error)" }
}

extension Node {
    /// True for an empty value: `key:`, `~` or `null`.
    var isNothing: Bool {
        guard let scalar else { return false }
        return scalar.style == .plain && ["", "~", "null", "Null", "NULL"].contains(scalar.string)
    }

    /// A description of the node for messages.
    var kind: String {
        switch self {
        case .mapping: "a mapping"
        case .sequence: "a list"
        case .alias: "an alias"
        case .scalar(let scalar):
            if isNothing {
                "empty"
            } else if scalar.string.count > 40 || scalar.string.contains("\n") {
                "a long text"
            } else {
                "\"\(scalar.string)\""
            }
        }
    }
}
