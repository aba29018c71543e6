import Glibc
import SwarmSecurity

/// Prevents two processes from using the same state directory. The lock is on a file in it, and ends with the process.
public final class NodeLock: Sendable {
    private let descriptor: CInt

    private let path: String
    private let identity: [Int]?

    private init(_ descriptor: CInt, path: String) {
        self.descriptor = descriptor
        self.path = path
        identity = Self.identity(of: path)
    }

    /// False if the file was deleted, replaced or overwritten, as by the restore of a copy of its folder.
    var isIntact: Bool { Self.identity(of: path) == identity }

    private static func identity(of path: String) -> [Int]? {
        var file = stat()
        guard stat(path, &file) == 0 else { return nil }
        return [Int(truncatingIfNeeded: file.st_ino), file.st_ctim.tv_sec, file.st_ctim.tv_nsec]
    }

    deinit { close(descriptor) }

    /// Locks a state directory, and creates it if necessary.
    ///
    /// - Parameter limit: the time to wait for another process to end.
    /// - Returns: the lock, held for as long as the value lives; nil if another process holds it.
    public static func acquire(_ stateDirectory: String, within limit: Duration = .zero) async throws -> NodeLock? {
        try BackupError.wrapping { try FileSystem.makeFolder(stateDirectory) }
        let path = stateDirectory + "/lock"
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw BackupError("opening \(path): \(String(cString: strerror(errno)))") }
        let lock = NodeLock(descriptor, path: path)
        let end = ContinuousClock.now + limit
        while true {
            if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { return lock }
            guard errno == EWOULDBLOCK || errno == EINTR else {
                throw BackupError("locking \(path): \(String(cString: strerror(errno)))")
            }
            guard ContinuousClock.now < end else { return nil }
            try await Task.sleep(for: .milliseconds(20))
        }
    }
}
