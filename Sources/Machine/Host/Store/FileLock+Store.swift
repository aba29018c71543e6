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

    /// The longest wait for a lock. Its owner may be downloading a cloud image, or provisioning an emulated machine.
    package static let timeout = Duration.seconds(2 * 3600)

    /// Waits for the lock. Cancelling the task ends the wait.
    ///
    /// - Throws: `MachineError.timedOut` after ``timeout``.
    package static func acquire(_ url: URL, isShared: Bool = false) async throws -> FileLock {
        try MachineStore.makeFolder(url.deletingLastPathComponent())
        var polling = Polling(within: timeout, every: .milliseconds(50))
        // Each attempt opens the file anew, because its owner may remove it.
        repeat {
            if let lock = try tryAcquire(url, isShared: isShared) { return lock }
        } while try await polling.next()
        throw timedOut(waitingFor: url)
    }

    package static func timedOut(waitingFor url: URL) -> MachineError {
        .timedOut("timed out waiting for the lock \(url.path). Find its owner with \"lslocks\", and resume or stop that process")
    }
}
