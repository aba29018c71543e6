import Yams

/// Conditions on an output.
struct TextExpectation {
    var selection: OutputSelection
    /// The whole output, ignoring surrounding white space.
    var text: String?
    var contains: [String] = []
    var lacks: [String] = []
    var patterns: [Pattern] = []
    var lines: LinesExpectation?
}

extension TextExpectation: Condition {
    private static let keys = ["text", "contains", "lacks", "pattern", "lines"]
    static let mappings = ["text": keys, "lines": LinesExpectation.keys]

    /// Reads a text that the output must equal, or a mapping of conditions.
    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader) {
        guard let selection = OutputSelection(rawValue: key), let node = expect.raw(key) else { return nil }
        let what = "\"\(key)\" of \(expect.what)"
        if let scalar = node.scalar {
            // `stdout: ""` expects empty output; `stdout:` is a mistake.
            guard !node.isNothing else {
                reader.findings.error(node, "\(what) has no value; write \"\" for an empty output")
                return nil
            }
            reader.checkReferences(scalar.string, node)
            self.init(selection: selection, text: scalar.string)
            return
        }
        guard let text = MappingReader(node, what: what, keys: Self.keys, findings: reader.findings) else { return nil }
        self.init(
            selection: selection, text: reader.texts(text, "text").first, contains: reader.texts(text, "contains"),
            lacks: reader.texts(text, "lacks"), patterns: reader.patterns(text),
            lines: text["lines"].flatMap { LinesExpectation($0, "\"lines\" of \(what)", reader) })
    }

    var texts: [String] {
        [text ?? ""] + contains + lacks + (patterns + [lines?.matching, lines?.each].compactMap(\.self)).map(\.text)
    }

    func mismatches(_ outcome: Outcome, _ fill: Fill) throws -> [Mismatch] {
        let actual = outcome.text(selection).withPlainSpaces
        var found: [Mismatch] = []
        let subject = selection == .output ? "the output" : selection.rawValue
        func add(_ words: String, _ but: String? = nil) {
            found.append(
                Mismatch(expected: words, actual: but ?? "it is \(actual.trimmed.isEmpty ? "empty" : actual.trimmed.quoted())"))
        }
        if let text = try text.map(fill), text.trimmed != actual.trimmed {
            add(text.trimmed.isEmpty ? "\(subject) to be empty" : "\(subject) to be \(text.trimmed.quoted())")
        }
        for part in try contains.map(fill) where !actual.contains(part) { add("\(subject) to contain \(part.quoted())") }
        for part in try lacks.map(fill) where actual.contains(part) {
            add("\(subject) not to contain \(part.quoted())", "it does")
        }
        for pattern in try patterns.map({ try $0.filled(fill) }) where try !pattern.matches(actual) {
            add("\(subject) to match /\(pattern.text)/")
        }
        return try found + (lines?.mismatches(actual.nonEmptyLines, subject, fill) ?? [])
    }
}

/// Conditions on the lines of an output. Empty lines do not count.
struct LinesExpectation: Sendable, Equatable {
    var count = CountExpectation()
    /// Counts only lines that match.
    var matching: Pattern?
    /// Every counted line must match.
    var each: Pattern?
}

extension LinesExpectation {
    fileprivate static let keys = CountExpectation.keys + ["matching", "each"]

    fileprivate init?(_ node: Node, _ what: String, _ reader: ExpectationReader) {
        guard node.scalar == nil else {
            self.init(count: reader.count(node, what))
            return
        }
        guard let lines = MappingReader(node, what: what, keys: Self.keys, findings: reader.findings) else { return nil }
        self.init(count: reader.bounds(lines), matching: reader.pattern(lines, "matching"), each: reader.pattern(lines, "each"))
    }

    fileprivate func mismatches(_ all: [String], _ subject: String, _ fill: Fill) throws -> [Mismatch] {
        let matching = try matching?.filled(fill)
        let each = try each?.filled(fill)
        let lines = try all.filter { try matching?.matches($0) ?? true }
        var found: [Mismatch] = []
        if !count.holds(for: lines.count) {
            let words = "\(count.description) lines in \(subject)" + (matching.map { " that match /\($0.text)/" } ?? "")
            let but = matching == nil ? "there are \(lines.count)" : "there are \(lines.count) of \(all.count) lines"
            found.append(Mismatch(expected: words, actual: but))
        }
        if let each, lines.isEmpty, found.isEmpty, !count.namesZero {
            found.append(Mismatch(expected: "lines in \(subject) that match /\(each.text)/", actual: "there are none"))
        }
        if let each, let odd = try lines.first(where: { try !each.matches($0) }) {
            found.append(Mismatch(expected: "every line in \(subject) to match /\(each.text)/", actual: "one is \(odd.quoted())"))
        }
        return found
    }
}
