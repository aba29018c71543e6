import Foundation

/// A temporary file without a name. The kernel deletes it when the process ends, even if the test is killed.
final class AnonymousFile: Sendable {
    let handle: FileHandle

    init() throws {
        let url = FileManager.default.temporaryDirectory.appendingPathComponent("libvirt-tests-\(UUID())")
        let descriptor = open(url.path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0, unlink(url.path) == 0 else {
            throw CocoaError(.fileWriteUnknown, userInfo: [NSFilePathErrorKey: url.path])
        }
        handle = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    }

    /// A path that works in this process only.
    var path: String { "/proc/self/fd/\(handle.fileDescriptor)" }
}
