import Foundation
import Libvirt
import MachineHost
import MachineModel

/// The parts of parking that concern one machine.
extension LibvirtDriver {
    /// Copies the files of the machine's folder, so that its keys and settings can return to a checkpoint together with the guest.
    func saveFiles(at checkpoint: String) throws {
        let folder = store.folder(of: name)
        let copies = CheckpointFile.files.url(of: checkpoint, in: folder)
        try MachineStore.makeFolder(copies)
        for file in try FileManager.default.contentsOfDirectory(atPath: folder.path) {
            let original = folder.appending(path: file)
            guard try FileManager.default.attributesOfItem(atPath: original.path)[.type] as? FileAttributeType == .typeRegular
            else { continue }
            try Data(contentsOf: original).writePrivately(to: copies.appending(path: file))
        }
    }

    /// Ends the machine, and removes everything that it has written or saved since the last of these checkpoints. Blocks.
    func reduce(to checkpoints: [String], _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection, refreshed: true)
        let kept = try checkpoints.map { try requireCheckpoint($0, pool) }
        try removeDomain(connection)
        for other in try pool.checkpoints(of: diskName) where !checkpoints.contains(other.name) {
            try removeCheckpoint(other.name, connection)
        }
        for disk in disks {
            let frozen = try kept.compactMap { try frozenLayer(of: disk, in: $0, connection, pool) }
            try pool.removeLayers(of: disk.name, except: Set(frozen))
        }
        try pool.removeConsole(of: domainName)
    }

    /// Gives a machine without a domain empty layers upon a checkpoint, so that no start can write to a frozen one. Blocks.
    func addLayers(upon checkpoint: String, _ connection: Connection) throws {
        let pool = try DiskPool.ensure(connection, refreshed: true)
        for disk in disks {
            guard let saved = try pool.checkpoint(checkpoint, of: diskName),
                let frozen = try frozenLayer(of: disk, in: saved, connection, pool)
            else { throw MachineError.failed("\"\(name)\" has lost its checkpoint") }
            _ = try pool.createLayer(of: disk.name, upon: frozen)
        }
    }
}
