import Basics
import Foundation
import MachineModel

/// The locks of the store and the image cache. Other users may share the cache, so they can read the files.
extension FileLock {
    /// Acquires the lock if it is free.
    ///
    /// - Returns: nil if it has another owner, in this process or elsewhere.
    /// - Throws: `MachineError.failed` if the file cannot be opened.
    package static func tryAcquire(_ url: URL, isShared: Bool = false) throws -> FileLock? {
        do {
            let lock = try FileLock(opening: url.path, permissions: 0o644)
            return try lock.tryLock(isShared: isShared) ? lock : nil
        } catch {
            throw MachineError.failed(error.description)
        }
    }

    /// Waits for the lock. Cancelling the task ends the wait.
    package static func acquire(_ url: URL, isShared: Bool = false) async throws -> FileLock {
        try MachineStore.makeFolder(url.deletingLastPathComponent())
        // Each attempt opens the file anew, because its owner may remove it.
        while true {
            if let lock = try tryAcquire(url, isShared: isShared) { return lock }
            try await Task.sleep(for: .milliseconds(50))
        }
    }
}
