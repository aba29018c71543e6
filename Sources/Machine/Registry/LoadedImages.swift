import Foundation
import MachineHost
import MachineModel
import Processes

/// The images of this computer in the storage of the registry. Machines cannot write there, and neither can a client of the registry.
public struct LoadedImages: Sendable {
    private let storage: RegistryStorage

    /// - Parameter owner: that of ``PrivateImages``; nil for the images that all machines get.
    public init(store: MachineStore, owner: String? = nil) {
        storage = owner.map { PrivateImages(store: store, owner: $0).storage } ?? ImageCache(store: store).loadedImages
    }

    /// All images, by the names under which machines pull them.
    public var all: [LoadedImage] {
        storage.repositories.flatMap { repository in
            storage.tags(of: repository).compactMap { image(named: "\(repository.trimmingPrefix("library/")):\($0)") }
        }.sorted { $0.name < $1.name }
    }

    public func image(named name: String) -> LoadedImage? {
        guard let (repository, tag) = Self.place(of: name), let digest = storage.digest(of: repository, tag: tag),
            let id = ImageManifest(file: storage.file(of: digest))?.config?.digest
        else { return nil }
        return LoadedImage(name: name, digest: "\(digest)", id: id, date: storage.date(of: repository, tag: tag) ?? Date())
    }

    /// Returns the layers and the configuration of a loaded image; nil if its files are damaged.
    public func content(of image: LoadedImage) -> ImageContent? {
        guard let digest = ContentDigest(image.id), let data = try? Data(contentsOf: storage.file(of: digest)) else { return nil }
        return ImageContent(configuration: data)
    }

    /// Forgets a name, if it is known. The files stay, because services may refer to them by their digest.
    public func remove(_ name: String) throws {
        guard image(named: name) != nil, let (repository, tag) = Self.place(of: name) else { return }
        try storage.removeTag(tag, of: repository)
    }

    /// Returns nil for a name that is not safe as a path.
    private static func place(of name: String) -> (repository: String, tag: String)? {
        let target = "/v2/\(LoadedImage.repository(of: name))/manifests/\(LoadedImage.tag(of: name))"
        guard case .taggedManifest(let repository, let tag) = RegistryRequest(target) else { return nil }
        return (repository, tag)
    }

    /// Adds all images of an archive that `docker save` or `podman save` has written. It may be compressed.
    ///
    /// - Throws: `MachineError.failed` if it is no such archive, names no image, or contains one for another architecture.
    public func load(_ archive: URL) async throws -> [LoadedImage] {
        struct List: Decodable { var Tags: [String]? }
        guard Command.path(of: "skopeo") != nil else {
            throw MachineError.failed("loading images needs the program skopeo: \(PackageManager.installation(of: "skopeo"))")
        }
        let work = URL.largeTemporaryDirectory.appending(path: "image-\(UUID().uuidString)")
        try MachineStore.makeFolder(work)
        defer { try? FileManager.default.removeItem(at: work) }
        do {
            let script = ShellScript(PackageResources.plain_archive_sh).text(with: [archive.absoluteURL.path, work.path])
            let source = "docker-archive:\(try await Command("bash", ["-c", script]).output())"
            let list = try await Command("skopeo", ["list-tags", source]).output()
            let names = try JSONDecoder().decode(List.self, from: Data(list.utf8)).Tags ?? []
            guard !names.isEmpty else {
                throw MachineError.failed("\(archive.path) names no image: save it by its name, as in \"docker save shop:dev\"")
            }
            for (number, name) in names.enumerated() {
                try await add(name, from: source, through: work.appending(path: "\(number)"))
            }
            return names.compactMap(image(named:))
        } catch CommandError.failed(_, _, let message) {
            throw MachineError.failed("cannot read the images in \(archive.path): \(message.split(separator: "\n").last ?? "")")
        }
    }

    private func add(_ name: String, from source: String, through work: URL) async throws {
        guard let (repository, tag) = Self.place(of: name) else {
            throw MachineError.failed(
                "machines cannot pull an image called \(name): give it a name in lower case with docker tag")
        }
        let arguments = ["--insecure-policy", "copy", "--quiet", "--format", "v2s2", "\(source):\(name)", "dir:\(work.path)"]
        try await Command("skopeo", arguments).output()
        let file = work.appending(path: "manifest.json")
        let blobs = ImageManifest(file: file)?.blobs.compactMap { ContentDigest($0.digest) } ?? []
        guard let configuration = blobs.first else { throw MachineError.failed("skopeo wrote no manifest for \(name)") }
        try checkArchitecture(work.appending(path: configuration.hex), of: name)
        let digest = try ContentDigest(ofFile: file)
        for blob in blobs { try storage.add(work.appending(path: blob.hex), as: blob) }
        try storage.add(file, as: digest)
        // Last, so that the registry never serves a part of the image.
        try storage.setTag(tag, of: repository, to: digest)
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
}
