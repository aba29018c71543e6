import Basics
import MachineHost
import MachineModel

/// The custom layers in libvirt's storage pool.
extension Machines {
    /// All custom layers, newest first.
    public func customLayers() async throws -> [CustomLayer] {
        try await host.perform { try DiskPool.find($0)?.customLayers() ?? [] }
    }

    /// Removes a layer. The next machine that needs it is provisioned again.
    ///
    /// - Throws: `MachineError.failed` if machines are based on it.
    public func removeCustomLayer(_ digest: String) async throws {
        let lock = try await FileLock.acquire(store.templateLock(digest))
        defer { withExtendedLifetime(lock) {} }
        try await removeLockedLayer(digest)
    }

    /// Removes the layers that have expired or were rebuilt. One that a machine is based on stays until a later call.
    func removeOutdatedLayers() async {
        let layers = (try? await host.perform { try DiskPool.find($0)?.layerNotes() }) ?? []
        for layer in layers where layer.isOutdated(among: layers) {
            guard let lock = try? FileLock.tryAcquire(store.templateLock(layer.digest)) else { continue }
            try? await removeLockedLayer(layer.digest)
            withExtendedLifetime(lock) {}
        }
    }

    private func removeLockedLayer(_ digest: String) async throws {
        let folder = try await host.perform { connection -> String? in
            guard let pool = try DiskPool.find(connection), let layer = try pool.customLayer(digest) else { return nil }
            try pool.removeCustomLayer(digest)
            return layer.isLight ? try pool.path(of: layer) : nil
        }
        if let folder { try await HostShell(host: containerHost).removeFolders([folder]) }
    }
}
