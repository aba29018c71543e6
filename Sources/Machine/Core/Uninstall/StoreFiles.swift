import Foundation
import MachineHost
import MachineModel
import MachineRegistry

/// Swarmlab's files in a store, in its image cache and in the user's settings.
///
/// The original docker-machine uses the same folders, and a user may have named any folder as the store. So only known names are removed.
public struct StoreFiles: Sendable {
    private static let ofStore: Set = [
        ".certs.lock", ".claim.lock", ".hosts.lock", ".instance", ".parking.lock", "classes", "closed", "course.page.html",
        "finished-lessons.json", "hosts", "hosts.json", "labs", "loaded", "networks", "parked", "pytest", "pytest.lock",
        "registry", RegistrySettings.fileName, "trusted-lessons", "uploads",
    ]
    private static let ofCache: Set = [
        "acceleration.json", "digests", "engines", "images", "kernel.json", "loaded", "registry", "served", "systems",
        "test-mirror",
    ]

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
            (path: store.root, isUsed: store.withInstances().contains { !ownFiles(in: $0).isEmpty }),
            (path: store.cache, isUsed: !cacheFiles.isEmpty),
        ]
        return candidates.filter(\.isUsed).map(\.path) + [settings].compactMap(\.self).filter(Self.exists)
    }

    /// The names of the classes that this host has begun, or serves.
    var classes: [String] {
        guard Self.isStore(store) else { return [] }
        return Self.entries(of: store.root.appending(path: "classes")).filter { entry in
            entry.pathExtension == "json" || Self.exists(entry.appending(path: "roster.json"))
        }.map { $0.deletingPathExtension().lastPathComponent }
    }

    /// Returns the names of a store's labs. Each has a file `labs/NAME.json`.
    static func labs(in store: MachineStore) -> [String] {
        guard isStore(store) else { return [] }
        return entries(of: store.root.appending(path: "labs")).filter { $0.pathExtension == "json" }
            .map { $0.deletingPathExtension().lastPathComponent }.filter { !$0.contains(".") }
    }

    /// Removes the files, and then the folders that they leave empty.
    func remove(keepingCache: Bool) throws {
        if !keepingCache {
            try cacheFiles.forEach(Self.remove)
            rmdir(store.cache.path)
        }
        for store in store.withInstances().reversed() {
            try ownFiles(in: store).forEach(Self.remove)
            for folder in [store.machines, store.root.appending(path: "instances"), store.root] { rmdir(folder.path) }
        }
        if let settings, Self.exists(settings) {
            try Self.remove(settings)
            rmdir(settings.deletingLastPathComponent().path)
        }
        if let dockerSettings {
            for name in ["contexts/meta", "contexts/tls", "contexts", ""] { rmdir(dockerSettings.appending(path: name).path) }
        }
    }

    private func ownFiles(in store: MachineStore) -> [URL] {
        guard Self.isStore(store) else { return [] }
        let known = Self.entries(of: store.root).filter { Self.ofStore.contains($0.lastPathComponent) }
        // The machines that stay trust this CA.
        let ownsCertificates = store.names().isEmpty && Self.hasCreatedAuthority(of: store)
        return (ownsCertificates ? [store.certificates] : []) + known
    }

    /// Returns false for a CA of the original docker-machine. Swarmlab creates a lock file before its own one.
    private static func hasCreatedAuthority(of store: MachineStore) -> Bool {
        guard let lock = store.root.appending(path: ".certs.lock").modificationDate,
            let authority = store.certificates.appending(path: "ca.pem").modificationDate
        else { return false }
        return lock <= authority
    }

    private var cacheFiles: [URL] {
        // The removal itself takes these two locks.
        let locks = [store.networkLock.path, store.poolLock.path]
        guard Self.isStore(store) else { return Self.entries(of: store.cache).filter { locks.contains($0.path) } }
        return Self.entries(of: store.cache).filter { entry in
            let name = entry.lastPathComponent
            return Self.ofCache.contains(name) || name.hasPrefix(".building-") || name.hasPrefix(".") && name.hasSuffix(".lock")
        }
    }

    /// Returns false for a folder that only happens to have an entry such as `labs`.
    private static func isStore(_ store: MachineStore) -> Bool {
        let marks = [
            "machines", "certs/ca.pem", ".instance", "cache/images", "cache/digests", "hosts.json", RegistrySettings.fileName,
        ]
        return marks.contains { exists(store.root.appending(path: $0)) }
            || store.instanceNames().contains { isStore(store.instance($0)) }
    }

    private static func entries(of folder: URL) -> [URL] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return names.sorted().map { folder.appending(path: $0) }
    }

    private static func exists(_ file: URL) -> Bool { FileManager.default.fileExists(atPath: file.path) }

    private static func remove(_ file: URL) throws {
        do { try FileManager.default.removeItem(at: file) } catch {
            throw MachineError.failed(
                "cannot remove \(file.path): \(error.localizedDescription) If root has created files there, remove it with sudo")
        }
    }
}
