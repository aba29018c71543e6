import Foundation
import MachineModel
import MachineRegistry

/// Supplies machines with container images.
public protocol ImageSupply: Sendable {
    /// Adds the images of an archive to the registry from which the machines pull.
    ///
    /// - Parameter lab: the lab whose machines get them; nil for all machines.
    func loadImages(_ archive: URL, for lab: String?) async throws -> [LoadedImage]

    /// Returns a line that names the stand-ins, if machines get them in place of public images.
    func standInNotice(for order: ImageOrder) async -> String?

    /// Returns a line that names the stand-ins that these machines got because Docker Hub could not be reached.
    func standInNotice(about machines: [String]) -> String?

    /// Downloads an image, so that the machines of a lab can pull it without a network.
    ///
    /// - Returns: the name under which they pull it from the cache; nil if that is its own.
    func prefetch(_ image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String?

    /// Returns a text that changes whenever the name of a published image stands for another one; nil if it cannot be had.
    func version(ofImage image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String?
}
