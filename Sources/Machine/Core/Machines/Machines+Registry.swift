import Basics
import MachineHost
import MachineModel
import MachineRegistry

extension Machines {
    /// Starts the image registry on the lab network, which is created if necessary.
    public func startRegistry() async throws -> ImageRegistry {
        let lock = try await FileLock.acquire(store.networkLock)
        let name = store.network
        let gateway = try await host.perform { try LabNetwork.ensure($0, name: name, cidr: nil).gateway }
        lock.release()
        let registry = ImageRegistry(store: store, address: gateway)
        try await registry.ensureRunning()
        return registry
    }

    /// Prepares the registry for ``PrivateImages``, which that of a former release does not know.
    ///
    /// - Returns: false if another store's registry serves the machines. It only finds the images that all machines get.
    public func canServePrivateImages() async throws -> Bool {
        let gateways = store.names().compactMap { try? store.load($0).driver.hostOnlyCIDR?.split(separator: "/").first }
        for registry in Set(gateways).map({ ImageRegistry(store: store, address: String($0)) }) {
            if registry.processID != nil {
                try await registry.ensureRunning()
            } else if await registry.isOurs(port: ImageOrder.standInsFirst.port) {
                return false
            }
        }
        return true
    }

    /// Returns a line that names the stand-ins, if machines get them in place of public images.
    public func standInNotice(for order: ImageOrder) async -> String? {
        guard let names = try? ImageCache(store: store).standInNames(), !names.isEmpty else { return nil }
        let list = "\(names.joined(separator: ", ")) are Swarmlab's stand-ins, not the public images"
        guard order == .publicFirst else { return "As the lab file asks, \(list)" }
        // The variable may name an upstream that no registry has stored yet.
        _ = try? RegistrySettings.current(store: store)
        return await HubCache(store: store).obstacle().map { "\($0): unless they were pulled or loaded before, \(list)" }
    }
}
