import Basics
import Foundation
import Glibc
import MachineModel
import Processes
import Synchronization

/// The built images, each under the digest of its recipe: `cache/images/KIND-DIGEST/`. The package swarmlab-images contains built
/// images for all users.
public struct ImageCache: Sendable {
    package let store: MachineStore
    /// The folder with the package's images; nil without the package.
    private let packaged = ImageRecipe.packagedImages

    public init(store: MachineStore) { self.store = store }

    package var folder: URL { store.cache.appending(path: "images") }

    public struct Entry: Sendable, Equatable {
        public var kind: ImageRecipe.Kind
        public var digest: String
        public var folder: URL
        public var created: Date
        /// Bytes on disk. Reads the whole folder.
        public var size: Int64 { ImageCache.bytesOnDisk(folder) }
        /// True if the current recipe builds this image.
        public var isCurrent: Bool
        /// True if the image belongs to the package swarmlab-images.
        public var isPackaged: Bool

        /// One line for each package with its version, or for each container image with its size and digest.
        public var contents: [String] {
            let file = folder.appending(path: kind == .node ? "packages.txt" : "images.txt")
            let text = (try? String(contentsOf: file, encoding: .utf8)) ?? ""
            return text.split(separator: "\n").map(String.init)
        }
    }

    /// All built images, newest first.
    public func entries() throws -> [Entry] {
        let current = try ImageRecipe.Kind.allCases.reduce(into: [ImageRecipe.Kind: String]()) {
            $0[$1] = try ImageRecipe.find($1)?.digest(rememberedIn: store)
        }
        return [folder, packaged].compactMap(\.self).flatMap { folder in
            let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
            return names.map { folder.appending(path: $0) }
        }.compactMap { url -> Entry? in
            guard let (kind, digest) = Self.parse(url.lastPathComponent) else { return nil }
            // Build logs are in the same folder: `node-build.log`.
            let attributes = try? FileManager.default.attributesOfItem(atPath: url.path)
            guard attributes?[.type] as? FileAttributeType == .typeDirectory else { return nil }
            let created = attributes?[.modificationDate] as? Date
            return Entry(
                kind: kind, digest: digest, folder: url, created: created ?? .distantPast,
                isCurrent: current[kind] == digest, isPackaged: isPackaged(url))
        }.sorted { ($0.created, $0.digest) > ($1.created, $1.digest) }
    }

    /// The image for new machines: the one that the current recipe builds, or the newest if no recipe is found.
    ///
    /// - Returns: nil if it has not been built.
    package func current(_ kind: ImageRecipe.Kind) throws -> (digest: String, folder: URL)? {
        if let recipe = ImageRecipe.find(kind) {
            let digest = try recipe.digest(rememberedIn: store)
            return built(kind, digest).map { (digest, $0) }
        }
        return try entries().first { $0.kind == kind }.map { ($0.digest, $0.folder) }
    }

    /// The folder with the container images to serve: those of the current recipe, or else the newest ones, so that the images of an
    /// earlier release remain available.
    package func containerImages() throws -> URL? {
        try current(.containers)?.folder ?? entries().first { $0.kind == .containers }?.folder
    }

    /// Finds a guest image by its digest, or a unique beginning of it; nil selects the image for new machines.
    ///
    /// - Throws: `MachineError.failed` if it has not been built.
    public func guestImage(digest: String?) throws -> GuestImage {
        try digest.map { try image(digest: $0) } ?? currentGuestImage()
    }

    /// The guest image for new machines.
    ///
    /// - Throws: `MachineError.failed` if it has not been built.
    package func currentGuestImage() throws -> GuestImage {
        guard let found = try current(.node) else {
            if let former = try entries().first(where: { $0.kind == .node }) {
                throw MachineError.failed(
                    "the guest image of this release is not built: \"\(Program.name) image build\" builds it (about a minute, once). "
                        + "\"--libvirt-image \(former.digest)\" creates the machine from that of an earlier release")
            }
            throw MachineError.failed(
                "there is not a guest image yet: \"\(Program.name) image build\" builds it (about a minute, once)")
        }
        return try GuestImage(digest: found.digest, folder: found.folder)
    }

    /// Finds a guest image by its digest, or a unique beginning of it.
    package func image(digest: String) throws -> GuestImage {
        if let folder = built(.node, digest) { return try GuestImage(digest: digest, folder: folder) }
        let entry = try find(digest)
        guard entry.kind == .node else { throw MachineError.failed("\(digest) is not a guest image") }
        return try GuestImage(digest: entry.digest, folder: entry.folder)
    }

    /// Finds an image by its digest, or a unique beginning of it.
    public func find(_ prefix: String) throws -> Entry {
        let wanted = prefix.split(separator: "-").last.map(String.init) ?? prefix
        let found = try entries().filter { !wanted.isEmpty && $0.digest.hasPrefix(wanted) }
        guard let entry = found.first else {
            throw MachineError.failed("there is no image \"\(prefix)\": \"\(Program.name) image ls\" lists them")
        }
        guard found.count == 1 else { throw MachineError.failed("\"\(prefix)\" matches several images: use a longer prefix") }
        return entry
    }

    /// The storage of the images that the registry serves.
    package var servedFolder: URL { store.cache.appending(path: "served") }

    /// The folder of a built image in the cache, or in the package; nil if it has not been built.
    func built(_ kind: ImageRecipe.Kind, _ digest: String) -> URL? {
        [folder, packaged].compactMap { $0?.appending(path: "\(kind.rawValue)-\(digest)") }
            .first { FileManager.default.fileExists(atPath: $0.path) }
    }

    package func isPackaged(_ image: URL) -> Bool { image.deletingLastPathComponent().path == packaged?.path }

    /// Splits a folder's name, `KIND-DIGEST`.
    static func parse(_ name: String) -> (kind: ImageRecipe.Kind, digest: String)? {
        let parts = name.split(separator: "-", maxSplits: 1).map(String.init)
        guard parts.count == 2, let kind = ImageRecipe.Kind(rawValue: parts[0]), !parts[1].isEmpty,
            parts[1].utf8.allSatisfy({ (0x30...0x39).contains($0) || (0x61...0x66).contains($0) })
        else { return nil }
        return (kind, parts[1])
    }

    /// The disk usage of a folder, as du(1) counts it.
    ///
    /// Foundation's own figure is wrong: it multiplies the number of 512-byte blocks (stat(2)) by the file system's block size.
    package static func bytesOnDisk(_ url: URL) -> Int64 {
        let inside = FileManager.default.enumerator(atPath: url.path)?.compactMap { $0 as? String } ?? []
        return ([url] + inside.map { url.appending(path: $0) }).reduce(0) { sum, file in
            var status = stat()
            return lstat(file.path, &status) == 0 ? sum + Int64(status.st_blocks) * 512 : sum
        }
    }
}

extension ImageCache {
    /// Builds an image unless it exists. Concurrent processes build it only once.
    ///
    /// - Parameter log: receives the steps that the recipe announces.
    /// - Returns: the image's digest, and true if it was built now.
    /// - Throws: `MachineError.failed` with the end of the build log, which is all that remains of a failed build.
    @discardableResult
    public func build(_ kind: ImageRecipe.Kind, log: @escaping Log) async throws -> (digest: String, built: Bool) {
        guard let recipe = ImageRecipe.find(kind) else {
            throw MachineError.failed("cannot find images/\(kind.rawValue): set SWARMLAB_IMAGES to the folder with the recipes")
        }
        let digest = try recipe.digest()
        if built(kind, digest) != nil { return (digest, false) }
        let lock = try await FileLock.acquire(folder.appending(path: ".\(kind.rawValue).lock"))
        defer { withExtendedLifetime(lock) {} }
        if built(kind, digest) != nil { return (digest, false) }

        let work = folder.appending(path: MachineStore.workPrefix + kind.rawValue)
        // A build that was killed may have left files. The lock guarantees that no other build is running.
        try? FileManager.default.removeItem(at: work)
        try MachineStore.makeFolder(work)
        let logFile = folder.appending(path: "\(kind.rawValue)-build.log")
        do {
            try await run(recipe, output: work, logFile: logFile, log: log)
            try FileManager.default.moveItem(at: work, to: folder.appending(path: "\(kind.rawValue)-\(digest)"))
        } catch {
            try? FileManager.default.removeItem(at: work)
            throw error
        }
        return (digest, true)
    }

    private func run(_ recipe: ImageRecipe, output: URL, logFile: URL, log: @escaping Log) async throws {
        try Data().write(to: logFile)
        let handle = try FileHandle(forWritingTo: logFile)
        defer { try? handle.close() }
        let partial = Mutex("")
        let result = try await Command(recipe.folder.appending(path: "build").path, [output.path]).run { stream, data in
            try? handle.write(contentsOf: data)
            guard stream == .standardOutput else { return }
            let lines = partial.withLock { text in
                text += String(decoding: data, as: UTF8.self)
                var pieces = text.components(separatedBy: "\n")
                text = pieces.removeLast()
                return pieces
            }
            for line in lines where line.hasPrefix("==> ") { log(String(line.dropFirst(4))) }
        }
        guard result.succeeded else {
            let tail = result.errorText.split(separator: "\n").suffix(15).joined(separator: "\n")
            throw MachineError.failed(
                "building \(recipe.folder.path) failed with exit status \(result.status). Its log is \(logFile.path); the end:\n\(tail)"
            )
        }
    }
}

/// Archives of images, for computers without internet.
extension ImageCache {
    /// Writes images to a compressed archive.
    public func save(_ entries: [Entry], to file: URL) async throws {
        // The archive appears only when it is complete.
        let partial = file.appendingPathExtension("part-\(UUID().uuidString.prefix(8))")
        defer { try? FileManager.default.removeItem(at: partial) }
        let folders = entries.flatMap { ["-C", $0.folder.deletingLastPathComponent().path, $0.folder.lastPathComponent] }
        // Unpacked files of guest images can be created again.
        try await Command(
            "tar",
            ["--zstd", "-cf", partial.path, "--owner=0", "--group=0", "--exclude=node-*/root", "--exclude=.root*"] + folders
        ).output()
        guard rename(partial.path, file.path) == 0 else {
            throw MachineError.failed("cannot write \(file.path): \(String(cString: strerror(errno)))")
        }
    }

    /// Adds the images of an archive. Images that exist already stay as they are.
    ///
    /// - Returns: the digests of the archive's images, and true for the new ones.
    /// - Throws: `MachineError.failed` if the file is not an archive of images. Nothing has changed then.
    public func load(_ file: URL) async throws -> [(kind: ImageRecipe.Kind, digest: String, isNew: Bool)] {
        let lock = try await FileLock.acquire(folder.appending(path: ".load.lock"))
        defer { withExtendedLifetime(lock) {} }
        let work = folder.appending(path: MachineStore.workPrefix + "loading")
        try? FileManager.default.removeItem(at: work)
        try MachineStore.makeFolder(work)
        defer { try? FileManager.default.removeItem(at: work) }
        try await Command("tar", ["--zstd", "-xf", file.path, "-C", work.path, "--no-same-owner", "--no-same-permissions"])
            .output()
        let images = try FileManager.default.contentsOfDirectory(atPath: work.path).sorted().map { name in
            guard let (kind, digest) = Self.parse(name) else { throw Self.invalid(file, "it contains \"\(name)\"") }
            let image = work.appending(path: name)
            try Self.checkFiles(image, of: file)
            if kind == .node { _ = try GuestImage(digest: digest, folder: image) }
            return (kind: kind, digest: digest, image: image)
        }
        guard !images.isEmpty else { throw Self.invalid(file, "it is empty") }
        return try images.map { kind, digest, image in
            let isNew = built(kind, digest) == nil
            if isNew { try FileManager.default.moveItem(at: image, to: folder.appending(path: image.lastPathComponent)) }
            return (kind, digest, isNew)
        }
    }

    /// Checks that an unpacked image consists of files and folders only. A link could lead the registry to any file of this computer.
    private static func checkFiles(_ image: URL, of archive: URL) throws {
        for path in FileManager.default.enumerator(atPath: image.path)?.compactMap({ $0 as? String }) ?? [] {
            let type =
                try FileManager.default.attributesOfItem(atPath: image.appending(path: path).path)[.type] as? FileAttributeType
            guard type == .typeRegular || type == .typeDirectory else {
                throw invalid(archive, "\"\(path)\" is neither a file nor a folder")
            }
        }
    }

    private static func invalid(_ file: URL, _ reason: String) -> MachineError {
        .failed("\(file.path) is not an archive of images: \(reason). \"\(Program.name) image save\" writes archives")
    }
}
