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
        let file = work.appending(path: "manifest.json")
        let blobs = ImageManifest(file: file)?.blobs.compactMap { ContentDigest($0.digest) } ?? []
        guard let configuration = blobs.first else { throw MachineError.failed("skopeo wrote no manifest for \(name)") }
        try checkArchitecture(work.appending(path: configuration.hex), of: name)
        let (storage, digest) = (cache.loadedImages, try ContentDigest(ofFile: file))
        for blob in blobs { try storage.add(work.appending(path: blob.hex), as: blob) }
        try storage.add(file, as: digest)
        // Last, so that the registry never serves a part of the image.
        try storage.setTag(LoadedImage.tag(of: name), of: LoadedImage.repository(of: name), to: digest)
    }

    private func checkArchitecture(_ configuration: URL, of name: String) throws {
        struct Configuration: Decodable { var architecture: String? }
        let architecture = try JSONDecoder().decode(Configuration.self, from: Data(contentsOf: configuration)).architecture
        let own = Architecture.host.dockerName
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
