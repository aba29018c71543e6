import Foundation
import MachineModel

/// A file that keeps space for a lab's state, so that the commands that free a full disk can still record their work.
struct SpaceReserve {
    let file: URL

    /// Enough for the state and the faults several times, because each is replaced by a complete copy.
    private static let minimumBytes = 1 << 20

    /// Replaces a file atomically. Gives up the reserve if the disk is full, and takes it back when there is room.
    func write(_ data: Data, to target: URL) throws {
        do {
            try data.write(to: target, options: .atomic)
        } catch let error as CocoaError where error.isOutOfSpace {
            release()
            try data.write(to: target, options: .atomic)
        }
        // After a release, half of the space suffices, so that other programs do not take all of it.
        for bytes in [max(Self.minimumBytes, data.count * 4), max(Self.minimumBytes / 2, data.count * 2)] where hold(bytes) {
            return
        }
    }

    func release() { unlink(file.path) }

    private func hold(_ bytes: Int) -> Bool {
        let descriptor = open(file.path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        return posix_fallocate(descriptor, 0, bytes) == 0
    }
}
