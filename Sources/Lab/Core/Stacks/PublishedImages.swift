import LabFile
import MachineRegistry

/// Fetches the published images of a stack for machines that cannot reach their registries.
struct PublishedImages {
    let lab: Workspace

    /// Says which images cannot be had. Their services fail then.
    ///
    /// - Returns: the names under which the machines pull the images, where these are not their own.
    func fetch(_ images: [String]) async throws -> [String: String] {
        // Other machines ask the registry themselves, which then uses no login.
        guard lab.closedNetwork != nil, lab.registryAccess == .allLogins else { return [:] }
        var references: [String: String] = [:]
        for image in images where try await !lab.hasRegistry(of: image) {
            if ForeignRegistry.name(in: image) != nil { lab.events(.note("Fetching \(image) for the machines")) }
            do {
                references[image] = try await lab.fleet.images.prefetch(
                    image, for: lab.name, order: lab.topology.imageOrder, access: .allLogins)
            } catch let failure as ImagePrefetch.Failure {
                if !failure.isHubUnreachable { lab.events(.note("Cannot fetch \(image): \(failure)")) }
            }
        }
        return references
    }
}

extension Workspace {
    /// Returns true if an image comes from a registry that runs in the lab.
    func hasRegistry(of image: String) async throws -> Bool {
        guard let host = ForeignRegistry.name(in: image)?.prefix(while: { $0 != ":" }) else { return false }
        let addresses = try await machines().compactMap(\.reservedAddress)
        let own = ["localhost"] + topology.machines.map { $0.name.lowercased() } + addresses
        return host.hasPrefix("127.") || own.contains(String(host))
    }
}
