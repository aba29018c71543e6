import Foundation
import MachineHost
import MachineModel

/// Chooses where an image comes from: the user's own, Docker Hub's, or a stand-in that was built from Debian's packages.
struct ImageSources: Sendable {
    private(set) var hub: HubCache
    private let store: MachineStore
    /// The user's own images. Those of one machine come before those of all.
    private var loaded: [RegistryStorage]
    /// The stand-ins, and the images that former releases have loaded.
    private let served: RegistryStorage
    private let standInDigests: Set<ContentDigest>
    private let log: Log
    /// The address of the machine that asks.
    private var client: String?

    /// The image of Swarmlab's classic Swarm. It is no stand-in: Docker has given its own up.
    fileprivate static let ownProgram = "swarm"

    init(store: MachineStore, standInDigests: Set<ContentDigest>, log: @escaping Log) {
        let cache = ImageCache(store: store)
        hub = HubCache(store: store)
        self.store = store
        loaded = [cache.loadedImages]
        served = RegistryStorage(folder: cache.servedFolder)
        self.standInDigests = standInDigests
        self.log = log
    }

    /// Returns the sources of the machine with an address.
    func forClient(_ address: String) -> ImageSources {
        var sources = self
        sources.client = address
        sources.hub.isAnonymous = store.policy(ofMachineAt: address)?.isUntrusted == true
        if let own = PrivateImages(ofClient: address, in: store) { sources.loaded.insert(own.storage, at: 0) }
        return sources
    }

    /// Returns the sources of a machine that asks for an image of another registry.
    func forRegistry(_ registry: ForeignRegistry?) -> ImageSources {
        var sources = self
        sources.hub.foreign = registry
        return sources
    }

    /// Returns the sources of the machines that get an owner's ``PrivateImages``.
    func forOwner(_ owner: String, access: RegistryAccess) -> ImageSources {
        var sources = self
        sources.hub.isAnonymous = access == .anonymous
        sources.loaded.insert(PrivateImages(store: store, owner: owner).storage, at: 0)
        return sources
    }

    /// Returns the manifest to which a tag leads.
    ///
    /// - Throws: ``HubClient/Failure`` if there is none.
    func digest(of repository: String, tag: String, order: ImageOrder) async throws -> ContentDigest {
        guard hub.foreign == nil else { return try await hub.lastDigest(of: repository, tag: tag) }
        if let local = localDigest(of: repository, tag: tag, order: order) { return local }
        do { return try await hub.digest(of: repository, tag: tag) } catch let failure as HubClient.Failure {
            if failure != CacheContents.full, let known = hub.fallback(for: repository, tag: tag, after: failure) { return known }
            // The public image exists then. The engine asks Docker Hub itself, and shows the user its reason.
            switch failure {
            case .refused, .rateLimited: throw failure
            case .missing, .unreachable: break
            }
            guard let standIn = served.digest(of: repository, tag: tag) else { throw failure }
            log("\(repository):\(tag) is the stand-in, because \(hub.describe(failure))")
            if failure != .missing, Self.mayBePublic(repository), let client {
                StandInRecord(store: store).add("\(repository.trimmingPrefix("library/")):\(tag)", for: client)
            }
            return standIn
        }
    }

    /// Makes sure that machines can pull an image without a network.
    ///
    /// - Parameter reference: a tag or a digest.
    /// - Throws: ``HubClient/Failure`` if they cannot, or would get a stand-in in place of the public image.
    func keep(_ repository: String, reference: String, order: ImageOrder) async throws {
        if let digest = ContentDigest(reference) {
            guard !(loaded + [served]).contains(where: { $0.isComplete(digest) }) else { return }
            return try await hub.fetchImage(digest, of: repository)
        }
        guard localDigest(of: repository, tag: reference, order: order) == nil else { return }
        do {
            try await hub.fetchImage(try await hub.digest(of: repository, tag: reference), of: repository)
        } catch let failure as HubClient.Failure {
            let hasOnlyStandIn =
                served.digest(of: repository, tag: reference) != nil && (failure == .missing || !Self.mayBePublic(repository))
            guard hasOnlyStandIn || hub.fallback(for: repository, tag: reference, after: failure) != nil else { throw failure }
        }
    }

    /// Returns the manifest that a tag has after ``keep(_:reference:order:)``.
    func keptDigest(of repository: String, tag: String, order: ImageOrder) -> ContentDigest? {
        localDigest(of: repository, tag: tag, order: order) ?? hub.storage.completeDigest(of: repository, tag: tag)
            ?? served.digest(of: repository, tag: tag)
    }

    /// Returns the manifest that comes before Docker Hub's.
    private func localDigest(of repository: String, tag: String, order: ImageOrder) -> ContentDigest? {
        if let own = loaded.compactMap({ $0.digest(of: repository, tag: tag) }).first { return own }
        let isPreferred = order == .standInsFirst || repository == "library/\(Self.ownProgram)"
        return served.digest(of: repository, tag: tag).flatMap { isPreferred || !standInDigests.contains($0) ? $0 : nil }
    }

    /// Returns false for the images that only Swarmlab has.
    private static func mayBePublic(_ repository: String) -> Bool {
        !repository.hasPrefix("swarmlab/") && repository != "library/whoami"
    }

    /// The file of a manifest or a layer that is on this computer.
    func file(of digest: ContentDigest) -> URL? {
        (loaded + [served, hub.storage]).first { $0.contains(digest) }?.file(of: digest)
    }

    /// The repositories of loaded images and stand-ins.
    var repositories: [String] { Set((loaded + [served]).flatMap(\.repositories)).sorted() }

    func tags(of repository: String) -> [String] { Set((loaded + [served]).flatMap { $0.tags(of: repository) }).sorted() }
}

extension ImageCache {
    var servedImages: ServedImages { ServedImages(folder: servedFolder) }

    /// The images that `lab load` has loaded for all labs.
    var loadedImages: RegistryStorage { RegistryStorage(folder: store.cache.appending(path: "loaded")) }

    /// Adds the newest stand-ins to the registry's files, and returns the digests of all that were ever built.
    func serveStandIns() throws -> Set<ContentDigest> {
        let sets = try entries().filter { $0.kind == .containers }
        if let newest = try containerImages() {
            try servedImages.add(newest, after: sets.map(\.folder).filter { $0.path != newest.path }.reversed())
        }
        return Set(sets.flatMap(\.contents).compactMap { $0.split(separator: " ").last.flatMap { ContentDigest($0) } })
    }

    /// The names of the present stand-ins, without tags.
    package func standInNames() throws -> [String] {
        guard let list = try containerImages()?.appending(path: "images.txt"),
            let text = try? String(contentsOf: list, encoding: .utf8)
        else { return [] }
        return Set(text.split(separator: "\n").map { String($0.prefix { $0 != ":" }) }).subtracting([ImageSources.ownProgram])
            .sorted()
    }
}
