import Foundation
import MachineModel

/// A directory that Swarmlab deletes with everything in it. A mark shows that Swarmlab created it, because its name proves nothing.
package struct OwnedFolder: Sendable {
    package let url: URL
    /// Recognizes the content of a directory that an earlier release created without a mark.
    private let isUnmarkedOriginal: @Sendable (StoredFile) -> Bool

    private static let mark = ".swarmlab"

    /// The images that were loaded for one lab.
    package static func loadedImages(_ url: URL) -> OwnedFolder {
        OwnedFolder(url: url) { folder in
            let hasImages = folder["machines"].isFile || folder["docker"]["registry"]["v2"].isFolder
            return hasImages && Set(folder.children.map(\.name)).isSubset(of: ["machines", "docker"])
        }
    }

    /// The files of a command that runs with a lab.
    package static func commandRun(_ url: URL) -> OwnedFolder {
        OwnedFolder(url: url) { folder in folder["run.json"].hasKeys("id", "process", "session") || folder["lock"].isLock }
    }

    /// An entry of a ``ParkingLot``.
    package static func parkedMachines(_ url: URL) -> OwnedFolder {
        OwnedFolder(url: url) { folder in folder.isNamed(#/[0-9a-f]{12}/#) && folder["machines"].isFolder }
    }

    /// The copy of a remote machine's keys.
    package static func remoteKeys(_ url: URL) -> OwnedFolder {
        OwnedFolder(url: url) { folder in
            let names = Set(folder.children.map(\.name))
            let hasClientCertificate = folder["cert.pem"].certificate?.range(of: Data(".<bootstrap>".utf8)) != nil
            let hasPinnedMachine = folder["known_hosts"].text?.wholeMatch(of: #/[\d.]+ ssh-.+\n?/#) != nil
            return (hasClientCertificate || hasPinnedMachine)
                && names.isSubset(of: ["ca.pem", "cert.pem", "key.pem", "id_rsa", "known_hosts"])
        }
    }

    /// True if the directory exists and is Swarmlab's.
    package var isOwned: Bool {
        let folder = StoredFile(url)
        return folder.isFolder && (folder[Self.mark].isFile || isUnmarkedOriginal(folder))
    }

    /// Creates and marks the directory, unless Swarmlab owns it already.
    ///
    /// - Throws: `MachineError.failed` if it contains someone else's files.
    package func create() throws {
        // Another process may be creating it, too, and writes the mark first.
        guard StoredFile(url).children.isEmpty || isOwned else {
            throw MachineError.failed(
                "cannot use \(url.path), because it contains files that Swarmlab did not create: move it, or choose another store"
            )
        }
        try MachineStore.makeFolder(url)
        try Data().write(to: url.appending(path: Self.mark))
    }

    /// Does nothing if the directory is missing or someone else's.
    package func remove() throws {
        guard isOwned else { return }
        // The mark goes last, so that the next attempt finds what an interruption leaves.
        try Data().write(to: url.appending(path: Self.mark))
        for entry in StoredFile(url).children where entry.name != Self.mark { try FileManager.default.removeItem(at: entry.url) }
        try FileManager.default.removeItem(at: url)
    }
}
