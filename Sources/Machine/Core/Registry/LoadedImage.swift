import Crypto
import Foundation
import Processes

/// An image from this computer in the registry of the machines.
public struct LoadedImage: Sendable, Equatable {
    /// The name under which it was built, such as `shop:dev` or `ghcr.io/acme/shop:1.2`.
    public var name: String
    /// True if machines pull it by this name. Engines ask the registry only for names without a registry of their own.
    public var isOnMirror: Bool { Self.registry(of: name) == nil }
    /// A name under which machines can pull it in any case.
    public var mirrorName: String { "\(Self.repository(of: name)):\(Self.tag(of: name))" }

    public init(name: String) { self.name = name }

    /// The host name that begins an image's name; nil for Docker Hub.
    static func registry(of name: String) -> String? {
        guard let slash = name.firstIndex(of: "/") else { return nil }
        let first = String(name[..<slash])
        let isHost = first.contains(".") || first.contains(":") || first == "localhost"
        return isHost && !["docker.io", "index.docker.io"].contains(first) ? first : nil
    }

    /// The path of the image in the registry.
    static func repository(of name: String) -> String {
        // Podman calls an image `localhost/shop` that was built as `shop`.
        let name = String(name.trimmingPrefix("localhost/"))
        var path = name
        for prefix in ["docker.io/", "index.docker.io/"] where path.hasPrefix(prefix) { path.removeFirst(prefix.count) }
        let tagStart = path[(path.lastIndex(of: "/") ?? path.startIndex)...].firstIndex(of: ":")
        path = String(path[..<(tagStart ?? path.endIndex)])
        // Engines would ask the registry that a path begins with, and a path has no colon, as that of a port.
        if registry(of: name) != nil { return "loaded/" + path.replacing(":", with: "_") }
        return path.contains("/") ? path : "library/\(path)"
    }

    static func tag(of name: String) -> String {
        let last = name[(name.lastIndex(of: "/") ?? name.startIndex)...]
        return last.firstIndex(of: ":").map { String(last[last.index(after: $0)...]) } ?? "latest"
    }
}

/// Adds images to the storage of the registry. Machines cannot write there, and neither can a client of the registry.
public struct ImageLoader: Sendable {
    let cache: ImageCache

    public init(store: MachineStore) { cache = ImageCache(store: store) }

    /// Adds all images of an archive that `docker save` or `podman save` has written.
    ///
    /// - Throws: `MachineError.failed` if it is no such archive, names no image, or contains one for another architecture.
    public func load(_ archive: URL) async throws -> [LoadedImage] {
        guard ProcessInfo.processInfo.environment[ImageRegistry.upstreamVariable, default: ""].isEmpty else {
            throw MachineError.failed(
                "images cannot be loaded while \(ImageRegistry.upstreamVariable) is set, because the registry then only passes on those of "
                    + "another one")
        }
        struct List: Decodable { var Tags: [String]? }
        let list = try await skopeo(["list-tags", "docker-archive:\(archive.path)"], reading: archive)
        let names = try JSONDecoder().decode(List.self, from: Data(list.utf8)).Tags ?? []
        guard !names.isEmpty else {
            throw MachineError.failed("\(archive.path) names no image: save it by its name, as in \"docker save shop:dev\"")
        }
        for name in names { try await add(name, from: archive) }
        return names.map { LoadedImage(name: $0) }
    }

    private func add(_ name: String, from archive: URL) async throws {
        let work = FileManager.default.temporaryDirectory.appending(path: "image-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: work) }
        _ = try await skopeo(
            [
                "--insecure-policy", "copy", "--quiet", "--format", "v2s2", "docker-archive:\(archive.path):\(name)",
                "dir:\(work.path)",
            ],
            reading: archive)
        let manifest = try Data(contentsOf: work.appending(path: "manifest.json"))
        let content = try JSONDecoder().decode(Manifest.self, from: manifest)
        try checkArchitecture(work.appending(path: content.config.hex), of: name)
        try RegistryStorage(folder: cache.servedImages.folder).add(
            manifest, blobs: ([content.config] + content.layers).map { work.appending(path: $0.hex) },
            to: LoadedImage.repository(of: name), tag: LoadedImage.tag(of: name))
    }

    private struct Manifest: Decodable {
        struct Blob: Decodable {
            var digest: String
            var hex: String { String(digest.drop { $0 != ":" }.dropFirst()) }
        }
        var config: Blob
        var layers: [Blob]
    }

    private func checkArchitecture(_ configuration: URL, of name: String) throws {
        struct Configuration: Decodable { var architecture: String? }
        let architecture = try JSONDecoder().decode(Configuration.self, from: Data(contentsOf: configuration)).architecture
        #if arch(arm64)
            let own = "arm64"
        #else
            let own = "amd64"
        #endif
        guard let architecture, architecture != own else { return }
        throw MachineError.failed(
            "\(name) is an image for \(architecture), and the machines have \(own) processors: build it with --platform linux/\(own)"
        )
    }

    private func skopeo(_ arguments: [String], reading archive: URL) async throws -> String {
        guard Command.path(of: "skopeo") != nil else {
            throw MachineError.failed("loading images needs the program skopeo: sudo apt install skopeo")
        }
        do { return try await Command("skopeo", arguments).output() } catch CommandError.failed(_, _, let message) {
            throw MachineError.failed("cannot read the images in \(archive.path): \(message.split(separator: "\n").last ?? "")")
        }
    }
}

/// The files of a registry: see `docker/registry/v2` in the documentation of the Distribution project.
struct RegistryStorage {
    let folder: URL

    /// Adds an image. Its tag leads to it last, so that the registry never serves a part of it.
    ///
    /// - Parameter blobs: files that are named after their SHA-256 digests.
    func add(_ manifest: Data, blobs: [URL], to repository: String, tag: String) throws {
        let root = folder.appending(path: "docker/registry/v2")
        let target = root.appending(path: "repositories/\(repository)")
        for blob in blobs {
            try store(blob, root)
            try link(target.appending(path: "_layers/sha256/\(blob.lastPathComponent)/link"), to: blob.lastPathComponent)
        }
        let digest = SHA256.hash(data: manifest).map { String(format: "%02x", $0) }.joined()
        let file = root.appending(path: "blobs/sha256/\(digest.prefix(2))/\(digest)/data")
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try manifest.write(to: file, options: .atomic)
        let manifests = target.appending(path: "_manifests")
        try link(manifests.appending(path: "revisions/sha256/\(digest)/link"), to: digest)
        try link(manifests.appending(path: "tags/\(tag)/index/sha256/\(digest)/link"), to: digest)
        try link(manifests.appending(path: "tags/\(tag)/current/link"), to: digest)
    }

    private func store(_ blob: URL, _ root: URL) throws {
        let digest = blob.lastPathComponent
        let file = root.appending(path: "blobs/sha256/\(digest.prefix(2))/\(digest)/data")
        guard !FileManager.default.fileExists(atPath: file.path) else { return }
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        // Another file system needs a copy, which must not be seen before it is complete.
        let part = file.appendingPathExtension("part-\(UUID().uuidString)")
        do { try FileManager.default.moveItem(at: blob, to: part) } catch { try FileManager.default.copyItem(at: blob, to: part) }
        guard rename(part.path, file.path) == 0 else { throw MachineError.failed("cannot write to \(file.path)") }
    }

    private func link(_ file: URL, to digest: String) throws {
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data("sha256:\(digest)".utf8).write(to: file, options: .atomic)
    }
}
