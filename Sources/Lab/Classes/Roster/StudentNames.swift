import Foundation
import LabFile
import MachineModel

/// The students of a class, as trainers write them.
public enum StudentNames {
    static let maxCount = 500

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
        if let recipients = StudentList.recipients(in: text, splitsNames: true) { return recipients }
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
        guard let text = String(fileContent: data) else {
            throw LabError("--students: \(file.relativePath) is not UTF-8 text: save it as \"CSV UTF-8\"")
        }
        return try StudentList(text, of: file).names()
    }
}
