import Foundation
import LabFile
import MachineHost

/// Prevents concurrent commands on the same lab. The kernel releases the lock when the process ends.
public final class LabLock: Sendable {
    private let descriptor: Int32
    private let path: String

    /// - Parameter isShared: admits other shared locks.
    package init(_ file: URL, lab: String, isShared: Bool = false) throws {
        path = file.path
        descriptor = try Self.acquire(path, lab, isShared ? LOCK_SH : LOCK_EX)
        // Only for the error message of other processes.
        let text = Array("\(getpid())\n".utf8)
        if ftruncate(descriptor, 0) == 0 { _ = write(descriptor, text, text.count) }
    }

    deinit { close(descriptor) }

    /// Takes a lock as soon as its owner releases it.
    ///
    /// - Parameters:
    ///   - limit: the time after which the error of `lock` is thrown; nil for none.
    ///   - report: receives that error, twice a second.
    package static func waiting(
        limit: Duration? = nil, report: (LabError) -> Void = { _ in }, for lock: () throws -> LabLock
    ) async throws -> LabLock {
        var polling = Polling(within: limit ?? .seconds(Int32.max), every: .milliseconds(50))
        var attempts = 0
        while true {
            do { return try lock() } catch let error as LabError where !polling.hasExpired {
                if attempts.isMultiple(of: 10) { report(error) }
                attempts += 1
                guard try await polling.next() else { throw error }
            }
        }
    }

    /// Returns true if a process has the lock, and does not share it.
    static func isHeldExclusively(_ file: URL) -> Bool {
        let descriptor = open(file.path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        return flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
    }

    /// Releases the lock. Its last owner removes the file.
    public func release() {
        // Remove the file first. A process that opened it meanwhile sees that the path has a different file.
        if flock(descriptor, LOCK_EX | LOCK_NB) == 0, Self.isSameFile(descriptor, at: path) { unlink(path) }
        flock(descriptor, LOCK_UN)
    }

    private static func acquire(_ path: String, _ lab: String, _ mode: Int32) throws -> Int32 {
        while true {
            let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
            guard descriptor >= 0 else {
                throw LabError("cannot open the lock of lab \"\(lab)\" (\(path)): \(String(cString: strerror(errno)))")
            }
            guard flock(descriptor, mode | LOCK_NB) == 0 else {
                defer { close(descriptor) }
                let owner = content(descriptor)
                throw LabError(
                    "another lab command is using lab \"\(lab)\"\(owner.isEmpty ? "" : " (process \(owner))"); wait until it ends"
                )
            }
            if isSameFile(descriptor, at: path) { return descriptor }
            // The previous owner removed the file after it was opened here. Try again with a new file.
            close(descriptor)
        }
    }

    private static func content(_ descriptor: Int32) -> String {
        var bytes = [UInt8](repeating: 0, count: 32)
        let count = max(0, read(descriptor, &bytes, bytes.count))
        return String(decoding: bytes[..<count], as: UTF8.self).trimmed
    }

    private static func isSameFile(_ descriptor: Int32, at path: String) -> Bool {
        var mine = stat()
        var theirs = stat()
        return fstat(descriptor, &mine) == 0 && stat(path, &theirs) == 0 && mine.st_ino == theirs.st_ino
            && mine.st_dev == theirs.st_dev
    }
}
