import Foundation
import Libvirt

/// The end of the storage pool. All calls block.
extension DiskPool {
    /// Returns false for the volumes that any machine can make again: images, templates, layers, logs and interrupted uploads.
    static func isPrivate(volume name: String) -> Bool {
        let shared = #/(base|base-swarmd|template|layer)-[0-9a-f]{12}[.@].*|.*\.console(\.[0-9]+)?|swarmlab-[0-9a-f-]{36}/#
        return name.wholeMatch(of: shared) == nil
    }

    /// Returns the names of the machines' disks and checkpoints, and of files that Swarmlab does not know.
    func privateVolumes() throws -> [String] { try pool.volumes().map(\.name).filter(Self.isPrivate).sorted() }

    /// Returns the paths of the volumes that are folders. libvirt cannot delete their content.
    func folders() throws -> [String] {
        try pool.volumes().filter { try XMLReader($0.xml())?.text(at: "/volume/@type") == "dir" }.map { try $0.path }
    }

    /// Returns the name for ``removeDisk(of:)`` of a domain's first disk.
    static func diskName(inDomain xml: String) -> String? {
        guard let path = XMLReader(xml)?.text(at: "/domain/devices/disk[1]/source/@file") else { return nil }
        return URL(filePath: path).lastPathComponent.wholeMatch(of: #/([^~]+)(~[0-9]+)?\.qcow2/#).map { String($0.1) }
    }

    /// Removes the pool with its volumes and its folder.
    func remove() throws {
        try Self.refresh(pool)
        for volume in try pool.volumes() { try volume.delete() }
        try pool.destroy()
        try pool.delete()
        try pool.undefine()
    }
}
