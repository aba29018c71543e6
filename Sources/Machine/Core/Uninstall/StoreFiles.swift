import Foundation
import MachineHost
import MachineModel

/// Swarmlab's files in a store, in its image cache and in the user's settings.
///
/// The original docker-machine uses the same folders, and a user may have named any folder as the store. `OwnedFiles` decides what is ours.
public struct StoreFiles: Sendable {
    private let store: MachineStore
    /// The list of remote hosts.
    private let settings: URL?
    /// The folder of Docker's client, in which labs have had contexts.
    private let dockerSettings: URL?

    init(store: MachineStore, environment: [String: String]) {
        func folder(_ variable: String) -> URL? { environment[variable].flatMap { $0.hasPrefix("/") ? URL(filePath: $0) : nil } }
        self.store = store
        let configuration = folder("XDG_CONFIG_HOME") ?? folder("HOME")?.appending(path: ".config")
        settings = configuration?.appending(path: "swarmlab/settings.yaml")
        dockerSettings = folder("DOCKER_CONFIG") ?? folder("HOME")?.appending(path: ".docker")
    }

    /// The folders and the file that have something to remove.
    public var present: [URL] {
        let candidates = [
            (path: store.root, isUsed: store.withInstances().contains(where: Self.isUsed)),
            (path: store.cache, isUsed: !OwnedFiles(inCacheOf: store).isEmpty),
        ]
        return candidates.filter(\.isUsed).map(\.path) + [settings].compactMap(\.self).filter(Self.exists)
    }

    /// The names of the classes that this host has begun, or serves.
    var classes: [String] {
        let folder = store.root.appending(path: "classes")
        let entries = ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []).sorted()
        return entries.map { folder.appending(path: $0) }.filter { entry in
            entry.pathExtension == "json" || Self.exists(entry.appending(path: "roster.json"))
        }.map { $0.deletingPathExtension().lastPathComponent }
    }

    /// Removes the files, and then the folders that they leave empty.
    func remove(keepingCache: Bool) throws {
        if !keepingCache { try OwnedFiles(inCacheOf: store).remove() }
        for store in store.withInstances().reversed() { try OwnedFiles(in: store).remove() }
        if let settings, Self.exists(settings) {
            try FileManager.default.removeItem(at: settings)
            rmdir(settings.deletingLastPathComponent().path)
        }
        if let dockerSettings {
            for name in ["contexts/meta", "contexts/tls", "contexts", ""] { rmdir(dockerSettings.appending(path: name).path) }
        }
    }

    private static func isUsed(_ store: MachineStore) -> Bool {
        !OwnedFiles(in: store).isEmpty || !OwnedFiles.labs(in: store).isEmpty
    }

    private static func exists(_ file: URL) -> Bool { FileManager.default.fileExists(atPath: file.path) }
}
