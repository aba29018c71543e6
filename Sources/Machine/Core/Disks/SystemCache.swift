import Basics
import Foundation
import MachineHost
import MachineModel
import Processes

/// The cloud images that were downloaded or checked, in `cache/systems/`.
///
/// `DIGEST.qcow2` is the disk, or a link to the user's own file. `DIGEST.source` has its whole digest and its origin, and is written last. An incomplete
/// download is a hidden file beside them.
public struct SystemCache: Sendable {
    public struct Image: Sendable {
        /// The digest of the download, or the fingerprint of a file.
        let checksum: String
        public let disk: URL
        /// The ``SystemSource/argument``.
        public let source: String
        public let created: Date

        public var digest: String { String(checksum.prefix(12)) }
        public var size: Int64 { Int64(clamping: (try? DiskPool.size(of: disk.resolvingSymlinksInPath())) ?? 0) }
    }

    private let folder: URL

    public init(store: MachineStore) { folder = store.cache.appending(path: "systems") }

    /// All complete images, newest first.
    public func images() -> [Image] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return names.filter { $0.hasSuffix(".source") }.compactMap { name in
            let note = folder.appending(path: name)
            guard let parts = try? String(contentsOf: note, encoding: .utf8).split(separator: " ", maxSplits: 1),
                parts.count == 2,
                let created = try? FileManager.default.attributesOfItem(atPath: note.path)[.modificationDate] as? Date
            else { return nil }
            return Image(checksum: String(parts[0]), disk: file(name, "qcow2"), source: String(parts[1]), created: created)
        }.sorted { $0.created > $1.created }
    }

    /// Returns an image that can boot. Concurrent processes fetch it only once.
    ///
    /// - Throws: `MachineError.failed` if the source cannot be had, or is no such image.
    public func image(for source: SystemSource, log: @escaping Log) async throws -> Image {
        try source.checkExists()
        if let known = find(source) { return known }
        let lock = try await FileLock.acquire(folder.appending(path: ".lock"))
        defer { withExtendedLifetime(lock) {} }
        if let known = find(source) { return known }
        do {
            switch source.origin {
            case .file(let path):
                try await add(URL(filePath: path).resolvingSymlinksInPath(), as: Self.digest(ofFile: path), source, log: log)
            case .download(let url, let sha256): try await download(url, digest: sha256, source, log: log)
            case .published(let publication):
                let mirror = ProcessInfo.processInfo.environment["SWARMLAB_SYSTEM_MIRROR"].flatMap { $0.isEmpty ? nil : $0 }
                let urls = publication.urls(mirror: mirror)
                guard let digest = publication.digest(in: try await Self.text(at: urls.checksums)) else {
                    throw MachineError.failed(
                        "\(urls.checksums) does not list its image: give the address of one, with its digest")
                }
                try await download(urls.image, digest: digest, source, log: log)
            }
        } catch {
            try Task.checkCancellation()
            throw Self.refusal(of: source, error)
        }
        guard let added = find(source) else { throw MachineError.failed("\(source) has changed while it was read: try again") }
        return added
    }

    /// Checks the image of a source that is a file, without adding it.
    ///
    /// - Throws: `MachineError.failed` if it cannot boot.
    public static func check(_ source: SystemSource) async throws {
        guard let path = source.path else { return }
        do { try await SystemDisk(URL(filePath: path)).check() } catch { throw refusal(of: source, error) }
    }

    private static func refusal(of source: SystemSource, _ reason: any Error) -> MachineError {
        .failed("cannot use the system \(source): \(reason)")
    }

    /// Removes an image from the cache. The user's own file stays.
    func remove(_ digest: String) throws {
        for suffix in ["source", "qcow2"] { try FileManager.default.removeItem(at: file(digest, suffix)) }
    }

    private func file(_ digest: String, _ suffix: String) -> URL { folder.appending(path: "\(digest.prefix(12)).\(suffix)") }

    private static func digest(ofFile path: String) -> String {
        FileDigests.fingerprint(of: URL(filePath: path).resolvingSymlinksInPath().path)
    }

    private func find(_ source: SystemSource) -> Image? {
        images().first { image in
            switch source.origin {
            case .published: image.source == source.argument
            case .download(_, let sha256): image.checksum == sha256
            case .file(let path): image.checksum == Self.digest(ofFile: path)
            }
        }
    }

    private static func text(at url: String) async throws -> String {
        let options = ["-fsSL", "--connect-timeout", "20", "--max-time", "60", "--max-filesize", "1M", "--retry", "2"]
        let result = try await Command("curl", options + ["--url", url]).run()
        guard result.succeeded else {
            let reason = result.errorText.split(separator: "\n").last ?? ""
            throw MachineError.failed("\(url): \(reason). Without internet access, give the path of an image")
        }
        return result.text
    }

    private func download(_ url: String, digest: String, _ source: SystemSource, log: @escaping Log) async throws {
        if let known = images().first(where: { digest.hasPrefix($0.digest) }) {
            // An address has brought the image of a name. Or the digest was mistyped, or made to pass for another image.
            guard known.checksum != digest else { return try complete(digest, source) }
            throw MachineError.failed(
                "its digest begins like \(known.checksum) in the cache: correct it, or run \"\(Program.name) image rm \(known.digest)\""
            )
        }
        log("Downloading \(url), once...")
        let part = folder.appending(path: ".\(digest.prefix(12)).download")
        let script = ShellScript([PackageResources.download_sh, PackageResources.fetch_system_sh])
        let result = try await Command("bash", ["-c", script.text, "bash", url, digest, part.path]).run { stream, data in
            guard stream == .standardOutput else { return }
            for line in String(decoding: data, as: UTF8.self).split(separator: "\n") { log("\(line)...") }
        }
        guard result.succeeded else {
            let reason = result.errorText.trimmingCharacters(in: .whitespacesAndNewlines).suffix(1000)
            let hasPart = FileManager.default.fileExists(atPath: part.path)
            throw MachineError.failed(reason + (hasPart ? ". The next attempt continues the download" : ""))
        }
        defer { try? FileManager.default.removeItem(at: part) }
        try await add(part, as: digest, source, log: log)
    }

    private func add(_ original: URL, as digest: String, _ source: SystemSource, log: Log) async throws {
        let (work, target) = (folder.appending(path: MachineStore.workPrefix + "checking"), file(digest, "qcow2"))
        for leftover in [work, target] { try? FileManager.default.removeItem(at: leftover) }
        try MachineStore.makeFolder(work)
        defer { try? FileManager.default.removeItem(at: work) }
        let disk = try SystemDisk(original)
        try await disk.check()
        if disk.format == .raw {
            log("Converting \(source) to qcow2, once...")
            let converted = work.appending(path: "disk")
            try await Command(
                "qemu-img", ["convert", "-t", "writeback", "-f", "raw", "-O", "qcow2", original.path, converted.path]
            )
            .output()
            try FileManager.default.moveItem(at: converted, to: target)
        } else if source.path == nil {
            try FileManager.default.moveItem(at: original, to: target)
        } else {
            try FileManager.default.createSymbolicLink(at: target, withDestinationURL: original)
        }
        try complete(digest, source)
    }

    private func complete(_ digest: String, _ source: SystemSource) throws {
        try Data("\(digest) \(source.argument)".utf8).writePrivately(to: file(digest, "source"))
    }
}
