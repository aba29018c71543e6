import Crypto
import DockerAPI
import Foundation

/// Remembers the digests of large files, so that each command need not read them again.
package struct FileDigests: Sendable {
    private let folder: URL

    /// A file that was changed more recently could change again within the same tick of its file system's clock.
    private static let settlingTime: TimeInterval = 2

    package init(cache: URL) { folder = cache.appending(path: "digests") }

    /// Returns the former result of `compute` if neither the file nor `context` has changed since.
    ///
    /// - Parameter context: everything else on which the result depends.
    package func digest(of file: URL, context: String, now: Date = Date(), compute: () throws -> String) rethrows -> String {
        var status = stat()
        guard stat(file.path, &status) == 0 else { return try compute() }
        // Unlike the time of modification, programs cannot set the time of the last change.
        let version =
            "\(context) \(status.st_dev) \(status.st_ino) \(status.st_size) \(status.st_ctim.tv_sec).\(status.st_ctim.tv_nsec) "
        let record = folder.appending(path: SHA256.hash(data: Data(file.path.utf8)).prefix(8).hexadecimal)
        if let known = try? String(contentsOf: record, encoding: .utf8), known.hasPrefix(version), known.hasSuffix("\n") {
            return String(known.dropFirst(version.count).dropLast())
        }
        let digest = try compute()
        guard now.timeIntervalSince1970 - Double(status.st_ctim.tv_sec) > Self.settlingTime else { return digest }
        // The cache may be read-only. It is not created here, because its owner decides on its permissions.
        mkdir(folder.path, 0o755)
        try? Data((version + digest + "\n").utf8).write(to: record, options: .atomic)
        return digest
    }
}
