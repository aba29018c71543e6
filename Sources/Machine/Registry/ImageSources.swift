import Foundation
import MachineHost
import MachineModel

/// Chooses where an image comes from: the user's own, Docker Hub's, or a stand-in that was built from Debian's packages.
struct ImageSources: Sendable {
    let hub: HubCache
    private let store: MachineStore
    /// The user's own images. Those of one machine come before those of all.
    private var loaded: [RegistryStorage]
    /// The stand-ins, and the images that former releases have loaded.
    private let served: RegistryStorage
    private let standInDigests: Set<ContentDigest>
    private let log: Log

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
        if let own = PrivateImages(ofClient: address, in: store) { sources.loaded.insert(own.storage, at: 0) }
        return sources
    }

    /// Returns the manifest to which a tag leads.
    ///
    /// - Throws: ``HubClient/Failure`` if there is none.
    func digest(of repository: String, tag: String, order: ImageOrder) async throws -> ContentDigest {
        if let own = loaded.compactMap({ $0.digest(of: repository, tag: tag) }).first { return own }
        let standIn = served.digest(of: repository, tag: tag)
        let isPreferred = order == .standInsFirst || repository == "library/\(Self.ownProgram)"
        if let standIn, isPreferred || !standInDigests.contains(standIn) { return standIn }
        do { return try await hub.digest(of: repository, tag: tag) } catch let failure as HubClient.Failure {
            if let known = hub.storage.digest(of: repository, tag: tag), hub.storage.isComplete(known) { return known }
            // The public image exists then. The engine asks Docker Hub itself, and shows the user its reason.
            if case .refused = failure { throw failure }
            guard let standIn else { throw failure }
            log("\(repository):\(tag) is the stand-in, because \(hub.describe(failure))")
            return standIn
        }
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

    /// The names of the present stand-ins, without tags.
    package func standInNames() throws -> [String] {
        guard let list = try containerImages()?.appending(path: "images.txt"),
            let text = try? String(contentsOf: list, encoding: .utf8)
        else { return [] }
        return Set(text.split(separator: "\n").map { String($0.prefix { $0 != ":" }) }).subtracting([ImageSources.ownProgram])
            .sorted()
    }
}
