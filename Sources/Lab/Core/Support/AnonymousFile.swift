import CSystemCalls
import Foundation
import LabFile

/// A file in memory. Its content, which may be secret, disappears with this process, and needs no space on a disk. Child processes
/// can open it by its path in `/proc`.
final class AnonymousFile: Sendable {
    private let descriptor: Int32

    /// - Throws: ``LabError`` if this process has too many open files.
    init(content: String = "") throws {
        descriptor = memfd_create("lab", MFD_CLOEXEC)
        guard descriptor >= 0 else { throw LabError("cannot create a file in memory: \(String(cString: strerror(errno)))") }
        try FileHandle(fileDescriptor: descriptor).write(contentsOf: Data(content.utf8))
    }

    deinit { close(descriptor) }

    /// Valid while this process holds the file.
    var path: String { "/proc/\(getpid())/fd/\(descriptor)" }

    /// Nil if the content is not readable UTF-8.
    var content: String? { (try? Data(contentsOf: URL(filePath: path))).flatMap { String(data: $0, encoding: .utf8) } }
}
