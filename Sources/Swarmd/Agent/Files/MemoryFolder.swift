import CMount
import Glibc
import SwarmSecurity

/// A folder in memory that only root can enter, so that secrets never reach a disk.
struct MemoryFolder: Sendable {
    let path: String

    /// Creates the folder, and mounts a tmpfs on it if it would be on a disk.
    ///
    /// - Throws: `FileError` if the tmpfs cannot be mounted.
    init(_ path: String) throws {
        self.path = path
        try FileSystem.makeFolder(path)
        guard !FileStatus.isInMemory(path) else { return }
        let flags = UInt(MS_NOSUID) | UInt(MS_NODEV) | UInt(MS_NOEXEC)
        guard mount("tmpfs", path, "tmpfs", flags, "mode=0700") == 0, FileStatus.isInMemory(path) else {
            throw FileError(
                "cannot store secrets and configs in memory: \(path) is on a disk, and mounting a tmpfs failed: "
                    + "\(String(cString: strerror(errno))). Give swarmd a --run-dir on a tmpfs, such as /run/swarmd")
        }
    }
}

/// A file or folder cannot be prepared. The description says what the user can do about it.
struct FileError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }

    /// - Parameter subject: the file or the system call that has just set `errno`.
    init(failed subject: String) { description = "\(subject): \(String(cString: strerror(errno)))" }
}
