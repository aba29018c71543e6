import Foundation
import LabFile

/// Compares with the keys of running labs from 9c9f9315, which have no observation.
enum StoredStageKey {
    /// Returns the inputs of the stored key that have changed. Its files are the sources, and those that the command named.
    static func changes(from stored: StageKey, to current: StageKey, in lab: Workspace) -> [String] {
        var key = current
        for name in current.changes(among: stored) {
            let file = lab.file.deletingLastPathComponent().resolving(name)
            guard file.isFile, let content = try? SourceTree(file, without: lab.file) else { continue }
            key.add(name, content.digest)
        }
        return key.changes(among: stored)
    }
}
