import Foundation
import MachineHost
import Processes

/// Images that only some machines of a store get, in `<store>/loaded/OWNER`. For these machines, they come before all others.
public struct PrivateImages: Sendable {
    private let folder: URL

    /// - Parameter owner: a name that is safe as that of a file, such as a lab's.
    public init(store: MachineStore, owner: String) { folder = Self.folder(in: store).appending(path: owner) }

    /// Finds the images of the machine with an address.
    init?(ofClient address: String, in store: MachineStore) {
        let owners = (try? FileManager.default.contentsOfDirectory(atPath: Self.folder(in: store).path)) ?? []
        let found = owners.map { PrivateImages(store: store, owner: $0) }.first { images in
            images.machines.contains { (try? store.load($0).driver.ipAddress) == address }
        }
        guard let found else { return nil }
        self = found
    }

    var storage: RegistryStorage { RegistryStorage(folder: folder) }

    private var list: URL { folder.appending(path: "machines") }
    private var machines: [String] {
        ((try? String(contentsOf: list, encoding: .utf8)) ?? "").split(separator: "\n").map(String.init)
    }

    private static func folder(in store: MachineStore) -> URL { store.root.appending(path: "loaded") }

    /// Names the machines that get the images. They need not exist yet.
    public func grant(to machines: [String]) throws {
        try OwnedFolder.loadedImages(folder).create()
        try Data(machines.joined(separator: "\n").utf8).write(to: list, options: .atomic)
    }

    /// Copies the images to a new folder, if there are any. Their files are replaced but never changed, so links suffice.
    public func save(to copy: URL) async throws {
        guard OwnedFolder.loadedImages(folder).isOwned else { return }
        try await Self.link(folder, to: copy)
    }

    /// Replaces the images by those that ``save(to:)`` has copied.
    public func restore(from copy: URL) async throws {
        try remove()
        try await Self.link(copy, to: folder)
    }

    private static func link(_ source: URL, to target: URL) async throws {
        guard FileManager.default.fileExists(atPath: source.path) else { return }
        try MachineStore.makeFolder(target.deletingLastPathComponent())
        try await Command("cp", ["--archive", "--link", "--no-target-directory", source.path, target.path]).output()
    }

    /// Does nothing if there are none.
    public func remove() throws { try OwnedFolder.loadedImages(folder).remove() }
}
