import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes

/// The parts of images that are in libvirt's storage pool, or belong to root.
extension ImageCache {
    /// Removes an image from the cache and from libvirt's storage pool.
    ///
    /// - Throws: `MachineError.failed` if machines are based on it.
    public func remove(_ entry: Entry, libvirtURI: String?) async throws {
        guard !entry.isPackaged else {
            throw MachineError.failed("image \(entry.digest) belongs to the package swarmlab-images: remove that package")
        }
        guard OwnedFiles.isImage(entry.folder) else {
            throw MachineError.failed(
                "\(entry.folder.path) has none of the files of an image: delete it yourself if you meant to")
        }
        if entry.kind == .node {
            try await removeUnpacked(entry.digest)
            let host = LibvirtHost(uri: libvirtURI)
            do {
                try await host.perform { try DiskPool.find($0)?.removeBase(digest: entry.digest) }
            } catch MachineError.libvirtUnavailable {
                // Without a connection, no copy in a storage pool can be removed.
            }
        }
        try FileManager.default.removeItem(at: entry.folder)
        // The next machine adds the remaining images again.
        if entry.kind == .containers { try? OwnedFiles(ofServedImages: servedFolder).remove() }
    }

    /// Unpacks the files of a guest image, for containers. Concurrent processes unpack it only once.
    ///
    /// - Returns: the folder with the files, which belong to root. Root has it in the image's folder, or in the cache if the image belongs
    ///   to a package. All other users share it in libvirt's storage pool.
    public func unpack(_ image: GuestImage) async throws -> URL {
        guard geteuid() == 0 else { return try await unpackIntoPool(image) }
        let home = isPackaged(image.folder) ? self.folder.appending(path: ".unpacked-\(image.digest)") : image.folder
        let folder = home.appending(path: "root")
        if FileManager.default.fileExists(atPath: folder.path) { return folder }
        let lock = try await FileLock.acquire(home.appending(path: ".root.lock"))
        defer { withExtendedLifetime(lock) {} }
        try await HostShell(host: containerHost).run(
            ShellScript(PackageResources.unpack_image_sh).text, [image.disk.path, folder.path], doing: "unpacking a guest image")
        return folder
    }

    private func unpackIntoPool(_ image: GuestImage) async throws -> URL {
        let host = containerHost
        let name = Self.unpackedName(image.digest)
        let known: String? = try await host.perform { connection in
            guard let pool = try connection.storagePool(named: DiskPool.name), try pool.isActive else { return nil }
            return try pool.volume(named: name)?.path
        }
        if let known { return URL(filePath: known) }
        let lock = try await FileLock.acquire(store.poolLock)
        defer { withExtendedLifetime(lock) {} }
        let unpacked = try await host.perform { try DiskPool.ensure($0, refreshed: true).pool.volume(named: name)?.path }
        if let unpacked { return URL(filePath: unpacked) }
        // Root on this computer may not be able to read a user's files, for example on NFS.
        let upload = store.libvirtNames.domain(name) + ".packed"
        let (packed, folder) = try await host.perform { connection in
            let pool = try DiskPool.ensure(connection)
            guard let folder = try pool.pool.targetPath else { throw DiskPool.notAFolder }
            let bytes = try DiskPool.size(of: image.disk)
            // The packed image, the disk and its files.
            try pool.checkRoom(bytes * 3)
            return (try pool.pool.upload(image.disk, as: upload, mode: "0600"), "\(folder)/\(name)")
        }
        do {
            let shell = HostShell(host: host)
            try await shell.run(
                ShellScript(PackageResources.unpack_image_sh).text, [try packed.path, folder], doing: "unpacking a guest image")
        } catch {
            try? await blocking { try packed.delete() }
            throw error
        }
        try await host.perform { connection in
            try packed.delete()
            try DiskPool.refresh(DiskPool.ensure(connection).pool)
        }
        return URL(filePath: folder)
    }

    /// Removes the files of an image from the storage pool.
    ///
    /// - Throws: `MachineError.failed` if a container uses the image.
    private func removeUnpacked(_ digest: String) async throws {
        let root = "/domain/devices/filesystem[target/@dir='/']/source/@dir"
        let host = containerHost
        let folder: String?
        do {
            folder = try await host.perform { connection in
                let user = try connection.domains().first { domain in
                    try domain.xmlIfPresent().flatMap(XMLReader.init)?.text(at: root)?.contains(digest) == true
                }
                if let user { throw MachineError.failed("image \(digest) is in use by \(user.name)") }
                return try DiskPool.find(connection)?.pool.volume(named: Self.unpackedName(digest))?.path
            }
        } catch MachineError.libvirtUnavailable { return }
        guard let folder else { return }
        try await HostShell(host: host).removeFolders([folder])
    }

    private var containerHost: LibvirtHost { LibvirtHost(uri: LibvirtHost.containerURI) }

    private static func unpackedName(_ digest: String) -> String { "base-\(digest).root" }
}
