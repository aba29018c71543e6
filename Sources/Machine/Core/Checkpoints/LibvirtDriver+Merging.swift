import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Merges the layers that removed checkpoints have left. All methods block.
///
/// Only QEMU may open the disks, so it does the work. A merge can be interrupted at any instant: it overwrites only blocks that are hidden
/// by the layers above them, and those are deleted last.
extension LibvirtDriver {
    /// The most layers of a disk. libvirt starts no machine with more than 200, including the template and the guest image.
    private static let maxLayers = 190

    /// Merges what an active machine reads. Its other branches have to wait for a rewind to them.
    func mergeLayers(_ connection: Connection) throws {
        guard let domain = try domain(connection), try domain.isActive else { return }
        if try layerTree(of: disks[0], connection).isAboveSpareLayer {
            try snapshot(connection)
            try DiskPool.refresh(DiskPool.ensure(connection).pool)
        }
        for disk in disks {
            for merge in try layerTree(of: disk, connection).merges { try perform(merge, on: disk, domain, connection) }
        }
        try removeUnusedLayers(connection)
    }

    /// Waits for a merge, also for that of a process that was killed. libvirt saves no machine meanwhile.
    func awaitMerge(_ connection: Connection) throws {
        guard let domain = try domain(connection), try domain.isActive else { return }
        for disk in disks {
            while try domain.hasBlockJob(on: disk.target) { usleep(20_000) }
        }
    }

    /// Returns true if the disks cannot take the layer of another checkpoint.
    func hasTooManyLayers(_ connection: Connection) throws -> Bool {
        try DiskPool.ensure(connection).layers(of: diskName).count >= Self.maxLayers
            && layerTree(of: disks[0], connection).chain.count >= Self.maxLayers
    }

    /// Merges the layers of a machine that has too many. One that is off gets a QEMU for that time.
    ///
    /// - Throws: `MachineError.failed` if its checkpoints need them all.
    func makeRoomForLayer(_ connection: Connection) throws {
        let domain = try requireDomain(connection)
        let isOff = try !domain.isActive && !domain.hasManagedSave
        if isOff { try domain.startHalted() }
        defer { if isOff { try? domain.destroy() } }
        try mergeLayers(connection)
        guard try hasTooManyLayers(connection) else { return }
        throw MachineError.failed(
            "the disk of \"\(name)\" has \(Self.maxLayers) layers for its checkpoints, and libvirt supports no more: remove some checkpoints"
        )
    }

    /// The file that names the layers of a checkpoint that a merge has replaced. A volume could not be rewritten atomically.
    func mergedLayersFile(of checkpoint: String) -> URL {
        (folder ?? store.folder(of: name)).appending(path: "checkpoints/\(checkpoint).layers")
    }

    /// Returns the paths of those layers, by the targets of their disks.
    func mergedLayers(of checkpoint: String) throws -> [String: String] {
        do {
            return try JSONDecoder().decode([String: String].self, from: Data(contentsOf: mergedLayersFile(of: checkpoint)))
        } catch CocoaError.fileReadNoSuchFile {
            return [:]
        }
    }

    private func layerTree(of disk: MachineDisk, _ connection: Connection) throws -> LayerTree {
        let pool = try DiskPool.ensure(connection)
        let frozen = try pool.checkpoints(of: diskName).map { try frozenLayer(of: disk, in: $0, connection, pool) }
        guard let current = try currentLayer(of: disk, connection, pool), !frozen.contains(nil) else {
            throw MachineError.failed("a checkpoint of \"\(name)\" has lost its disk: remove it")
        }
        return LayerTree(backing: try pool.backingPaths(of: disk.name), current: current, frozen: Set(frozen.compactMap(\.self)))
    }

    private func perform(_ merge: LayerTree.Merge, on disk: MachineDisk, _ domain: Domain, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection)
        let backing = try pool.backingPaths(of: disk.name)
        let sources = sequence(first: merge.top) { backing[$0] ?? nil }.prefix { $0 != merge.base }
        try pool.checkRoom(sources.reduce(1 << 28) { try $0 + pool.allocation(ofVolumeAt: $1) })
        try ZeroDetection(domain: domain).enable(for: merge.base, upon: backing[merge.base] ?? nil)
        try domain.startBlockCommit(of: disk.target, top: merge.top, base: merge.base)
        try awaitMerge(connection)
        try DiskPool.refresh(pool.pool)
        guard try pool.backingPaths(of: disk.name)[merge.above] == merge.base else {
            throw MachineError.failed("QEMU has not finished the merge into \(merge.base); the next removal tries again")
        }
        for checkpoint in try pool.checkpoints(of: diskName) {
            guard try frozenLayer(of: disk, in: checkpoint, connection, pool) == merge.top else { continue }
            var layers = try mergedLayers(of: checkpoint.name)
            layers[disk.target] = merge.base
            let file = mergedLayersFile(of: checkpoint.name)
            try MachineStore.makeFolder(file.deletingLastPathComponent())
            try JSONEncoder().encode(layers).writePrivately(to: file)
        }
    }
}
