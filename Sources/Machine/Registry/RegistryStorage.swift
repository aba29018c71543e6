import Crypto
import DockerAPI
import Foundation
import MachineModel

/// The SHA-256 that names a manifest or a layer.
struct ContentDigest: Sendable, Hashable, CustomStringConvertible {
    /// 64 hexadecimal digits.
    let hex: String

    /// Parses `sha256:…`.
    init?(_ text: some StringProtocol) {
        let digits = text.utf8.dropFirst(7)
        guard text.hasPrefix("sha256:"), digits.count == 64,
            digits.allSatisfy({ (0x30...0x39).contains($0) || (0x61...0x66).contains($0) })
        else { return nil }
        hex = String(text.dropFirst(7))
    }

    init(of content: Data) { hex = SHA256.hash(data: content).hexadecimal }

    init(ofFile file: URL) throws {
        let handle = try FileHandle(forReadingFrom: file)
        var hash = SHA256()
        while let chunk = try handle.read(upToCount: 1 << 20), !chunk.isEmpty { hash.update(data: chunk) }
        hex = hash.finalize().hexadecimal
    }

    var description: String { "sha256:\(hex)" }
}

/// The description of an image, or a list of images for several platforms.
struct ImageManifest: Decodable {
    struct Part: Decodable {
        struct Platform: Decodable {
            var os: String
            var architecture: String
        }
        var digest: String
        var platform: Platform?
        var annotations: [String: String]?

        var contentDigest: ContentDigest? { ContentDigest(digest) }
    }

    var mediaType: String?
    var config: Part?
    var layers: [Part]?
    var manifests: [Part]?

    /// The limit of the OCI distribution specification, in bytes.
    static let largest = 4 << 20

    /// Returns nil if the file is missing, too large, or no manifest.
    init?(file: URL) {
        guard let data = try? FileHandle(forReadingFrom: file).read(upToCount: Self.largest),
            let manifest = try? JSONDecoder().decode(Self.self, from: data), manifest.layers != nil || manifest.manifests != nil
        else { return nil }
        self = manifest
    }

    /// Only OCI's formats may leave their type out.
    var contentType: String { mediaType ?? "application/vnd.oci.image.\(manifests == nil ? "manifest" : "index").v1+json" }

    /// The configuration and the layers.
    var blobs: [Part] { [config].compactMap(\.self) + (layers ?? []) }

    /// The entry of a list that machines on this computer pull.
    var ownPlatform: Part? {
        manifests?.first { $0.platform?.os == "linux" && $0.platform?.architecture == Architecture.host.dockerName }
    }

    /// The entries of a list that describe how ``ownPlatform`` was built.
    var ownAttestations: [ContentDigest] {
        guard let own = ownPlatform?.digest else { return [] }
        return (manifests ?? []).filter { $0.annotations?["vnd.docker.reference.digest"] == own }.compactMap(\.contentDigest)
    }
}

/// The files of a registry: see `docker/registry/v2` in the documentation of the Distribution project.
struct RegistryStorage: Sendable {
    let folder: URL

    private var root: URL { folder.appending(path: "docker/registry/v2") }

    /// The place of a manifest or a layer, which may not exist.
    func file(of digest: ContentDigest) -> URL { root.appending(path: "blobs/sha256/\(digest.hex.prefix(2))/\(digest.hex)/data") }

    func contains(_ digest: ContentDigest) -> Bool { FileManager.default.fileExists(atPath: file(of: digest).path) }

    /// The manifest to which a tag leads.
    func digest(of repository: String, tag: String) -> ContentDigest? { Self.read(link(repository, tag)) }

    /// The newest manifest of a tag whose image is complete.
    func completeDigest(of repository: String, tag: String) -> ContentDigest? {
        [link(repository, tag), formerLink(repository, tag)].lazy.compactMap(Self.read).first(where: isComplete)
    }

    /// The present files of an image, for all platforms.
    func parts(of digest: ContentDigest) -> Set<ContentDigest> {
        guard let manifest = ImageManifest(file: file(of: digest)) else { return [] }
        let images = Set((manifest.manifests ?? []).compactMap(\.contentDigest)).union([digest])
        let layers = images.compactMap { ImageManifest(file: file(of: $0)) }.flatMap(\.blobs).compactMap(\.contentDigest)
        return images.union(layers).filter(contains)
    }

    /// All manifests and layers.
    var digests: [ContentDigest] {
        func names(_ path: String) -> [String] {
            (try? FileManager.default.contentsOfDirectory(atPath: "\(root.path)/blobs/sha256/\(path)")) ?? []
        }
        return names("").flatMap(names).compactMap { ContentDigest("sha256:\($0)") }
    }

    /// The time at which a tag was last set.
    func date(of repository: String, tag: String) -> Date? { link(repository, tag).modificationDate }

    /// Returns true if a machine can pull the image from these files alone.
    func isComplete(_ digest: ContentDigest) -> Bool {
        guard let manifest = ImageManifest(file: file(of: digest)) else { return false }
        guard manifest.manifests == nil else {
            return manifest.ownPlatform?.contentDigest.map(isComplete) ?? false
        }
        return manifest.blobs.allSatisfy { $0.contentDigest.map(contains) ?? false }
    }

    var repositories: [String] {
        let paths = (try? FileManager.default.subpathsOfDirectory(atPath: root.appending(path: "repositories").path)) ?? []
        return paths.filter { $0.hasSuffix("/_manifests") }.map { String($0.dropLast("/_manifests".count)) }
    }

    func tags(of repository: String) -> [String] {
        (try? FileManager.default.contentsOfDirectory(atPath: tagFolder(repository).path)) ?? []
    }

    /// Moves a file into the storage, where it appears only when it is complete.
    func add(_ source: URL, as digest: ContentDigest) throws {
        guard !contains(digest) else { return }
        let file = file(of: digest)
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        // Another file system needs a copy.
        let part = file.appendingPathExtension("part-\(UUID().uuidString)")
        do { try FileManager.default.moveItem(at: source, to: part) } catch {
            try FileManager.default.copyItem(at: source, to: part)
        }
        try FileHandle(forReadingFrom: part).synchronize()
        guard rename(part.path, file.path) == 0 else { throw MachineError.failed("cannot write to \(file.path)") }
    }

    func setTag(_ tag: String, of repository: String, to digest: ContentDigest) throws {
        try Self.write(digest, to: link(repository, tag))
    }

    /// Keeps the image of a tag that moves, until the new one is complete.
    func setFormerTag(_ tag: String, of repository: String, to digest: ContentDigest) throws {
        try Self.write(digest, to: formerLink(repository, tag))
    }

    func remove(_ digest: ContentDigest) throws {
        try FileManager.default.removeItem(at: file(of: digest).deletingLastPathComponent())
    }

    func removeTag(_ tag: String, of repository: String) throws {
        try FileManager.default.removeItem(at: tagFolder(repository).appending(path: tag))
    }

    private func tagFolder(_ repository: String) -> URL { root.appending(path: "repositories/\(repository)/_manifests/tags") }

    private func link(_ repository: String, _ tag: String) -> URL { tagFolder(repository).appending(path: "\(tag)/current/link") }

    private func formerLink(_ repository: String, _ tag: String) -> URL {
        tagFolder(repository).appending(path: "\(tag)/former/link")
    }

    private static func read(_ link: URL) -> ContentDigest? {
        (try? String(contentsOf: link, encoding: .utf8)).flatMap { ContentDigest($0) }
    }

    private static func write(_ digest: ContentDigest, to link: URL) throws {
        try FileManager.default.createDirectory(at: link.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(digest.description.utf8).write(to: link, options: .atomic)
    }
}

extension URL {
    /// Nil if the file does not exist.
    package var modificationDate: Date? { (try? FileManager.default.attributesOfItem(atPath: path))?[.modificationDate] as? Date }

    /// 0 if the file does not exist.
    var fileSize: UInt64 {
        var status = stat()
        return stat(path, &status) == 0 ? UInt64(status.st_size) : 0
    }
}
