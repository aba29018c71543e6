import Foundation
import LabFile
import Synchronization

/// The directories of a lab's project: the Git work tree that contains the lab file, or else the file's own directory.
///
/// A scan follows symbolic links, and lists only the directories that have changed since the previous one. Listing them all again
/// would show up in the ``FileWatch`` of every other lab that is running a step in this project.
final class ProjectTree: Sendable {
    enum Kind: Sendable { case file, directory, link }

    /// The result of a scan. All paths are absolute, and have no symbolic link before their last component.
    struct Listing: Sendable {
        /// The entries of each directory, by name.
        var directories: [String: [String: Kind]] = [:]
        /// The target of each symbolic link that has one.
        var links: [String: String] = [:]
        /// The regular files among these targets.
        var linkedFiles: Set<String> = []

        func contains(_ path: String) -> Bool {
            directories[path.parentPath]?[path.fileName] != nil || linkedFiles.contains(path)
        }
    }

    private struct Directory {
        /// Nil if the directory had changed so recently that it could change again with the same timestamp.
        var version: String?
        var entries: [String: Kind] = [:]
    }

    static let maxDirectories = 50_000

    let root: String
    /// The directory of the lab file.
    let labDirectory: String
    let labFile: String
    /// The Git data of a linked work tree or a submodule, which lie outside the root.
    let gitDirectories: [String]
    /// Swarmlab's own directories, which change with every command.
    private let excluded: Set<String>
    private let known = Mutex<[String: Directory]>([:])

    init(of lab: Workspace) {
        let directory = lab.file.deletingLastPathComponent().path
        let home = Self.resolved(FileManager.default.homeDirectoryForCurrentUser.path)
        labDirectory = Self.resolved(directory) ?? directory
        labFile = Self.resolved(lab.file.path) ?? lab.file.path
        // A work tree in the home directory holds dotfiles.
        let candidates = ([labDirectory] + labDirectory.ancestorPaths).prefix { $0 != home }
        root = candidates.first { FileManager.default.fileExists(atPath: $0 + "/.git") } ?? labDirectory
        gitDirectories = Self.gitDirectories(of: root)
        let store = lab.store.machines
        // The project itself may serve as the store, so its busiest parts are listed too.
        let busy = [store.folder(of: ""), store.folder(ofClosedNetwork: ""), lab.store.file(lab.name)]
        excluded = Set(([store.base, store.root, store.cache] + busy).map { $0.resolvingSymlinksInPath().path })
    }

    /// Returns the name of a path in keys and messages.
    func name(of path: String) -> String { path == labDirectory ? "." : String(path.trimmingPrefix(labDirectory + "/")) }

    func path(named name: String) -> String {
        name == "." ? labDirectory : name.hasPrefix("/") ? name : labDirectory + "/" + name
    }

    /// - Throws: ``LabError`` if the project is too large, or if a step could open files in a directory that cannot be listed.
    @discardableResult
    func scan() throws -> Listing {
        var listing = Listing()
        var pending = gitDirectories + [root]
        while let directory = pending.popLast() {
            guard listing.directories[directory] == nil, let entries = try entries(of: directory) else { continue }
            guard listing.directories.count < Self.maxDirectories else {
                throw LabError("\(root) has more than \(Self.maxDirectories) directories, too many to watch")
            }
            listing.directories[directory] = entries
            for (name, kind) in entries where kind != .file {
                let path = directory.appendingFileName(name)
                guard let target = kind == .link ? Self.resolved(path) : path else { continue }
                var status = stat()
                if kind == .link, stat(target, &status) == 0 {
                    listing.links[path] = target
                }
                if kind == .directory || status.st_mode & S_IFMT == S_IFDIR {
                    pending.append(target)
                } else if status.st_mode & S_IFMT == S_IFREG {
                    listing.linkedFiles.insert(target)
                }
            }
        }
        return listing
    }

    /// Returns nil for a directory that a step cannot enter.
    private func entries(of path: String) throws -> [String: Kind]? {
        var status = stat()
        guard stat(path, &status) == 0, access(path, X_OK) == 0 else { return nil }
        let change = status.st_ctim
        let version = "\(status.st_ino) \(change.tv_sec).\(change.tv_nsec)"
        if let directory = known.withLock({ $0[path] }), directory.version == version { return directory.entries }

        let age = Date().timeIntervalSince1970 - Double(change.tv_sec) - Double(change.tv_nsec) / 1e9
        let clockTick = change.tv_nsec == 0 ? 2 : 0.02
        var directory = Directory(version: age > clockTick ? version : nil)
        guard let stream = opendir(path) else {
            if errno == ENOENT { return nil }
            throw LabError("cannot list \(path): \(String(cString: strerror(errno)))")
        }
        defer { closedir(stream) }
        while let entry = readdir(stream) {
            let name = withUnsafeBytes(of: &entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
            let child = path.appendingFileName(name)
            guard name != ".", name != "..", !excluded.contains(child) else { continue }
            directory.entries[name] = Self.kind(of: child, type: Int(entry.pointee.d_type))
        }
        known.withLock { [directory] in $0[path] = directory }
        return directory.entries
    }

    /// See gitrepository-layout(5).
    private static func gitDirectories(of root: String) -> [String] {
        func target(in file: String, after prefix: String = "") -> String? {
            guard let text = try? String(contentsOfFile: file, encoding: .utf8).trimmed, text.hasPrefix(prefix) else {
                return nil
            }
            let path = String(text.dropFirst(prefix.count))
            return resolved(path.hasPrefix("/") ? path : file.parentPath.appendingFileName(path))
        }
        guard let own = target(in: root + "/.git", after: "gitdir: ") else { return [] }
        return [own, target(in: own + "/commondir")].compactMap(\.self)
    }

    private static func kind(of path: String, type: Int) -> Kind {
        var status = stat()
        // Some file systems do not report types in their listings.
        let format = type == DT_UNKNOWN && lstat(path, &status) == 0 ? status.st_mode & S_IFMT : 0
        if type == DT_DIR || format == S_IFDIR { return .directory }
        return type == DT_LNK || format == S_IFLNK ? .link : .file
    }

    private static func resolved(_ path: String) -> String? {
        guard let resolved = realpath(path, nil) else { return nil }
        defer { free(resolved) }
        return String(cString: resolved)
    }
}

/// Operations on absolute paths that, unlike those of `URL`, never touch the file system.
extension String {
    var fileName: String { utf8.lastIndex(of: UInt8(ascii: "/")).map { String(self[utf8.index(after: $0)...]) } ?? self }

    var parentPath: String {
        guard let slash = utf8.lastIndex(of: UInt8(ascii: "/")), slash != startIndex else { return "/" }
        return String(self[..<slash])
    }

    /// The directories above this path, innermost first, without `/`.
    var ancestorPaths: [String] { Array(sequence(first: parentPath, next: \.parentPath).prefix { $0 != "/" }) }

    func appendingFileName(_ name: String) -> String { (self == "/" ? "" : self) + "/" + name }
}
