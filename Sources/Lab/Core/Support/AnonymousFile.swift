import Foundation
import LabFile

/// A temporary file without a directory entry, so that its content, which may be secret, disappears with this process. Child
/// processes can open it by its path in `/proc`.
final class AnonymousFile: Sendable {
    private let descriptor: Int32

    /// - Throws: ``LabError`` if the temporary folder is not writable.
    init(content: String = "") throws {
        let folder = FileManager.default.temporaryDirectory
        let name = folder.appending(path: "lab-\(UUID().uuidString)").path
        descriptor = open(name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else {
            throw LabError(
                "cannot write to \(folder.path): \(String(cString: strerror(errno))); set TMPDIR to a writable folder")
        }
        unlink(name)
        guard content.isEmpty || (try? Data(content.utf8).write(to: URL(filePath: path))) != nil else {
            throw LabError("cannot write to \(folder.path); see df \(folder.path)")
        }
    }

    deinit { close(descriptor) }

    /// Valid while this process holds the file.
    var path: String { "/proc/\(getpid())/fd/\(descriptor)" }

    /// Nil if the content is not readable UTF-8.
    var content: String? { (try? Data(contentsOf: URL(filePath: path))).flatMap { String(data: $0, encoding: .utf8) } }
}
