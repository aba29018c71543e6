import Foundation
import Libvirt

/// A swarmd program in libvirt's storage pool, for light machines. They run the same file, so the host has it in memory only once. All
/// calls block.
struct SharedSwarmd: Sendable {
    let digest: String
    let pool: DiskPool

    static let prefix = "base-swarmd-"
    private var name: String { Self.prefix + digest + ".shared" }
    /// The name of the volume that is written last, so that an interrupted upload is recognised and repeated.
    private var marker: String { Self.prefix + digest + ".uploaded" }

    /// The folder with the program.
    var path: String {
        get throws {
            guard let folder = try pool.pool.targetPath else { throw DiskPool.notAFolder }
            return "\(folder)/\(name)"
        }
    }

    /// Uploads the program unless it is there. Only one caller may do so at a time.
    func ensure(_ program: URL, _ connection: Connection) throws {
        guard try pool.pool.volume(named: marker) == nil else { return }
        let file = program.resolvingSymlinksInPath()
        let bytes = try DiskPool.size(of: file)
        try pool.checkRoom(bytes)
        _ = try DiskPool.withFolder(try path, named: name, mode: "0755", builds: true, connection) { folder in
            try folder.upload(file, as: "swarmd", mode: "0755")
        }
        _ = try pool.pool.createVolume(xml: DiskPool.xml(name: marker, bytes: bytes, format: "raw", mode: "0644"))
    }

    /// Bytes on disk, and the creation time; nil if the program is missing or incomplete.
    var file: (size: UInt64, created: Date?)? {
        get throws {
            guard let marker = try pool.pool.volume(named: marker) else { return nil }
            return (try marker.info.capacity, Double(try marker.modified).map { Date(timeIntervalSince1970: $0) })
        }
    }

    /// Declares the program as missing, so that only the folder remains to be removed.
    func forget() throws { try pool.pool.volume(named: marker)?.delete() }
}
