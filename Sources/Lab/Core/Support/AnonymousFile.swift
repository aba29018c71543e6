import Foundation
import LabFile

// <sys/mman.h> declares these only for _GNU_SOURCE. See memfd_create(2).
@_silgen_name("memfd_create")
private func createMemoryFile(_ name: UnsafePointer<CChar>, _ flags: UInt32) -> Int32
private let closeOnExec: UInt32 = 1

/// A file in memory. Its content, which may be secret, disappears with this process, and needs no space on a disk. Child processes
/// can open it by its path in `/proc`.
final class AnonymousFile: Sendable {
    private let descriptor: Int32

    /// - Throws: ``LabError`` if this process has too many open files.
    init(content: String = "") throws {
        descriptor = createMemoryFile("lab", closeOnExec)
        guard descriptor >= 0 else { throw LabError("cannot create a file in memory: \(String(cString: strerror(errno)))") }
        try FileHandle(fileDescriptor: descriptor).write(contentsOf: Data(content.utf8))
    }

    deinit { close(descriptor) }

    /// Valid while this process holds the file.
    var path: String { "/proc/\(getpid())/fd/\(descriptor)" }

    /// Nil if the content is not readable UTF-8.
    var content: String? { (try? Data(contentsOf: URL(filePath: path))).flatMap { String(data: $0, encoding: .utf8) } }
}
