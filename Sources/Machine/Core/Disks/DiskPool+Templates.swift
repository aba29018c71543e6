import Foundation
import Libvirt
import MachineHost
import MachineModel
import Migration

/// Templates in the storage pool. All calls block.
extension DiskPool {
    private static let prefix = "template-"
    static func templateDisk(_ digest: String) -> String { "\(prefix)\(digest).qcow2" }
    static func templateMemory(_ digest: String) -> String { "\(prefix)\(digest).ram" }
    static func templateState(_ digest: String) -> String { "\(prefix)\(digest).state" }
    private static func templatePages(_ digest: String) -> String { "\(prefix)\(digest).pages" }
    private static func templateNote(_ digest: String) -> String { "\(prefix)\(digest).json" }

    /// Returns the template's digest for the name of its disk (without extension), and nil for other disks.
    static func templateDigest(ofDisk name: String) -> String? {
        name.hasPrefix(prefix) ? String(name.dropFirst(prefix.count)) : nil
    }

    /// Returns a template; nil if it is missing, incomplete, or modified since it was built.
    func template(_ digest: String) throws -> MachineTemplate? {
        guard let note = try pool.volume(named: Self.templateNote(digest)),
            let template = try? JSONDecoder().decode(MachineTemplate.self, from: Data(note.contents())),
            let disk = try pool.volume(named: Self.templateDisk(digest)),
            try disk.modified == template.diskModified,
            try pool.volume(named: Self.templateState(digest))?.modified == template.stateModified
        else { return nil }
        guard template.sharesMemory else { return template }
        let memory = try pool.volume(named: Self.templateMemory(digest))
        return try memory?.modified == template.memoryModified ? template : nil
    }

    /// The path of a template's disk.
    func templatePath(_ template: MachineTemplate) throws -> String {
        guard let volume = try pool.volume(named: Self.templateDisk(template.digest)) else {
            throw MachineError.failed(
                "template \(template.digest) is missing from the storage pool \"\(Self.name)\": try again")
        }
        return try volume.path
    }

    /// All complete templates with their sizes and users, newest first.
    func templates() throws -> [MachineTemplate] {
        let notes = try pool.volumes().map(\.name).filter { $0.hasPrefix(Self.prefix) && $0.hasSuffix(".json") }
        return try notes.compactMap { name in
            guard var template = try template(String(name.dropFirst(Self.prefix.count).dropLast(".json".count))) else {
                return nil
            }
            for file in [Self.templateDisk, Self.templateMemory, Self.templateState] {
                template.size += try pool.volume(named: file(template.digest))?.info.allocation ?? 0
            }
            template.users = try layers(upon: Self.templateDisk(template.digest))
            return template
        }.sorted { $0.created > $1.created }
    }

    /// Creates the empty volumes of a template.
    ///
    /// - Parameter owner: the account that runs QEMU; it must own the memory file.
    /// - Returns: the paths of disk and memory.
    func createTemplateVolumes(
        _ digest: String, base: BaseImage, memoryMiB: Int, owner: (user: UInt32, group: UInt32)?
    ) throws -> (disk: String, memory: String) {
        try removeTemplateVolumes(digest)
        // The memory file may fill up completely. A guest that has just booted has written little to its disk.
        try checkRoom(UInt64(memoryMiB) << 20 + 1 << 28)
        let capacity = try capacity(of: base.disk)
        let disk = try pool.createVolume(
            xml: Self.xml(name: Self.templateDisk(digest), bytes: capacity, format: "qcow2", backing: base.disk, mode: "0644"))
        let memory = try pool.createVolume(
            xml: Self.xml(
                name: Self.templateMemory(digest), bytes: UInt64(memoryMiB) << 20, format: "raw", mode: "0600", owner: owner))
        return (try disk.path, try memory.path)
    }

    func removeTemplateMemory(_ digest: String) throws {
        try pool.volume(named: Self.templateMemory(digest))?.delete()
    }

    /// Returns the digests of a template's memory, by which checkpoints find their changes.
    ///
    /// - Parameter work: a private folder for temporary files; nil only reads.
    func pageDigests(ofTemplate digest: String, storingThrough work: URL? = nil) throws -> PageDigests {
        guard let memory = try pool.volume(named: Self.templateMemory(digest)) else {
            throw MachineError.failed("the memory of template \(digest) is missing: restart its machines")
        }
        let pages = Int(try memory.info.capacity) / PageDigests.pageSize
        if let known = try pool.volume(named: Self.templatePages(digest)).flatMap({
            PageDigests(bytes: try $0.contents(), pages: pages)
        }) {
            return known
        }
        // Templates of former releases have no digests.
        var digests = PageDigests()
        try memory.download { bytes in
            digests.append(bytes)
            return true
        }
        guard let file = work?.appending(path: "pages") else { return digests }
        try Data(digests.bytes).writePrivately(to: file)
        try pool.upload(file, as: Self.templatePages(digest), mode: "0600")
        return digests
    }

    /// Uploads the state, then the note that marks the template as complete.
    func completeTemplate(_ template: MachineTemplate, state: URL) throws -> MachineTemplate {
        var template = template
        try checkRoom(try Self.size(of: state))
        try pool.upload(state, as: Self.templateState(template.digest), mode: "0600")
        if template.sharesMemory {
            _ = try pageDigests(ofTemplate: template.digest, storingThrough: state.deletingLastPathComponent())
        }
        try Self.refresh(pool)
        template.diskModified = try pool.volume(named: Self.templateDisk(template.digest))?.modified ?? ""
        template.stateModified = try pool.volume(named: Self.templateState(template.digest))?.modified ?? ""
        template.memoryModified =
            template.sharesMemory ? try pool.volume(named: Self.templateMemory(template.digest))?.modified : nil
        let note = state.deletingLastPathComponent().appending(path: "note.json")
        try JSONEncoder().encode(template).writePrivately(to: note)
        try uploadNote(note, as: Self.templateNote(template.digest), mode: "0644")
        return template
    }

    /// Removes a template, complete or not.
    ///
    /// - Throws: `MachineError.failed` if machines are based on it.
    func removeTemplate(_ digest: String) throws {
        let users = try layers(upon: Self.templateDisk(digest))
        guard users.isEmpty else {
            throw MachineError.failed("template \(digest) is in use by \(users.joined(separator: ", "))")
        }
        try removeTemplateVolumes(digest)
    }

    private func removeTemplateVolumes(_ digest: String) throws {
        // The note first: without it, the other files do not count as a template.
        for name in [Self.templateNote, Self.templatePages, Self.templateState, Self.templateMemory, Self.templateDisk] {
            try pool.volume(named: name(digest))?.delete()
        }
    }

    /// Names, without extension, of the disks that are layered on a volume.
    func layers(upon name: String) throws -> [String] {
        guard let path = try pool.volume(named: name)?.path else { return [] }
        return try pool.volumes().filter { $0.name.hasSuffix(".qcow2") && $0.name != name }
            .filter { try $0.backingPath == path }
            .map { Self.shownName(String($0.name.dropLast(".qcow2".count))) }.sorted()
    }
}

extension StorageVolume {
    /// The modification time as libvirt reports it (`1700000000.123456789`); empty if unknown.
    var modified: String {
        get throws { XMLReader(try xml())?.text(at: "/volume/target/timestamps/mtime") ?? "" }
    }

    /// The path of the volume that this one is layered on.
    var backingPath: String? {
        get throws { XMLReader(try xml())?.text(at: "/volume/backingStore/path") }
    }
}
