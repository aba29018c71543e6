import Foundation

/// The image that a machine gets if both Docker Hub and the stand-ins have its name. Images that the user has loaded come before both.
public enum ImageOrder: String, Codable, Sendable, CaseIterable {
    /// Docker Hub's, if it can be had.
    case publicFirst = "public"
    case standInsFirst = "stand-ins"

    /// The registry's port for machines with this order. Other programs rarely use these.
    var port: Int { self == .publicFirst ? 27315 : 27316 }
}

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
        served = RegistryStorage(folder: cache.servedImages.folder)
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
    /// The images that `lab load` has loaded for all labs.
    var loadedImages: RegistryStorage { RegistryStorage(folder: store.cache.appending(path: "loaded")) }

    /// The names of the present stand-ins, without tags.
    func standInNames() throws -> [String] {
        guard let list = try containerImages()?.appending(path: "images.txt"),
            let text = try? String(contentsOf: list, encoding: .utf8)
        else { return [] }
        return Set(text.split(separator: "\n").map { String($0.prefix { $0 != ":" }) }).subtracting([ImageSources.ownProgram])
            .sorted()
    }
}
