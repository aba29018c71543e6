import MachineHost
import MachineModel

/// Downloads images into the cache, so that machines can pull them without a network.
public struct ImagePrefetch: Sendable {
    private let sources: ImageSources
    private let order: ImageOrder

    /// - Parameter owner: that of the machines' ``PrivateImages``.
    public init(store: MachineStore, owner: String, order: ImageOrder) throws {
        _ = try RegistrySettings.current(store: store)
        sources = ImageSources(store: store, standInDigests: try ImageCache(store: store).serveStandIns()) { _ in }.forOwner(
            owner)
        self.order = order
    }

    /// Returns when all files of an image are on this computer.
    ///
    /// - Throws: `MachineError.failed` with the reason why they are not.
    public func fetch(_ image: String) async throws {
        if let registry = LoadedImage.registry(of: image) {
            throw MachineError.failed("machines pull it from \(registry) themselves, so the cache cannot keep it")
        }
        let parts = image.split(separator: "@", maxSplits: 1).map(String.init)
        let repository = LoadedImage.repository(of: parts.first ?? "")
        let reference = parts.count == 2 ? parts[1] : LoadedImage.tag(of: image)
        guard RegistryRequest("/v2/\(repository)/manifests/\(reference)") != nil else {
            throw MachineError.failed("this is not the name of an image")
        }
        do { try await sources.keep(repository, reference: reference, order: order) } catch let failure as HubClient.Failure {
            throw MachineError.failed(sources.hub.describe(failure))
        }
    }
}
