import Foundation
import Libvirt
import MachineHost
import MachineModel

/// A part of a checkpoint that is kept in the machine's directory, as `checkpoints/CHECKPOINT.PART`.
enum CheckpointFile: String, CaseIterable {
    /// The memory that differs from the template's.
    case memory
    /// A directory with copies of the machine's own files, for parking.
    case files
    /// The layers that a merge has replaced. A volume could not be rewritten atomically.
    case layers
    /// The ``HostPlatform`` that saved the memory.
    case platform
    /// The UEFI variables.
    case nvram

    func name(in checkpoint: String) -> String { "\(checkpoint).\(rawValue)" }

    func url(of checkpoint: String, in folder: URL) -> URL { folder.appending(path: "checkpoints/\(name(in: checkpoint))") }
}

/// The files of one machine's checkpoints. Methods that take a connection block.
extension LibvirtDriver {
    func file(_ part: CheckpointFile, of checkpoint: String) -> URL {
        part.url(of: checkpoint, in: folder ?? store.folder(of: name))
    }

    func write(_ content: Data, as part: CheckpointFile, of checkpoint: String) throws {
        let file = file(part, of: checkpoint)
        try MachineStore.makeFolder(file.deletingLastPathComponent())
        try content.writePrivately(to: file)
    }

    func removeFiles(of checkpoint: String) {
        for part in CheckpointFile.allCases { try? FileManager.default.removeItem(at: file(part, of: checkpoint)) }
    }

    /// Copies the UEFI variables, if the machine has any. Saved memory contains them too, but a boot from the disks needs the file.
    func saveFirmwareVariables(in checkpoint: String, _ connection: Connection) throws {
        guard configuration.system?.firmware == .uefi,
            let variables = try DiskPool.ensure(connection).pool.volume(named: DiskPool.nvramName(diskName))
        else { return }
        try write(Data(variables.contents()), as: .nvram, of: checkpoint)
    }

    /// Restores the UEFI variables of a machine that is off.
    func restoreFirmwareVariables(from checkpoint: String, _ pool: DiskPool) throws {
        let copy = file(.nvram, of: checkpoint)
        guard FileManager.default.fileExists(atPath: copy.path) else { return }
        try pool.pool.upload(copy, as: DiskPool.nvramName(diskName), mode: "0600")
    }
}
