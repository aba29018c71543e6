import Foundation
import MachineModel

/// An advisory lock on a file (`flock`). Ends with this object, or with its process.
package final class FileLock: Sendable {
    private let descriptor: Int32

    private init(descriptor: Int32) { self.descriptor = descriptor }
    deinit { close(descriptor) }

    /// Releases the lock before its owner's scope ends.
    package func release() { flock(descriptor, LOCK_UN) }

    /// Acquires the lock if it is free.
    ///
    /// - Parameter isShared: permits other shared locks at the same time.
    /// - Returns: nil if it has another owner, in this process or elsewhere.
    /// - Throws: `MachineError.failed` if the file cannot be opened.
    package static func tryAcquire(_ url: URL, isShared: Bool = false) throws -> FileLock? {
        var descriptor = open(url.path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644)
        // The file may belong to another user. Reading is sufficient for a lock.
        if descriptor < 0, errno == EACCES { descriptor = open(url.path, O_RDONLY | O_CLOEXEC) }
        guard descriptor >= 0 else {
            throw MachineError.failed("cannot open \(url.path): \(String(cString: strerror(errno)))")
        }
        guard flock(descriptor, (isShared ? LOCK_SH : LOCK_EX) | LOCK_NB) == 0 else {
            close(descriptor)
            return nil
        }
        return FileLock(descriptor: descriptor)
    }

    /// Waits for the lock. Cancelling the task ends the wait.
    package static func acquire(_ url: URL, isShared: Bool = false) async throws -> FileLock {
        try MachineStore.makeFolder(url.deletingLastPathComponent())
        while true {
            if let lock = try tryAcquire(url, isShared: isShared) { return lock }
            try await Task.sleep(for: .milliseconds(50))
        }
    }
}
