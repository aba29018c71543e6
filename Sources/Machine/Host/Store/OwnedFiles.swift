import Foundation
import MachineModel

/// The files that Swarmlab may delete from a directory that the user has chosen, such as a store or an image cache.
///
/// That directory may be a project with its own `labs/` or `hosts`. An entry is therefore listed only if its mark or its content shows
/// that Swarmlab wrote it, and the directories around the entries are removed only when they are empty.
package struct OwnedFiles: Sendable {
    /// Each is deleted with its content, in this order.
    private var entries: [URL] = []
    /// The directories that may also have other entries, the innermost first.
    private var sharedFolders: [URL] = []

    package var isEmpty: Bool { entries.isEmpty }

    /// Deletes the entries, and then the shared directories that are empty.
    ///
    /// - Throws: `MachineError.failed` if an entry cannot be deleted.
    package func remove() throws {
        for entry in entries {
            do { try FileManager.default.removeItem(at: entry) } catch CocoaError.fileNoSuchFile {
                continue
            } catch {
                throw MachineError.failed(
                    "cannot remove \(entry.path): \(error.localizedDescription) If root has created files there, remove it with sudo"
                )
            }
        }
        for folder in sharedFolders { rmdir(folder.path) }
    }

    /// Adds those entries of a shared directory that are Swarmlab's. Call it for inner directories first.
    mutating func add(in folder: StoredFile, where isOwned: (StoredFile) -> Bool = { _ in false }) {
        guard folder.isFolder else { return }
        let owned = folder.children.filter(isOwned)
        // A lock may be the proof for the entries beside it.
        entries += (owned.filter { !$0.name.hasSuffix("lock") } + owned.filter { $0.name.hasSuffix("lock") }).map(\.url)
        sharedFolders.append(folder.url)
    }
}
