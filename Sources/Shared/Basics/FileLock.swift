import Glibc

/// An advisory lock on a file (`flock`). It ends with this object, or with its process.
public final class FileLock: Sendable {
    /// A lock file that cannot be opened or locked.
    public struct Failure: Error, CustomStringConvertible {
        public let path: String
        /// The value of `errno`.
        public let code: CInt

        public var reason: String { String(cString: strerror(code)) }
        public var description: String { "cannot open \(path): \(reason)" }
    }

    public let path: String
    private let descriptor: CInt

    /// Opens or creates the file, but does not lock it yet.
    public init(opening path: String, permissions: mode_t = 0o600) throws(Failure) {
        var descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, permissions)
        // The file may belong to another user. Reading is sufficient for a lock.
        if descriptor < 0, errno == EACCES { descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW) }
        guard descriptor >= 0 else { throw Failure(path: path, code: errno) }
        self.path = path
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    /// Takes the lock if it is free.
    ///
    /// - Parameter isShared: permits other shared locks at the same time.
    /// - Returns: false if it has another owner, in this process or elsewhere.
    public func tryLock(isShared: Bool = false) throws(Failure) -> Bool {
        if flock(descriptor, (isShared ? LOCK_SH : LOCK_EX) | LOCK_NB) == 0 { return true }
        guard errno == EWOULDBLOCK || errno == EINTR else { throw Failure(path: path, code: errno) }
        return false
    }

    /// Waits for the lock. Cancelling the task ends the wait.
    ///
    /// - Returns: false if it still has another owner after `limit`.
    public func lock(isShared: Bool = false, within limit: Duration) async throws -> Bool {
        let deadline = ContinuousClock.now + limit
        while try !tryLock(isShared: isShared) {
            guard ContinuousClock.now < deadline else { return false }
            try await Task.sleep(for: .milliseconds(20))
        }
        return true
    }

    /// Releases the lock before its owner's scope ends.
    public func release() { flock(descriptor, LOCK_UN) }

    /// False if the file was removed or replaced since it was opened. The lock then excludes no other process.
    public var isAtItsPath: Bool {
        var opened = stat()
        var present = stat()
        guard fstat(descriptor, &opened) == 0, stat(path, &present) == 0 else { return false }
        return opened.st_ino == present.st_ino && opened.st_dev == present.st_dev
    }

    /// Replaces the file's content, for example with the name of the lock's owner.
    public func write(_ text: String) {
        if ftruncate(descriptor, 0) == 0 { _ = pwrite(descriptor, text, text.utf8.count, 0) }
    }
}
