import Basics
import Foundation
import MachineHost

/// The images that machines have pulled from Docker Hub. They never expire.
///
/// The registries of all networks share the files. Locks ensure that each is downloaded once, however many machines ask at the same time.
package struct HubCache: Sendable {
    let store: MachineStore
    /// Takes the place of Docker Hub.
    var foreign: ForeignRegistry?
    /// True if requests must not use the mirror's login.
    var isAnonymous = false

    package init(store: MachineStore) { self.store = store }

    var storage: RegistryStorage { RegistryStorage(folder: store.cache.appending(path: "registry")) }

    /// The folder with locks and incomplete downloads.
    var work: URL { storage.folder.appending(path: "downloads") }

    /// The most connections for one file. Each but the last has brought a part of it.
    private static let maxConnections = 100

    /// Returns the manifest to which a tag leads on Docker Hub, and stores it.
    ///
    /// - Throws: ``HubClient/Failure``.
    func digest(of repository: String, tag: String) async throws -> ContentDigest {
        let asked = Date()
        let place = place(of: repository)
        let lock = try await lock("tag", ContentDigest(of: Data("\(place):\(tag)".utf8)))
        defer { withExtendedLifetime(lock) {} }
        // Another machine has asked in the meantime.
        if let known = storage.digest(of: place, tag: tag), let date = storage.date(of: place, tag: tag), date >= asked,
            date <= Date()
        {
            return known
        }
        let digest = try await upstream().send { try await $0.digest(of: repository, tag: tag) }
        let manifest = try await manifest(digest, of: repository)
        if let complete = storage.completeDigest(of: place, tag: tag), complete != digest {
            try storage.setFormerTag(tag, of: place, to: complete)
            // Docker Hub's limit applies to this manifest. If it is reached, the machine gets the former image.
            if let own = manifest.ownPlatform?.contentDigest { try await fetch(.manifest, own, of: repository) }
        }
        try storage.setTag(tag, of: place, to: digest)
        return digest
    }

    /// Returns the manifest of a tag, or while the registry is unreachable or limits pulls, that of the complete image in the cache.
    ///
    /// - Throws: ``HubClient/Failure``.
    func lastDigest(of repository: String, tag: String) async throws -> ContentDigest {
        do { return try await digest(of: repository, tag: tag) } catch let failure as HubClient.Failure {
            switch failure {
            case .unreachable, .rateLimited: break
            case .missing, .refused: throw failure
            }
            var anonymous = self
            anonymous.foreign?.login = nil
            let known = [self, anonymous].compactMap { storage.completeDigest(of: $0.place(of: repository), tag: tag) }
            guard let digest = known.first else { throw failure }
            return digest
        }
    }

    /// Returns the complete image that the cache has for a tag that the upstream has not resolved.
    func fallback(for repository: String, tag: String, after failure: HubClient.Failure) -> ContentDigest? {
        var isRefusal = true
        if case .unreachable = failure { isRefusal = false }
        // The cached image may be a private one, fetched with the login.
        if isRefusal, isAnonymous, (try? RegistrySettings(store: store))?.login != nil { return nil }
        return storage.completeDigest(of: repository, tag: tag)
    }

    private func place(of repository: String) -> String { (foreign?.prefix ?? "") + repository }

    /// Downloads a manifest or a layer unless it is there. Continues a download that broke off, now or earlier.
    ///
    /// - Throws: ``HubClient/Failure``.
    func fetch(_ kind: HubClient.Kind, _ digest: ContentDigest, of repository: String) async throws {
        guard !storage.contains(digest) else { return }
        let lock = try await lock("file", digest)
        defer { withExtendedLifetime(lock) {} }
        guard !storage.contains(digest) else { return }
        let file = partialFile(of: digest)
        // A machine that asks for a layer has its manifest, and nowhere else to turn.
        try await upstream().send(despiteSilence: kind == .blob) { client in
            for connection in 1...Self.maxConnections {
                let (before, room) = (file.fileSize, try CacheContents(store: store).makeRoom())
                do {
                    return try await client.download(kind, digest, of: repository, to: file, room: room)
                } catch HubClient.Failure.unreachable where file.fileSize > before && connection < Self.maxConnections {
                    continue
                } catch HubClient.Failure.refused(let reason) {
                    // The disk may be full.
                    if file.fileSize > before { try? FileManager.default.removeItem(at: file) }
                    throw HubClient.Failure.refused(reason)
                }
            }
        }
        defer { try? FileManager.default.removeItem(at: file) }
        try await blocking {
            guard try ContentDigest(ofFile: file) == digest else {
                throw HubClient.Failure.refused("sent other content for \(digest)")
            }
            try storage.add(file, as: digest)
        }
    }

    /// Downloads everything that a machine asks for when it pulls an image.
    ///
    /// - Throws: ``HubClient/Failure``.
    func fetchImage(_ digest: ContentDigest, of repository: String) async throws {
        let manifest = try await manifest(digest, of: repository)
        guard manifest.manifests != nil else { return try await fetchLayers(digest, of: repository) }
        guard let own = manifest.ownPlatform?.contentDigest else {
            throw HubClient.Failure.refused("has this image only for other processors")
        }
        try await fetchLayers(own, of: repository)
        try await fetchAttestations(of: manifest, in: repository)
    }

    /// Downloads the statements about an image's origin, without which Docker 29 cannot pull it.
    func fetchAttestations(of list: ImageManifest, in repository: String) async throws {
        for digest in list.ownAttestations { try await fetchLayers(digest, of: repository) }
    }

    /// Returns the bytes of a layer on Docker Hub; nil if they are not known.
    func size(of digest: ContentDigest, in repository: String) async -> UInt64? {
        try? await upstream().send { try await $0.size(of: digest, in: repository) }
    }

    /// The file that grows during a download.
    func partialFile(of digest: ContentDigest) -> URL { work.appending(path: digest.hex) }

    /// Returns a sentence that says why no images can be downloaded; nil if Docker Hub answers.
    package func obstacle() async -> String? {
        do { try await upstream().send { try await $0.ping() } } catch let failure as HubClient.Failure {
            return describe(failure)
        } catch { return "\(error)" }
        return nil
    }

    func describe(_ failure: HubClient.Failure) -> String {
        "\(foreign?.name ?? (try? RegistrySettings(store: store))?.title ?? "Docker Hub") \(failure)"
    }

    /// Notices when a silent upstream is back. Runs until the task is cancelled.
    func watch() async throws {
        while true {
            try await Task.sleep(for: .seconds(5))
            try? await upstream().probeIfSilent()
        }
    }

    private func upstream() throws -> Upstream {
        guard let foreign else {
            var settings = try RegistrySettings(store: store)
            if isAnonymous { settings.login = nil }
            return Upstream(settings: settings, folder: work)
        }
        return Upstream(settings: foreign.settings, folder: work.appending(path: "registries/\(foreign.name)"))
    }

    private func manifest(_ digest: ContentDigest, of repository: String) async throws -> ImageManifest {
        try await fetch(.manifest, digest, of: repository)
        guard let manifest = ImageManifest(file: storage.file(of: digest)) else { throw HubClient.Failure.missing }
        return manifest
    }

    private func fetchLayers(_ image: ContentDigest, of repository: String) async throws {
        for blob in try await manifest(image, of: repository).blobs.compactMap(\.contentDigest) {
            try await fetch(.blob, blob, of: repository)
        }
    }

    /// Locks are shared by all digests with the same beginning, so that machines cannot create any number of files.
    private func lock(_ kind: String, _ digest: ContentDigest) async throws -> FileLock {
        try await FileLock.acquire(work.appending(path: "\(kind)-\(digest.hex.prefix(3)).lock"))
    }
}
