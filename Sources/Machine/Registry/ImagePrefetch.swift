import MachineHost
import MachineModel

/// Downloads images into the cache, so that machines can pull them without a network.
public struct ImagePrefetch: Sendable {
    private let sources: ImageSources
    private let order: ImageOrder
    private let logins: DockerLogins
    private let access: RegistryAccess

    /// - Parameter owner: that of the machines' ``PrivateImages``.
    public init(store: MachineStore, owner: String, order: ImageOrder, logins: DockerLogins, access: RegistryAccess) throws {
        _ = try RegistrySettings.current(store: store)
        sources = ImageSources(store: store, standInDigests: try ImageCache(store: store).serveStandIns()) { _ in }.forOwner(
            owner, access: access)
        self.order = order
        self.logins = access == .allLogins ? logins : DockerLogins(files: [])
        self.access = access
    }

    /// The reason why an image is not in the cache.
    public struct Failure: Error, CustomStringConvertible {
        public let description: String
        /// True if Docker Hub cannot be reached, so that a stand-in may take the image's place.
        public var isHubUnreachable = false
    }

    /// Returns when all files of an image are on this computer.
    ///
    /// - Returns: the name under which machines pull it from the mirror; nil if that is its own.
    /// - Throws: ``Failure``.
    public func fetch(_ image: String) async throws -> String? {
        let parts = image.split(separator: "@", maxSplits: 1).map(String.init)
        let name = parts.first ?? ""
        let reference = parts.count == 2 ? parts[1] : LoadedImage.tag(of: name)
        let host = ForeignRegistry.name(in: name)
        let repository =
            host == nil ? LoadedImage.repository(of: name) : String(name.drop { $0 != "/" }.dropFirst().prefix { $0 != ":" })
        guard RegistryRequest("/v2/\(repository)/manifests/\(reference)") != nil,
            var registry = ForeignRegistry(host ?? ForeignRegistry.dockerHub)
        else { throw Failure(description: "this is not the name of an image") }
        guard access.permits(registry.name) else {
            throw Failure(
                description: "the host fetches the images of a third-party lesson only from well-known public registries")
        }
        var hub = sources.forRegistry(host == nil ? nil : registry).hub
        do {
            do {
                guard host == nil else { return try await fetch(repository, reference, from: hub, as: name) }
                try await sources.keep(repository, reference: reference, order: order)
                return nil
            } catch let failure as HubClient.Failure {
                // An image that needs no login is cached for all labs, and for classes.
                registry.login = await logins.login(at: registry.name)
                guard registry.login != nil, host != nil || failure == .missing else { throw failure }
                hub.foreign = registry
                return try await fetch(repository, reference, from: hub, as: name)
            }
        } catch let failure as HubClient.Failure {
            var result = Failure(description: hub.describe(failure))
            if case .unreachable = failure { result.isHubUnreachable = host == nil }
            throw result
        }
    }

    /// Returns a text that changes whenever the name stands for another image; nil if machines cannot get one.
    public func version(of image: String) async throws -> String? {
        guard !image.contains("@") else { return image }
        func kept() -> String? {
            sources.keptDigest(of: LoadedImage.repository(of: image), tag: LoadedImage.tag(of: image), order: order)?.description
        }
        do { return try await fetch(image) ?? kept() } catch let failure as Failure {
            return failure.isHubUnreachable ? kept() : nil
        }
    }

    private func fetch(_ repository: String, _ reference: String, from hub: HubCache, as name: String) async throws -> String {
        let digest =
            if let pinned = ContentDigest(reference) { pinned } else { try await hub.lastDigest(of: repository, tag: reference) }
        if !hub.storage.isComplete(digest) { try await hub.fetchImage(digest, of: repository) }
        return LoadedImage(name: name, digest: digest.description).exactName
    }
}
