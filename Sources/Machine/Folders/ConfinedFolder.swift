import Glibc

/// A folder that paths cannot leave. They have no `..`, and no link is followed: the machine's kernel resolves links by itself.
package struct ConfinedFolder: Sendable {
    /// A path in the folder. File names need not be UTF-8.
    typealias Path = [UInt8]

    /// The failure of a system call.
    struct Failure: Error, Equatable {
        var code = errno
    }

    /// Absolute, and without links. It is opened for each request, so users can replace the folder.
    let path: String

    package init(path: String) { self.path = path }

    /// `O_PATH`, which needs no permission to read. Glibc hides it.
    private static let onlyPath: Int32 = 0o10_000_000

    /// Calls a function with the open parent of a path, and its last name. The function must not follow a link of that name.
    func withParent<Value>(of inner: Path, _ body: (_ parent: Int32, _ name: [CChar]) throws -> Value) throws -> Value {
        let (slash, dot) = (UInt8(ascii: "/"), UInt8(ascii: "."))
        var names = inner.split(separator: slash).filter { $0 != [dot] }
        guard !inner.contains(0), !names.contains([dot, dot]) else { throw Failure(code: EACCES) }
        // Through `.`, the folder itself can neither be removed nor renamed.
        let last = names.popLast() ?? [dot]
        var parent = try Self.check(Glibc.open("/", Self.onlyPath | O_DIRECTORY | O_CLOEXEC))
        defer { close(parent) }
        for name in Array(path.utf8).split(separator: slash) + names {
            let child = try Self.check(
                openat(parent, Self.terminated(name), Self.onlyPath | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC))
            close(parent)
            parent = child
        }
        return try body(parent, Self.terminated(last))
    }

    /// Opens a file or a folder. Refuses devices and pipes, which lead to other programs.
    func open(_ inner: Path, flags: Int32, mode: mode_t = 0) throws -> Int32 {
        try withParent(of: inner) { parent, name in
            var status = stat()
            if fstatat(parent, name, &status, AT_SYMLINK_NOFOLLOW) == 0, ![S_IFREG, S_IFDIR].contains(status.st_mode & S_IFMT) {
                throw Failure(code: EACCES)
            }
            return try Self.check(openat(parent, name, flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, mode))
        }
    }

    /// Throws if the result of a system call is negative.
    @discardableResult
    static func check<Number: SignedInteger>(_ result: Number) throws -> Number {
        guard result >= 0 else { throw Failure() }
        return result
    }

    /// Returns bytes as a string of C.
    static func terminated(_ bytes: some Collection<UInt8>) -> [CChar] { bytes.map { CChar(truncatingIfNeeded: $0) } + [0] }
}
