import Foundation
import LabFile

/// The folder of one failure.
enum ArtifactFolder {
    /// Creates a folder that did not exist, so that several runs can use the same place at once: `NAME`, `NAME-2` and so on.
    static func create(_ name: String, in parent: URL) throws -> URL {
        try FileManager.default.createDirectory(at: parent, withIntermediateDirectories: true)
        let name = fileName(name)
        for number in 1...10000 {
            let folder = parent.appending(path: number == 1 ? name : "\(name)-\(number)", directoryHint: .isDirectory)
            do {
                try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
                return folder
            } catch  where FileManager.default.fileExists(atPath: folder.path) { continue }
        }
        throw LabError("\(parent.path) has too many folders called \(name); remove them")
    }

    /// Returns a name that every file system and CI system accepts.
    static func fileName(_ text: String) -> String {
        let allowed = String(text.map { $0.isLetter || $0.isNumber || "_.-".contains($0) ? $0 : " " })
        var name = allowed.replacing(/\ +/, with: "-").drop { "-.".contains($0) }
        // Linux limits names to 255 bytes.
        while name.utf8.count > 200 { name.removeLast() }
        return name.isEmpty ? "failure" : String(name)
    }
}
