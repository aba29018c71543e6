import CSystemCalls
import Glibc

/// Space that keeps the store working after others have filled its disk.
///
/// Docker's store needs no new space until its log of 64 MB is full. etcd has such a log, too, but also a database that grows, and
/// small snapshots.
struct DiskReserve: Sendable {
    private static let databaseBytes: off_t = 64 << 20
    private static let snapshotBytes: off_t = 4 << 20

    let dataDirectory: String

    private var database: String { "\(dataDirectory)/member/snap/db" }
    private var spare: String { "\(dataDirectory)/member/reserve" }

    /// Allocates the blocks behind the end of the database, and those of an empty file. It does nothing on a disk that is nearly full.
    func renew() {
        var disk = statvfs()
        guard statvfs(dataDirectory, &disk) == 0, disk.f_bavail * disk.f_frsize > UInt(Self.databaseBytes) else { return }
        allocate(Self.databaseBytes, behind: database, creating: false)
        allocate(Self.snapshotBytes, behind: spare, creating: true)
    }

    /// Frees the space for snapshots, and returns true if there was some.
    func release() -> Bool { unlink(spare) == 0 }

    /// A file system that refuses this only loses the reserve.
    private func allocate(_ count: off_t, behind path: String, creating: Bool) {
        let file = open(path, O_WRONLY | O_CLOEXEC | (creating ? O_CREAT : 0), 0o600)
        guard file >= 0 else { return }
        defer { close(file) }
        var status = stat()
        guard fstat(file, &status) == 0, off_t(status.st_blocks) * 512 < status.st_size + count / 2 else { return }
        _ = fallocate(file, FALLOC_FL_KEEP_SIZE, 0, status.st_size + count)
    }
}
