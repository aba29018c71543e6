import Foundation
import Yams

/// Reads the `expect` mapping of a step, and the values that several kinds of conditions have.
struct ExpectationReader {
    static let keys = Expectation.Key.allCases.map(\.rawValue)

    let findings: Findings
    /// Reports the variables in a text that the step does not know.
    let checkReferences: (String, Node) -> Void

    func read(_ node: Node, of stepName: String, isRun: Bool) -> Expectation {
        guard let reader = MappingReader(node, what: "\"expect\" of \(stepName)", keys: Self.keys, findings: findings) else {
            return Expectation()
        }
        let keys = Expectation.Key.allCases.filter { reader.has($0.rawValue) }
        for key in keys where key.needsCommand && !isRun {
            findings.error(reader.keyNode(key.rawValue), "\"\(key.rawValue)\" of \(reader.what) needs a \"run\"")
        }
        return Expectation(keys.compactMap { $0.kind.init($0.rawValue, of: reader, self) })
    }

    /// Reads texts that may contain variables.
    func texts(_ reader: MappingReader, _ key: String) -> [String] {
        guard let node = reader[key] else { return [] }
        let texts = findings.strings(node, "\"\(key)\" of \(reader.what)")
        texts.forEach { checkReferences($0, node) }
        return texts
    }

    /// Reads a pattern that may contain variables.
    func pattern(_ node: Node, _ what: String) -> Pattern? {
        findings.string(node, what).flatMap { pattern($0, at: node, what) }
    }

    func pattern(_ reader: MappingReader, _ key: String) -> Pattern? {
        reader[key].flatMap { pattern($0, "\"\(key)\" of \(reader.what)") }
    }

    /// Reads one pattern, or a list of them.
    func patterns(_ reader: MappingReader) -> [Pattern] {
        guard let node = reader["pattern"] else { return [] }
        let what = "\"pattern\" of \(reader.what)"
        return findings.strings(node, what).compactMap { pattern($0, at: node, what) }
    }

    private func pattern(_ text: String, at node: Node, _ what: String) -> Pattern? {
        checkReferences(text, node)
        do {
            return try Pattern(template: text)
        } catch {
            findings.error(node, "\(what) is not a regular expression: \(Findings.reason(error)) (in /\(text.prefix(80))/)")
            return nil
        }
    }

    /// Reads `3`, or a mapping with `exactly`, or `atLeast` and `atMost`.
    func count(_ node: Node, _ what: String) -> CountExpectation {
        if node.scalar != nil { return findings.integer(node, what, in: 0...1_000_000).map { .exactly($0) } ?? .init() }
        return MappingReader(node, what: what, keys: CountExpectation.keys, findings: findings).map(bounds) ?? .init()
    }

    func bounds(_ reader: MappingReader) -> CountExpectation {
        let range = 0...1_000_000
        if let exactly = reader.integer("exactly", in: range) {
            for key in ["atLeast", "atMost"] where reader.has(key) {
                findings.error(reader.keyNode(key), "\(reader.what) has both \"exactly\" and \"\(key)\"")
            }
            return .exactly(exactly)
        }
        let count = CountExpectation(atLeast: reader.integer("atLeast", in: range), atMost: reader.integer("atMost", in: range))
        if let low = count.atLeast, let high = count.atMost, low > high {
            findings.error(reader.node, "\(reader.what): atLeast \(low) is greater than atMost \(high)")
        }
        return count
    }

    /// Reads `COLUMN: text` and `COLUMN: /pattern/`.
    func cells(_ reader: MappingReader, _ key: String) -> [CellCondition] {
        guard let node = reader[key] else { return [] }
        return findings.pairs(node, "\"\(key)\" of \(reader.what)").compactMap { column, value in
            // `MANAGER STATUS:` without a value is an empty cell.
            let text = value.isNothing ? "" : findings.string(value, "column \"\(column)\" in \"\(key)\" of \(reader.what)")
            guard let text else { return nil }
            guard text.count > 2, text.hasPrefix("/"), text.hasSuffix("/") else {
                checkReferences(text, value)
                return CellCondition(column, .text(text))
            }
            return pattern(String(text.dropFirst().dropLast()), at: value, "column \"\(column)\"")
                .map { CellCondition(column, .pattern($0)) }
        }
    }
}
