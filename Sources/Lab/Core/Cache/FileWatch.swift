import Foundation
import LabFile
import MachineHost
import Synchronization

/// Records which files are opened and written in a set of directories, with inotify(7).
///
/// inotify does not say which process caused an event, so the record also contains what editors and other programs have opened.
final class FileWatch: Sendable {
    struct Activity: Sendable {
        /// The files that were opened, or renamed to these paths.
        var opened: Set<String> = []
        var read: Set<String> = []
        /// The files that were written or deleted before any read.
        var writtenFirst: Set<String> = []
        /// The files that were written or deleted after a read.
        var writtenAfterRead: Set<String> = []
        var listedDirectories: Set<String> = []
        /// The directories that were created, whose contents are not watched.
        var newDirectories: Set<String> = []
        /// True if the kernel has dropped events.
        var hasOverflowed = false
    }

    private static let reads = UInt32(IN_ACCESS | IN_CLOSE_NOWRITE)
    private static let arrivals = UInt32(IN_CREATE | IN_MOVED_TO)
    private static let writes = arrivals | UInt32(IN_MODIFY | IN_DELETE | IN_MOVED_FROM)

    private let descriptor: Int32
    /// The paths of each watch. Hard links and bind mounts share one.
    private let paths: [Int32: [String]]
    private let activity = Mutex(Activity())

    /// Starts to watch directories, without their subdirectories, and single files.
    ///
    /// - Throws: ``LabError`` if a limit of the kernel is reached.
    init(_ watched: some Sequence<String>) throws {
        let descriptor = inotify_init1(O_NONBLOCK | O_CLOEXEC)
        guard descriptor >= 0 else { throw Self.failure(limit: "max_user_instances") }
        var paths: [Int32: [String]] = [:]
        for path in watched {
            let watch = inotify_add_watch(descriptor, path, UInt32(IN_OPEN) | Self.reads | Self.writes)
            if watch >= 0 {
                paths[watch, default: []].append(path)
            } else if errno != ENOENT, errno != EACCES {
                let error = Self.failure(limit: "max_user_watches")
                close(descriptor)
                throw error
            }
        }
        self.descriptor = descriptor
        self.paths = paths
    }

    deinit { close(descriptor) }

    /// Runs `body`, and returns everything that has happened from the start of the watch to its end.
    func record(during body: () async throws -> Void) async rethrows -> Activity {
        // The kernel's queue holds only 16,384 events by default.
        let reader = Task.detached {
            while (try? await Time.sleep(for: .milliseconds(10))) != nil {
                self.drain()
            }
        }
        defer { reader.cancel() }
        try await body()
        drain()
        return activity.withLock { $0 }
    }

    private func drain() {
        activity.withLock { activity in
            withUnsafeTemporaryAllocation(byteCount: 1 << 16, alignment: MemoryLayout<inotify_event>.alignment) { buffer in
                while case let count = read(descriptor, buffer.baseAddress, buffer.count), count > 0 {
                    add(UnsafeRawBufferPointer(rebasing: buffer[..<count]), to: &activity)
                }
            }
        }
    }

    private func add(_ events: UnsafeRawBufferPointer, to activity: inout Activity) {
        var offset = 0
        while offset < events.count {
            let event = events.loadUnaligned(fromByteOffset: offset, as: inotify_event.self)
            let start = offset + MemoryLayout<inotify_event>.size
            offset = start + Int(event.len)
            let name = String(decoding: events[start..<offset].prefix { $0 != 0 }, as: UTF8.self)
            if event.mask & UInt32(IN_Q_OVERFLOW) != 0 { activity.hasOverflowed = true }
            for path in paths[event.wd] ?? [] {
                Self.add(event.mask, at: name.isEmpty ? path : path.appendingFileName(name), to: &activity)
            }
        }
    }

    private static func add(_ mask: UInt32, at path: String, to activity: inout Activity) {
        guard mask & UInt32(IN_ISDIR) == 0 else {
            if mask & UInt32(IN_OPEN) != 0 { activity.listedDirectories.insert(path) }
            if mask & arrivals != 0 { activity.newDirectories.insert(path) }
            return
        }
        if mask & (UInt32(IN_OPEN) | arrivals) != 0 { activity.opened.insert(path) }
        if mask & reads != 0 { activity.read.insert(path) }
        guard mask & writes != 0 else { return }
        if activity.read.contains(path) {
            activity.writtenAfterRead.insert(path)
        } else {
            activity.writtenFirst.insert(path)
        }
    }

    private static func failure(limit: String) -> LabError {
        LabError("the project cannot be watched (\(String(cString: strerror(errno)))); raise the sysctl fs.inotify.\(limit)")
    }
}
