import Basics
import Foundation
import LabFile
import MachineHost

/// Prevents concurrent commands on the same lab. The kernel releases the lock when the process ends.
public final class LabLock: Sendable {
    private let lock: FileLock

    /// - Parameter isShared: admits other shared locks.
    package init(_ file: URL, lab: String, isShared: Bool = false) throws {
        do {
            lock = try Self.acquire(file, lab: lab, isShared: isShared)
        } catch let error as FileLock.Failure {
            throw LabError("cannot open the lock of lab \"\(lab)\" (\(error.path)): \(error.reason)")
        }
        // Only for the error message of other processes.
        lock.write("\(getpid())\n")
    }

    /// Takes a lock as soon as its owner releases it.
    ///
    /// - Parameters:
    ///   - limit: the time after which the error of `lock` is thrown.
    ///   - report: receives that error, twice a second.
    package static func waiting(
        limit: Duration, report: (LabError) -> Void = { _ in }, for lock: () throws -> LabLock
    ) async throws -> LabLock {
        var polling = Polling(within: limit, every: .milliseconds(50))
        var attempts = 0
        while true {
            do { return try lock() } catch let error as LabError where error.code == .locked && !polling.hasExpired {
                if attempts.isMultiple(of: 10) { report(error) }
                attempts += 1
                guard try await polling.next() else { throw error }
            }
        }
    }

    /// Returns true if a process has the lock, and does not share it.
    static func isHeldExclusively(_ file: URL) -> Bool {
        guard FileManager.default.fileExists(atPath: file.path) else { return false }
        return (try? FileLock(opening: file.path).tryLock(isShared: true)) == false
    }

    /// Releases the lock. Its last owner removes the file.
    public func release() {
        // Remove the file first. A process that opened it meanwhile sees that the path has a different file.
        if (try? lock.tryLock()) == true, lock.isAtItsPath { unlink(lock.path) }
        lock.release()
    }

    private static func acquire(_ file: URL, lab: String, isShared: Bool) throws -> FileLock {
        while true {
            let lock = try FileLock(opening: file.path)
            guard try lock.tryLock(isShared: isShared) else {
                let owner = (try? String(contentsOf: file, encoding: .utf8))?.trimmed ?? ""
                let process = owner.isEmpty ? "" : " (process \(owner))"
                throw LabError("another lab command is using lab \"\(lab)\"\(process); wait until it ends", code: .locked)
            }
            // Otherwise the previous owner has removed the file after it was opened here.
            if lock.isAtItsPath { return lock }
        }
    }
}
