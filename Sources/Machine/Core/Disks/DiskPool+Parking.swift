import Foundation
import Libvirt

/// The volumes of machines that can be parked. They outlive their domain, so their names end with `=` and a random number.
extension DiskPool {
    /// Returns a name for the disks of a new machine. Machine names cannot contain `=`.
    static func uniqueName(for domain: String) -> String { "\(domain)=\(UUID().uuidString.prefix(8).lowercased())" }

    /// Returns the name of a volume without its random number, for users.
    static func shownName(_ name: String) -> String { name.replacing(#/=[0-9a-f]{8}/#, with: "") }

    /// Returns the bytes on disk of all volumes of a machine. Blocks.
    ///
    /// - Parameter disk: a result of ``uniqueName(for:)``.
    func allocation(of disk: String) throws -> UInt64 {
        try pool.volumes().filter { $0.name.hasPrefix(disk) }.reduce(0) { try $0 + $1.info.allocation }
    }
}
