import Crypto
import DockerAPI
import Foundation

/// Remembers the digests of large files, so that each command need not read them again.
package struct FileDigests: Sendable {
    private let folder: URL

    /// A file that was changed more recently could change again within the same tick of its file system's clock.
    private static let settlingTime: TimeInterval = 2

    package init(cache: URL) { folder = cache.appending(path: "digests") }

    /// Returns the former result of `compute` if neither the files nor `context` have changed since.
    ///
    /// - Parameters:
    ///   - subject: the file, or the folder of `files`.
    ///   - context: everything else on which the result depends.
    package func digest(
        of subject: URL, files: [URL]? = nil, context: String = "", now: Date = Date(), compute: () throws -> String
    ) rethrows -> String {
        var (versions, lastChange) = ([context], 0)
        for file in files ?? [subject] {
            var status = stat()
            guard stat(file.path, &status) == 0 else { return try compute() }
            // Unlike the time of modification, programs cannot set the time of the last change.
            let change = status.st_ctim
            versions.append("\(file.path) \(status.st_dev) \(status.st_ino) \(status.st_size) \(change.tv_sec).\(change.tv_nsec)")
            lastChange = max(lastChange, change.tv_sec)
        }
        let (record, version) = (
            folder.appending(path: Self.hash(subject.path)), Self.hash(versions.joined(separator: "\0")) + " "
        )
        if let known = try? String(contentsOf: record, encoding: .utf8), known.hasPrefix(version), known.hasSuffix("\n") {
            return String(known.dropFirst(version.count).dropLast())
        }
        let digest = try compute()
        guard now.timeIntervalSince1970 - Double(lastChange) > Self.settlingTime else { return digest }
        // The cache may be read-only. It is not created here, because its owner decides on its permissions.
        mkdir(folder.path, 0o755)
        try? Data((version + digest + "\n").utf8).write(to: record, options: .atomic)
        return digest
    }

    /// Returns a text that changes whenever a file, or a file in a folder, does. Reading the content would take longer than creating a machine.
    package static func fingerprint(of path: String) -> String {
        let files = [path] + ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).sorted().map { "\(path)/\($0)" }
        let lines = files.map { file in
            var status = stat()
            stat(file, &status)
            return "\(file) \(status.st_size) \(status.st_ctim.tv_sec).\(status.st_ctim.tv_nsec)"
        }
        return SHA256.hash(data: Data(lines.joined(separator: "\n").utf8)).prefix(12).hexadecimal
    }

    private static func hash(_ text: String) -> String { SHA256.hash(data: Data(text.utf8)).prefix(16).hexadecimal }
}
