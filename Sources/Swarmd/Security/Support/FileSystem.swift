import Glibc

/// Crash-safe file operations. All errors are `SecurityError.Code.file`.
package enum FileSystem {
    /// The suffix of files that are not completely written yet.
    package static let temporarySuffix = ".tmp"
    package static let byteLimit = 1 << 20

    /// Creates a folder for its owner only, with all parents. An existing folder becomes private.
    package static func makeFolder(_ path: String) throws {
        var prefix = path.hasPrefix("/") ? "/" : ""
        for part in path.split(separator: "/") {
            prefix += prefix.isEmpty || prefix.hasSuffix("/") ? String(part) : "/\(part)"
            guard mkdir(prefix, 0o700) == 0 || errno == EEXIST || errno == EISDIR else { throw failure("create", prefix) }
        }
        guard chmod(path, 0o700) == 0 else { throw failure("restrict access to", path) }
    }

    /// Creates or replaces a file atomically, with mode 0600. Readers see either the old or the new content.
    ///
    /// - Parameter isDurable: Waits until the content is on the disk, which takes some milliseconds. Otherwise the old, the new
    ///   or an empty file may be found after a power failure.
    package static func replace(_ path: String, with bytes: [UInt8], isDurable: Bool = true) throws {
        try replace(path, isDurable: isDurable) { write in try write(bytes) }
    }

    /// Replaces a file atomically with the content that `content` writes in pieces.
    ///
    /// - Parameter suffix: The suffix of the temporary file, which is overwritten if it exists.
    /// - Throws: Errors of `content` as well. The file then remains unchanged.
    package static func replace(
        _ path: String, suffix: String = temporarySuffix, isDurable: Bool = true,
        content: (_ write: ([UInt8]) throws -> Void) throws -> Void
    ) throws {
        let temporary = path + suffix
        try remove(temporary)
        let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw failure("write", temporary) }
        do {
            try content { try writeAll($0, to: descriptor, path: temporary) }
            // Modes are subject to the umask. Without fsync, a crash could leave an empty file under the new name.
            guard fchmod(descriptor, 0o600) == 0, !isDurable || fsync(descriptor) == 0 else {
                throw failure("write", temporary)
            }
        } catch {
            close(descriptor)
            unlink(temporary)
            throw error
        }
        guard close(descriptor) == 0 else { throw failure("write", temporary) }
        if isDurable { return try move(temporary, to: path) }
        guard rename(temporary, path) == 0 else { throw failure("replace", path) }
    }

    /// Renames a file within a folder, durably.
    package static func move(_ path: String, to target: String) throws {
        guard rename(path, target) == 0 else { throw failure("replace", target) }
        try synchronizeFolder(of: target)
    }

    /// Returns the content of a file, or nil if it does not exist.
    ///
    /// - Parameter limit: The maximum size in bytes.
    package static func contents(of path: String, limit: Int = byteLimit) throws -> [UInt8]? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            if errno == ENOENT { return nil }
            throw failure("read", path)
        }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 16 << 10)
        while true {
            let count = retrying { read(descriptor, &buffer, buffer.count) }
            guard count >= 0 else { throw failure("read", path) }
            if count == 0 { return bytes }
            bytes += buffer[..<count]
            guard bytes.count <= limit else {
                throw SecurityError(
                    .file, "cannot read \(path): larger than \(limit) bytes")
            }
        }
    }

    /// Deletes a file if it exists.
    package static func remove(_ path: String) throws {
        guard unlink(path) == 0 || errno == ENOENT else { throw failure("delete", path) }
    }

    /// Returns the names in a folder, or an empty list if it does not exist.
    package static func names(in path: String) throws -> [String] {
        guard let folder = opendir(path) else {
            if errno == ENOENT { return [] }
            throw failure("read", path)
        }
        defer { closedir(folder) }
        var names: [String] = []
        while let entry = readdir(folder) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
            if name != "." && name != ".." { names.append(name) }
        }
        return names
    }

    private static func writeAll(_ bytes: [UInt8], to descriptor: CInt, path: String) throws {
        try bytes.withUnsafeBytes { buffer in
            var rest = buffer[...]
            while !rest.isEmpty {
                let chunk = UnsafeRawBufferPointer(rebasing: rest)
                let count = retrying { write(descriptor, chunk.baseAddress, chunk.count) }
                guard count > 0 else { throw failure("write", path) }
                rest = rest.dropFirst(count)
            }
        }
    }

    private static func synchronizeFolder(of path: String) throws {
        let folder = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        let descriptor = open(folder.isEmpty ? "/" : folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw failure("write", folder) }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 else { throw failure("write", folder) }
    }

    private static func retrying(_ call: () -> Int) -> Int {
        var result = call()
        while result < 0 && errno == EINTR { result = call() }
        return result
    }

    private static func failure(_ action: String, _ path: String) -> SecurityError {
        let reason = String(cString: strerror(errno))
        return SecurityError(.file, "cannot \(action) \(path): \(reason)")
    }
}
