import Foundation
import LabFile
import SwiftCSV

/// A file that names students: a plain list, a table from a spreadsheet or a learning platform, or the recipients of a mail.
struct StudentList {
    /// The headings of columns with names, and of others, in lower case and without accents.
    private static let nameHeadings: Set = [
        "name", "names", "full name", "first name", "firstname", "given name", "last name", "lastname", "family name", "surname",
        "student", "students", "student name", "participant", "participants", "nom", "prenom", "nom de famille", "etudiant",
        "eleve", "stagiaire", "vorname", "nachname", "familienname", "teilnehmer", "nombre", "apellido", "apellidos", "nome",
        "cognome",
    ]
    private static let otherHeadings: Set = [
        "e-mail", "email", "mail", "email address", "courriel", "id", "identifier", "nr", "no", "#",
    ]
    private static let groupHeadings: Set = ["group", "groupe", "gruppe", "grupo", "class", "section", "role"]
    /// Rows that Canvas adds to its export.
    private static let nonStudents: Set = ["points possible", "student, test"]
    /// The number of rows among which the headings are, after titles and comments.
    private static let headLength = 10

    let file: URL
    private let lines: [String]

    init(_ text: String, of file: URL) {
        self.file = file
        lines = text.nonEmptyLines.filter { line in
            let isComment = line.hasPrefix("```") || line.hasPrefix("#") && !line.contains(/^#(\d|\s*[,;\t]|[^\s#].*[,;\t])/)
            return !isComment && !line.lowercased().hasPrefix("sep=")
        }
    }

    /// Returns a name for each student.
    ///
    /// - Throws: `LabError` for a row that may or may not be a student.
    func names() throws -> [String] {
        guard let first = lines.first else { return [] }
        if let line = lines.first(where: { $0.contains(/^#[^\d\s,;]/) }) {
            throw refusal([line], "may be a student or a comment: remove the #, or put a space after it")
        }
        if let recipients = Self.recipients(in: lines.joined(separator: "\n")) { return recipients }
        var rows = try rows()
        if let index = try headingIndex(in: rows) {
            var columns = Self.nameColumns(rows[index])
            if columns.isEmpty {
                columns = rows[index].indices.filter { !Self.groupHeadings.contains(Self.plain(rows[index][$0])) }
            }
            let identifier = rows[index].firstIndex { Self.plain($0) == "identifier" }
            rows.removeFirst(index + 1)
            rows.removeAll { $0.contains { Self.nonStudents.contains(Self.plain($0)) } }
            if let last = rows.last, Self.isSum(last) { rows.removeLast() }
            return try rows.map { try name(in: $0, columns, identifier: identifier) }
        }
        if rows.count == 1, !first.contains("@"), rows[0].count > 2 { return rows[0] }
        if rows.count == 1, rows[0].count(where: Self.isAddress) == Self.width(rows[0]) { return rows[0] }
        if let row = rows.first(where: { $0.count(where: Self.isAddress) > 1 }) {
            throw refusal(row, "has several addresses: write one student on each line, or add a row of headings")
        }
        if let last = rows.last, Self.isSum(last) { rows.removeLast() }
        return rows.map(Self.name)
    }

    /// Reads `Anna <anna@example.org>; bob@example.org`; nil for other text.
    ///
    /// - Parameter splitsNames: true if a comma outside of quotes separates students, as it does in an argument.
    static func recipients(in text: String, splitsNames: Bool = false) -> [String]? {
        guard text.contains(/<[^<>@\s]+@[^<>\s]+>/) else { return nil }
        var (names, rest) = ([String](), text[...])
        let entry = /[\s,;]*(?:([^\s<>,;"@]+@[^\s<>,;"]+)(?=\s*[,;\n]|\s*$)|("[^"\n]*"|[^<>;\t\n"]*) *<([^<>@\s]+@[^<>\s]+)>)/
        while let match = rest.prefixMatch(of: entry) {
            let words = match.2 ?? ""
            let parts =
                splitsNames && !words.hasPrefix("\"") ? words.split(separator: ",", omittingEmptySubsequences: false) : [words]
            names += parts.dropLast().map { $0.trimmingCharacters(in: .whitespaces) }
            let name = (parts.last ?? "").trimmingCharacters(in: .whitespaces.union(["\""]))
            names.append(name.isEmpty ? String(match.1 ?? match.3 ?? "") : name)
            rest = rest[match.range.upperBound...]
        }
        return rest.allSatisfy { $0.isWhitespace || $0 == "," || $0 == ";" } ? names : nil
    }

    // MARK: Cells

    /// The separator of the headings, or else of the first line. In a plain list, a comma belongs to a name.
    private var separator: Character? {
        for line in lines.prefix(Self.headLength) {
            let found = ";\t,".first { line.contains($0) && Self.isHeading(Self.split(line, at: $0)) }
            if let found { return found }
        }
        let isTable = file.pathExtension.lowercased() == "csv" || lines[0].contains("@")
        return ";\t".first { lines[0].contains($0) } ?? (isTable ? "," : nil)
    }

    /// Returns the rows that have any content.
    private func rows() throws -> [[String]] {
        guard let separator else { return lines.map { [$0.trimmingCharacters(in: .whitespaces.union(["\""]))] } }
        let text = lines.joined(separator: "\n")
        var rows: [[String]]
        do {
            let table = try EnumeratedCSV(
                string: text, delimiter: CSVDelimiter(unicodeScalarLiteral: separator), loadColumns: false)
            rows = [table.header] + table.rows
            // The library takes the rest of the file for the content of a quote that is not closed.
            guard text.count(where: { $0 == "\"" }).isMultiple(of: 2) else { throw CSVParseError.quotation(message: "") }
        } catch {
            // A quote within a name, as in `Anna "Ann" Example`, is not CSV, but has only one meaning.
            let cells = text.split { $0 == separator || $0 == "\n" }
            guard !cells.contains(where: { $0.drop(while: \.isWhitespace).first == "\"" }) else {
                throw LabError(
                    "--students: a quote in \(file.relativePath) is not closed, or text follows it: save the file as CSV")
            }
            rows = lines.map { Self.split($0, at: separator) }
        }
        rows = rows.map { $0.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") } }
        return rows.filter { !$0.allSatisfy(\.isEmpty) }
    }

    private static func split(_ line: String, at separator: Character) -> [String] {
        line.split(separator: separator, omittingEmptySubsequences: false).map {
            $0.replacing("\"", with: "").trimmingCharacters(in: .whitespaces)
        }
    }

    // MARK: Headings

    /// Returns the last row of headings. The rows above it are titles or further headings.
    private func headingIndex(in rows: [[String]]) throws -> Int? {
        let candidates = rows.indices.prefix(Self.headLength).filter { index in
            // A word that recurs in its column, such as the role `Student`, is a value.
            let own = rows[index].enumerated().filter { column, cell in
                rows.count { $0.indices.contains(column) && $0[column] == cell } == 1
            }.map(\.element)
            return !rows[index].contains(where: Self.isAddress)
                && (index == 0 ? Self.isHeading(own) : !Self.nameColumns(own).isEmpty)
        }
        guard var last = candidates.first else { return Self.hasUnknownHeadings(rows) ? 0 : nil }
        for row in rows[..<last] where row.contains(where: Self.isAddress) || Self.width(row) >= Self.width(rows[last]) {
            throw refusal(rows[last], "looks like headings, but the row \"\(Self.text(row))\" is above it: remove one of them")
        }
        while candidates.contains(last + 1), Self.isHeading(rows[last + 1].filter { !$0.isEmpty }.prefix(1).map(\.self)) {
            last += 1
        }
        return last
    }

    /// Returns true if the first row has a word in a column in which all others have an address or a number.
    private static func hasUnknownHeadings(_ rows: [[String]]) -> Bool {
        guard rows.count > 1, !rows[0].contains(where: isValue) else { return false }
        return rows[0].indices.contains { column in
            !rows[0][column].isEmpty && rows.dropFirst().allSatisfy { $0.indices.contains(column) && isValue($0[column]) }
        }
    }

    private static func isHeading(_ cells: [String]) -> Bool {
        !nameColumns(cells).isEmpty || cells.map(plain).contains(where: otherHeadings.contains)
    }

    /// Returns the columns with known headings, or else the first whose heading begins like `Name of the student`.
    private static func nameColumns(_ cells: [String]) -> [Int] {
        let known = cells.indices.filter { nameHeadings.contains(plain(cells[$0])) }
        guard known.isEmpty else { return known }
        return cells.firstIndex { plain($0).starts(with: #/(name|nom|nombre|nome) (of|d[a-z]{1,4}) /#) }.map { [$0] } ?? []
    }

    private static func plain(_ heading: String) -> String {
        heading.lowercased().decomposedStringWithCanonicalMapping.unicodeScalars.filter(\.isASCII).map {
            $0 == "_" ? " " : String($0)
        }.joined()
    }

    // MARK: Students

    private func name(in row: [String], _ columns: [Int], identifier: Int?) throws -> String {
        let words = columns.filter(row.indices.contains).map { row[$0] }.filter { !$0.isEmpty }
        guard words.isEmpty else { return Self.name(in: words) }
        let other = row.first(where: Self.isAddress) ?? identifier.flatMap { row.dropFirst($0).first }
        guard let other, !other.isEmpty else { throw refusal(row, "has no name and no address: add one, or remove the row") }
        return other
    }

    private static func name(in row: [String]) -> String {
        let words = row.filter { !$0.isEmpty && !isValue($0) }
        return words.isEmpty ? row.first { !$0.isEmpty } ?? "" : words.joined(separator: " ")
    }

    /// Returns true for a row such as `Total,,4` below a table.
    private static func isSum(_ row: [String]) -> Bool {
        let text = row.map(plain).joined(separator: " ")
        return text.wholeMatch(of: #/\s*(grand total|total|totale|sum|summe|gesamt|count|anzahl|somme)[\s:.,0-9]*/#) != nil
    }

    private static func isAddress(_ cell: String) -> Bool { cell.contains("@") }
    private static func isValue(_ cell: String) -> Bool {
        isAddress(cell) || !cell.isEmpty && cell.trimmingPrefix("#").allSatisfy(\.isNumber) && cell != "#"
    }
    private static func width(_ row: [String]) -> Int { row.count { !$0.isEmpty } }
    private static func text(_ row: [String]) -> String { String(row.joined(separator: ", ").prefix(80)).printableLine }

    private func refusal(_ row: [String], _ reason: String) -> LabError {
        LabError("--students: in \(file.relativePath), the row \"\(Self.text(row))\" \(reason)")
    }
}
