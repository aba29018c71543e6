import Foundation

extension OwnedFiles {
    /// Finds Swarmlab's files in the image cache of a store.
    package init(inCacheOf store: MachineStore) {
        self.init()
        let cache = StoredFile(store.cache.resolvingSymlinksInPath())
        add(in: cache["digests"]) { $0.isNamed(#/[0-9a-f]{32}/#) && $0.text?.prefixMatch(of: #/[0-9a-f]{32} /#) != nil }
        add(in: cache["test-mirror"]) { $0.isNamed(#/[0-9a-f]{12}/#) && $0["apt.conf"].isFile }
        addImages(in: cache["images"])
        addEngines(in: cache["engines"])
        addSystems(in: cache["systems"])
        addServedImages(in: cache["served"])
        addRegistryStorage(in: cache["registry"])
        addRegistryStorage(in: cache["loaded"])
        add(in: cache) { file in
            switch file.name {
            case "acceleration.json": file.hasKeys("circumstances", "works")
            case "kernel.json": file.hasKeys("boot", "missing")
            default:
                file.isNamed(#/\.building-(swarmd|template)-[0-9a-f]{12}/#)
                    || file.isNamed(#/\.(acceleration|doctor|kernel|network|pool|template-.*[0-9a-f]{12})\.lock/#) && file.isLock
            }
        }
    }

    /// Finds the storage of the stand-ins that the registry serves.
    package init(ofServedImages folder: URL) {
        self.init()
        addServedImages(in: StoredFile(folder))
    }

    /// Returns true for the directory of a built image.
    package static func isImage(_ url: URL) -> Bool {
        let folder = StoredFile(url)
        return folder.isNamed(#/node-[0-9a-f]{12}/#) && ["packages.txt", "cmdline", "disk.qcow2"].contains { folder[$0].isFile }
            || folder.isNamed(#/containers-[0-9a-f]{12}/#) && (folder["images.txt"].isFile || folder["registry"].isFolder)
    }

    private static func isWorkFolder(_ entry: StoredFile) -> Bool { entry.name.hasPrefix(MachineStore.workPrefix) }

    private mutating func addImages(in images: StoredFile) {
        add(in: images) { entry in
            if let log = entry.name.wholeMatch(of: #/(node|containers)-build\.log/#) {
                return entry.isNewer(than: images[".\(log.1).lock"])
            }
            if entry.isNamed(#/\.(node|containers|load)\.lock/#) { return entry.isLock }
            return Self.isImage(entry.url) || Self.isWorkFolder(entry) || entry.isNamed(#/\.unpacked-[0-9a-f]{12}/#)
        }
    }

    private mutating func addEngines(in engines: StoredFile) {
        let lock = engines[".lock"]
        add(in: engines) { entry in
            let isArchive = entry.isNamed(#/docker-([0-9.]+|[0-9a-f]{24})\.tar/#) && entry.isNewer(than: lock)
            return isArchive || Self.isWorkFolder(entry) || entry.name == lock.name && lock.isLock
        }
    }

    private mutating func addSystems(in systems: StoredFile) {
        add(in: systems) { entry in
            if let image = entry.name.wholeMatch(of: #/([0-9a-f]{12})\.(qcow2|source)/#) {
                return systems["\(image.1).source"].text?.hasPrefix(image.1) == true
            }
            return Self.isWorkFolder(entry) || entry.isNamed(#/\.[0-9a-f]{12}\.download.*/#)
                || entry.name == ".lock" && entry.isLock
        }
    }

    private mutating func addServedImages(in served: StoredFile) {
        let isOwned = served["added"].text?.wholeMatch(of: #/(containers-[0-9a-f]+\n)+/#) != nil
        add(in: served) { isOwned && ["added", "docker"].contains($0.name) }
    }

    private mutating func addRegistryStorage(in storage: StoredFile) {
        let downloads = storage["downloads"]
        for registry in downloads["registries"].children { add(in: registry) { $0.name == "outcome" } }
        add(in: downloads["registries"])
        add(in: downloads) { $0.isNamed(#/outcome|[0-9a-f]{64}|\w+-[0-9a-f]{3}\.lock/#) }
        // Docker's own registry has the same layout, but also keeps `_layers` and `revisions` for each repository.
        let root = storage["docker"]["registry"]["v2"]
        let paths = (try? FileManager.default.subpathsOfDirectory(atPath: root["repositories"].url.path)) ?? []
        let isForeign = paths.contains { $0.hasSuffix("/_layers") || $0.hasSuffix("/_manifests/revisions") }
        add(in: root) { !isForeign && ["blobs", "repositories"].contains($0.name) }
        for folder in [storage["docker"]["registry"], storage["docker"], storage] { add(in: folder) }
    }
}
