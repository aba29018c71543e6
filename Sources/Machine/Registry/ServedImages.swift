import Foundation
import MachineHost

/// The storage of the image registry: the current container images, and all that were served before.
///
/// A service stays pinned to the digest of its image. After an upgrade, new machines still have to find the former build under it.
struct ServedImages {
    let folder: URL

    /// The names of the added sets, the newest last.
    private var record: URL { folder.appending(path: "added") }

    /// Adds the newest set of images, to which tags lead from then on. Also adds the sets that another release has built.
    ///
    /// - Parameter former: all earlier sets, the oldest first.
    func add(_ newest: URL, after former: [URL] = []) throws {
        let known = (try? String(contentsOf: record, encoding: .utf8))?.split(separator: "\n").map(String.init) ?? []
        let sets = former + [newest]
        let names = sets.map(\.lastPathComponent)
        guard known.last != names.last || !names.allSatisfy(known.contains) else { return }
        try MachineStore.makeFolder(folder)
        for set in sets where !known.contains(set.lastPathComponent) || set == newest { try add(set) }
        let all = known.filter { !names.contains($0) } + names
        try Data((all.joined(separator: "\n") + "\n").utf8).writePrivately(to: record)
    }

    private func add(_ set: URL) throws {
        let files = FileManager.default
        let source = set.appending(path: "registry")
        for path in try files.subpathsOfDirectory(atPath: source.path) {
            let (from, to) = (source.appending(path: path), folder.appending(path: path))
            var isFolder: ObjCBool = false
            guard files.fileExists(atPath: from.path, isDirectory: &isFolder) else { continue }
            if isFolder.boolValue {
                try files.createDirectory(at: to, withIntermediateDirectories: true)
            } else if path.contains("/_manifests/tags/") {
                // All other names contain the digest of their content.
                try Data(contentsOf: from).write(to: to, options: .atomic)
            } else if !files.fileExists(atPath: to.path) {
                // A link takes no room, but works only in the same file system.
                do { try files.linkItem(at: from, to: to) } catch { try Data(contentsOf: from).write(to: to, options: .atomic) }
            }
        }
    }
}
