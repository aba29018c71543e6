import Foundation
import Yams

/// Reads and validates lab files.
public enum TopologyReader {
    /// Limits the cost of hostile input.
    static let sizeLimit = 1 << 20
    private static let tooLarge = "the file is larger than 1 MiB"

    /// Reads the text of a lab file.
    ///
    /// - Returns: the topology, or nil if there are errors, and all diagnostics in file order.
    public static func read(_ text: String) -> (topology: Topology?, diagnostics: [Diagnostic]) {
        guard text.utf8.count <= 2 * sizeLimit else { return (nil, [.init(line: 1, column: 1, tooLarge)]) }
        let plain: String
        do { plain = try LabFileText.clean(text) } catch { return (nil, [error]) }
        let findings = Findings(text: plain)
        let topology = compose(plain, findings).flatMap { LabFileReader(findings).read($0) }
        return (findings.hasErrors ? nil : topology, findings.sorted)
    }

    /// Reads a lab file.
    ///
    /// - Throws: ``InvalidLabFile`` with all errors, or the error of reading the file.
    public static func read(file: URL) throws -> (topology: Topology, text: String, warnings: [Diagnostic]) {
        if let lesson = try ForeignLesson.read(file) { return (lesson.topology, lesson.labFile, []) }
        let text = try text(of: file)
        let (topology, diagnostics) = read(text)
        guard let topology else { throw InvalidLabFile(file: file.relativePath, diagnostics: diagnostics) }
        return (topology, text, diagnostics)
    }

    /// Reads a text file of any usual encoding.
    ///
    /// - Throws: ``InvalidLabFile`` if it is too large or no text, or the error of reading the file.
    package static func text(of file: URL) throws -> String {
        let handle = try FileHandle(forReadingFrom: file)
        defer { try? handle.close() }
        let data = try handle.read(upToCount: sizeLimit + 1) ?? Data()
        guard data.count <= sizeLimit else {
            throw InvalidLabFile(file: file.relativePath, diagnostics: [.init(line: 1, column: 1, tooLarge)])
        }
        do { return try LabFileText.decode(data) } catch {
            throw InvalidLabFile(file: file.relativePath, diagnostics: [error])
        }
    }

    private static func compose(_ text: String, _ findings: Findings) -> Node? {
        if let advice = OtherFileFormat.advice(text: text) {
            findings.add(.error, nil, advice)
            return nil
        }
        if let problem = YAMLLimits.problem(in: text) {
            findings.add(.error, line: problem.line, column: problem.column, problem.message)
            return nil
        }
        do {
            guard let root = try Yams.compose(yaml: text), !root.isNothing else {
                findings.add(.error, nil, "the file is empty; a lab needs at least \"name\" and \"machines\"")
                return nil
            }
            if let advice = OtherFileFormat.advice(root: root) {
                findings.error(root, advice)
                return nil
            }
            return root
        } catch let error as YamlError {
            report(error, in: text, findings)
        } catch {
            findings.add(.error, nil, "the file is not YAML: \(error)")
        }
        return nil
    }

    private static func report(_ error: YamlError, in text: String, _ findings: Findings) {
        switch error {
        case .scanner(let context, let problem, let mark, _), .parser(let context, let problem, let mark, _),
            .composer(let context, let problem, let mark, _):
            if let cause = cause(near: mark.line, in: text) {
                return findings.add(.error, line: cause.line, column: cause.column, "the file is not YAML: \(cause.message)")
            }
            let context = context.map { "\($0.text.trimmingCharacters(in: .whitespaces)): " } ?? ""
            findings.add(.error, mark, "the file is not YAML: \(context)\(problem)")
        case .duplicatedKeysInMapping(let duplicates, let context):
            let key = duplicates.first ?? ""
            findings.add(
                .error, line: secondLine(of: key, after: context.mark, in: text) ?? context.mark.line,
                column: context.mark.column,
                "duplicate key \"\(key)\": already defined on line \(context.mark.line)")
        default:
            findings.add(.error, nil, "the file is not YAML: \(error)")
        }
    }

    /// Finds a character that people overlook, in the line of a syntax error or above it.
    private static func cause(near line: Int, in text: String) -> (line: Int, column: Int, message: String)? {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        for number in [line, line - 1] where lines.indices.contains(number - 1) {
            let line = lines[number - 1]
            let column = { (index: String.Index) in line[..<index].unicodeScalars.count + 1 }
            if let tab = line.prefix(while: { " \t-".contains($0) }).firstIndex(of: "\t") {
                return (number, column(tab), "there is a tab in the indentation of this line: replace it by spaces")
            }
            if let mistake = TypographicMistake(line: line) { return (number, column(mistake.index), mistake.message) }
        }
        return nil
    }

    /// Returns the line of a duplicate key. The parser only reports the first occurrence.
    private static func secondLine(of key: String, after mark: Mark, in text: String) -> Int? {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        for (index, line) in lines.enumerated().dropFirst(mark.line) {
            let indent = line.prefix { $0 == " " }.count
            let rest = line.dropFirst(indent)
            if indent + 1 == mark.column, rest.hasPrefix(key), rest.dropFirst(key.count).drop(while: { $0 == " " }).first == ":" {
                return index + 1
            }
        }
        return nil
    }
}
