import Foundation
import LabFile
import MachineModel

/// The students of a class, as trainers write them.
public enum StudentNames {
    static let maxCount = 500

    /// The headings of columns with names, and of others, in lower case and without accents.
    private static let nameHeadings: Set = [
        "name", "names", "full name", "first name", "firstname", "given name", "last name", "lastname", "family name", "surname",
        "student", "students", "student name", "participant", "participants", "nom", "prenom", "nom de famille", "etudiant",
        "eleve",
        "stagiaire", "vorname", "nachname", "familienname", "teilnehmer", "nombre", "apellido", "apellidos", "nome", "cognome",
    ]
    private static let otherHeadings: Set = ["e-mail", "email", "mail", "email address", "courriel", "id", "nr", "no", "#"]

    /// Reads a number, names separated by commas or semicolons, or a file with a student on each line.
    public static func read(_ text: String) throws -> [String] {
        if let count = Int(text) {
            guard (1...maxCount).contains(count) else {
                throw LabError("--students must be between 1 and \(maxCount), not \(count)")
            }
            return Array(repeating: "", count: count)
        }
        let file = URL(filePath: text)
        let names = try file.isFile ? names(in: file) : names(inArgument: text)
        let clean = names.map { $0.trimmingCharacters(in: .whitespaces.union(["\""])).printableLine }.filter { !$0.isEmpty }
        guard !clean.isEmpty, clean.count <= maxCount else { throw LabError("--students: \(text) names \(clean.count) students") }
        return clean.map { String($0.prefix(60)) }
    }

    private static func names(inArgument text: String) throws -> [String] {
        let names = text.split { $0 == "," || $0 == ";" || $0.isNewline }.map(String.init)
        let folder = URL(filePath: text).deletingLastPathComponent()
        let files = ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []).filter {
            folder.appending(path: $0).isFile
        }
        let meant = Spelling.closest(to: URL(filePath: text).lastPathComponent, among: files)
        let isPath = text.contains("/") || text.lowercased().contains(#/\.(txt|text|csv|tsv|tab|lst|list|md|xlsx?|ods|numbers)$/#)
        guard isPath || names.count == 1 && meant != nil && text.count > 6 else { return names }
        throw LabError(
            "--students: there is no file \(text)" + (meant.map { "; did you mean \($0)?" } ?? "")
                + (isPath ? "" : " For one student of this name, add a comma"))
    }

    private static func names(in file: URL) throws -> [String] {
        let data = try FileHandle(forReadingFrom: file).read(upToCount: 1 << 20) ?? Data()
        guard !data.starts(with: "PK\u{3}\u{4}".utf8), !data.starts(with: [0xD0, 0xCF]),
            let text = (try? LabFileText.decode(data)) ?? String(data: data, encoding: .windowsCP1252), !text.contains("\u{0}")
        else { throw LabError("--students: \(file.relativePath) is not text: save it as CSV") }
        let lines = String(text.trimmingPrefix("\u{FEFF}")).nonEmptyLines.filter { !$0.lowercased().hasPrefix("sep=") }
        guard let first = lines.first else { return [] }
        let isTable = file.pathExtension.lowercased() == "csv" || first.contains("@") || isHeading(cells(of: first, at: ","))
        // In a plain list, a comma belongs to a name.
        let separator: Character = ";\t".first { first.contains($0) } ?? (isTable ? "," : "\n")
        var rows = lines.map { cells(of: $0, at: separator) }
        if isHeading(rows[0]) {
            let columns = rows.removeFirst().enumerated().filter { nameHeadings.contains(plain($1)) }.map(\.offset)
            if !columns.isEmpty { rows = rows.map { row in columns.filter(row.indices.contains).map { row[$0] } } }
        } else if rows.count == 1, !first.contains("@"), rows[0].count > 2 {
            return rows[0]
        }
        return rows.map { row in
            let words = row.filter { !$0.contains("@") && !$0.allSatisfy(\.isNumber) }
            return words.isEmpty ? row.first { !$0.isEmpty } ?? "" : words.joined(separator: " ")
        }
    }

    private static func isHeading(_ cells: [String]) -> Bool {
        cells.map(plain).contains { nameHeadings.contains($0) || otherHeadings.contains($0) }
    }

    private static func plain(_ heading: String) -> String {
        heading.lowercased().decomposedStringWithCanonicalMapping.unicodeScalars.filter(\.isASCII).map {
            $0 == "_" ? " " : String($0)
        }.joined()
    }

    /// Splits a line of CSV (RFC 4180).
    private static func cells(of line: String, at separator: Character) -> [String] {
        var (cells, isQuoted, last) = ([""], false, Character?.none)
        for character in line {
            if character == "\"" {
                if last == "\"", !isQuoted { cells[cells.count - 1].append(character) }
                isQuoted.toggle()
            } else if character == separator, !isQuoted {
                cells.append("")
            } else {
                cells[cells.count - 1].append(character)
            }
            last = character
        }
        return cells.map { $0.trimmingCharacters(in: .whitespaces) }
    }
}
