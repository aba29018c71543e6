import Foundation
import Libvirt
import MachineHost
import MachineModel

/// The changes that a ``Customization`` makes to the guest image.
///
/// Its files in libvirt's storage pool are `layer-DIGEST.qcow2` (a disk below templates and virtual machines) or `.files` (a folder
/// that light machines copy), and `.json` (this type, written last).
public struct CustomLayer: Codable, Sendable, Equatable {
    /// The 12 hexadecimal digits that identify this build of the layer.
    public var digest: String
    /// The digest of everything that the layer depends on; nil if that is ``digest``, as in the first build.
    var inputs: String?
    /// Digest of the guest image.
    public var image: String
    public var isLight: Bool
    /// The settings that provisioning has written to `daemon.json`.
    var daemonFile: String
    /// The start of the build.
    public var created: Date
    /// Bytes on disk.
    public var size: UInt64 = 0
    /// Names of the disks that are based on the layer.
    public var users: [String] = []

    var key: String { inputs ?? digest }

    /// Returns true if new machines must not use the layer, because its packages are too old or it was built again.
    func isOutdated(among layers: [CustomLayer]) -> Bool {
        hasExpired || layers.contains { $0.key == key && $0.created > created && !$0.hasExpired }
    }

    private var hasExpired: Bool { ParkingLot.Note.hasExpired(built: created) }
}

/// Custom layers in the storage pool. All calls block.
extension DiskPool {
    private static let layerPrefix = "layer-"
    static func layerDisk(_ digest: String) -> String { "\(layerPrefix)\(digest).qcow2" }
    private static func layerNote(_ digest: String) -> String { "\(layerPrefix)\(digest).json" }

    /// The path of a layer's disk or folder.
    func path(of layer: CustomLayer) throws -> String {
        guard let folder = try pool.targetPath else { throw Self.notAFolder }
        return "\(folder)/\(layer.isLight ? "\(Self.layerPrefix)\(layer.digest).files" : Self.layerDisk(layer.digest))"
    }

    /// Returns a layer; nil if it is missing or incomplete.
    func customLayer(_ digest: String) throws -> CustomLayer? {
        try pool.volume(named: Self.layerNote(digest)).flatMap {
            try? JSONDecoder().decode(CustomLayer.self, from: Data($0.contents()))
        }
    }

    /// Returns all complete layers, without their users.
    func layerNotes() throws -> [CustomLayer] {
        let notes = try pool.volumes().map(\.name).filter { $0.hasPrefix(Self.layerPrefix) && $0.hasSuffix(".json") }
        return try notes.compactMap { try customLayer(String($0.dropFirst(Self.layerPrefix.count).dropLast(".json".count))) }
    }

    /// All complete layers with their users, newest first.
    func customLayers() throws -> [CustomLayer] {
        try layerNotes().map { note in
            var layer = note
            layer.users = try users(ofDisk: Self.layerDisk(layer.digest))
            return layer
        }.sorted { $0.created > $1.created }
    }

    /// Copies the disk of a machine that is off, and returns its size.
    ///
    /// - Parameter work: a private folder for temporary files.
    func createLayerDisk(_ digest: String, from machine: String, work: URL) throws -> UInt64 {
        guard let disk = try layers(of: machine).first else { throw MachineError.failed("\"\(machine)\" has no disk") }
        let file = work.appending(path: "layer")
        defer { try? FileManager.default.removeItem(at: file) }
        try Data().writePrivately(to: file)
        let handle = try FileHandle(forWritingTo: file)
        var written = Result<Void, any Error> {}
        try disk.download { bytes in
            written = Result { try handle.write(contentsOf: Data(bytes)) }
            return (try? written.get()) != nil
        }
        try written.get()
        let size = try Self.size(of: file)
        try checkRoom(size)
        try pool.upload(file, as: Self.layerDisk(digest), format: "qcow2", mode: "0600")
        return size
    }

    /// Uploads the note that marks a layer as complete.
    func complete(_ layer: CustomLayer, work: URL) throws {
        let note = work.appending(path: "layer.json")
        defer { try? FileManager.default.removeItem(at: note) }
        try JSONEncoder().encode(layer).writePrivately(to: note)
        try uploadNote(note, as: Self.layerNote(layer.digest), mode: "0600")
        try Self.refresh(pool)
    }

    /// Removes a layer's volumes, with its unused templates.
    ///
    /// - Throws: `MachineError.failed` if machines are based on it.
    func removeCustomLayer(_ digest: String) throws {
        let users = try users(ofDisk: Self.layerDisk(digest))
        guard users.isEmpty else { throw MachineError.failed("layer \(digest) is in use by \(users.joined(separator: ", "))") }
        for template in try layers(upon: Self.layerDisk(digest)).compactMap(Self.templateDigest) { try removeTemplate(template) }
        for name in [Self.layerNote(digest), Self.layerDisk(digest)] { try pool.volume(named: name)?.delete() }
    }

    /// The machines that are based on a disk, directly or through a template.
    private func users(ofDisk name: String) throws -> [String] {
        try layers(upon: name).flatMap { Self.templateDigest(ofDisk: $0) == nil ? [$0] : try layers(upon: "\($0).qcow2") }
    }
}
