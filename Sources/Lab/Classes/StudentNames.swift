import Foundation
import LabFile
import MachineCore

/// The students of a class, as trainers write them.
public enum StudentNames {
    static let maxCount = 500

    /// Reads a number, names separated by commas, or a file with a name on each line.
    public static func read(_ text: String) throws -> [String] {
        if let count = Int(text) {
            guard (1...maxCount).contains(count) else {
                throw LabError("--students must be between 1 and \(maxCount), not \(count)")
            }
            return Array(repeating: "", count: count)
        }
        var names = text.split(separator: ",")
        if !text.contains(","), FileManager.default.fileExists(atPath: text) {
            let content = try LabFileText.decode(Data(contentsOf: URL(filePath: text)))
            names = content.split(whereSeparator: \.isNewline).map { $0.drop { $0 == "\u{FEFF}" } }
        }
        let clean = names.map { $0.trimmingCharacters(in: .whitespaces.union(["\""])).printableLine }.filter { !$0.isEmpty }
        guard !clean.isEmpty, clean.count <= maxCount else { throw LabError("--students: \(text) names \(clean.count) students") }
        return clean.map { String($0.prefix(60)) }
    }
}
