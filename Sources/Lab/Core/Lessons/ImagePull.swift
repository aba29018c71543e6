import LabFile

/// Fetches the images of a lab into the cache of its registry, so that it works without the internet afterwards.
public struct ImagePull: Sendable {
    let lab: Workspace

    public init(_ lab: Workspace) { self.lab = lab }

    /// - Parameter report: receives each image with its state.
    /// - Returns: true if all images are there.
    public func run(report: @Sendable (String, String) -> Void) async throws -> Bool {
        let images = ImageReferences.all(in: lab.topology)
        let systems = lab.topology.machines.compactMap { lab.request(for: $0).system }
        guard !images.isEmpty || !systems.isEmpty else { throw LabError("lab \"\(lab.name)\" names no images") }
        for (index, system) in systems.enumerated() where !systems[..<index].contains(system) {
            try await lab.fleet.software.fetch(system) { lab.events(.note($0)) }
            report(system.description, "ready")
        }
        var isComplete = true
        for image in images {
            guard try await !lab.hasRegistry(of: image) else {
                report(image, "comes from a registry in the lab")
                continue
            }
            lab.events(.note("Fetching \(image)"))
            do {
                _ = try await lab.fleet.images.prefetch(
                    image, for: lab.name, order: lab.topology.imageOrder, access: lab.registryAccess)
                report(image, "ready")
            } catch {
                try Task.checkCancellation()
                report(image, "not in the cache: \(error)")
                isComplete = false
            }
        }
        return isComplete
    }
}
