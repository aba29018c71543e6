import Basics
import Glibc
import SwarmSecurity

/// Prevents two processes from using the same state directory. The lock is on a file in it, and ends with the process.
public final class NodeLock: Sendable {
    private let lock: FileLock
    private let identity: [Int]?

    private init(_ lock: FileLock) {
        self.lock = lock
        identity = Self.identity(of: lock.path)
    }

    /// False if the file was deleted, replaced or overwritten, as by the restore of a copy of its folder.
    var isIntact: Bool { Self.identity(of: lock.path) == identity }

    private static func identity(of path: String) -> [Int]? {
        var file = stat()
        guard stat(path, &file) == 0 else { return nil }
        return [Int(truncatingIfNeeded: file.st_ino), file.st_ctim.tv_sec, file.st_ctim.tv_nsec]
    }

    /// Locks a state directory, and creates it if necessary.
    ///
    /// - Parameter limit: the time to wait for another process to end.
    /// - Returns: the lock, held for as long as the value lives; nil if another process holds it.
    public static func acquire(_ stateDirectory: String, within limit: Duration = .zero) async throws -> NodeLock? {
        try BackupError.wrapping { try FileSystem.makeFolder(stateDirectory) }
        do {
            let lock = try FileLock(opening: stateDirectory + "/lock")
            return try await lock.lock(within: limit) ? NodeLock(lock) : nil
        } catch let error as FileLock.Failure {
            throw BackupError("opening \(error.path): \(error.reason)")
        }
    }
}
