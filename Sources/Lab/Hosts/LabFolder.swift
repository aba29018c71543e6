import Crypto
import Foundation
import LabFile

/// The files of one folder that go to another computer.
struct LabFolder {
    let folder: URL
    /// The paths that are needed, relative to the folder. The host's copy loses what is missing within them, and keeps all else.
    let scopes: [String]
    /// The files to send, relative to the folder.
    private(set) var files: [String] = []

    /// The limits for the content of one needed folder. A file that is needed itself has none.
    static let maxSize: Int64 = 100 << 20
    static let maxFiles = 10_000

    /// - Parameters:
    ///   - needed: files and folders, which need not exist. Those outside of the folder are left out.
    ///   - contexts: further folders, of which only the files go that a build gets.
    ///   - home: the user's home folder, which has private files beside the lab.
    /// - Throws: ``LabError`` if a needed folder is too large, or the home.
    init(_ folder: URL, needed: [URL], contexts: [BuildContext] = [], home: URL) throws {
        self.folder = folder
        let whole = Self.scopes(of: needed, in: folder)
        let filtered = contexts.flatMap { context in
            Self.scopes(of: [context.folder], in: folder).map { (scope: $0, context: context) }
        }
        scopes = whole.union(filtered.map(\.scope)).sorted()
        var found: Set<String> = []
        for scope in whole { found.formUnion(try content(of: scope, home: home)) }
        for (scope, context) in filtered { found.formUnion(try content(of: scope, for: context, home: home)) }
        files = found.sorted()
    }

    private static func scopes(of needed: [URL], in folder: URL) -> Set<String> {
        let roots = [folder.standardizedFileURL.path, folder.resolvingSymlinksInPath().path]
        // A link is of no use without its target.
        let paths = needed.flatMap { [$0.standardizedFileURL.path, $0.resolvingSymlinksInPath().path] }
        return Set(paths.compactMap { path in roots.lazy.compactMap { Self.path(path, inside: $0) }.first })
    }

    private static func path(_ path: String, inside root: String) -> String? {
        guard path != root else { return "." }
        let prefix = root.hasSuffix("/") ? root : root + "/"
        return path.hasPrefix(prefix) ? String(path.dropFirst(prefix.count)) : nil
    }

    private func content(of scope: String, for context: BuildContext? = nil, home: URL) throws -> [String] {
        let start = folder.appending(path: scope).standardizedFileURL
        guard let type = try? FileManager.default.attributesOfItem(atPath: start.path)[.type] as? FileAttributeType else {
            return []
        }
        guard type == .typeDirectory else { return [scope] }
        let refusal = LabError(
            "\(start.path) does not go to another computer, because it is your home, or has more than \(Self.maxSize >> 20) MiB or "
                + "\(Self.maxFiles) files: name a smaller folder" + (context == nil ? "" : ", or list more in its .dockerignore"))
        guard Self.path(home.standardizedFileURL.path, inside: start.path) == nil else { throw refusal }
        var size: Int64 = 0
        // An empty folder has to exist there, too.
        var files = [scope]
        let all = FileManager.default.enumerator(atPath: start.path)
        while let path = all?.nextObject() as? String {
            if path == ".git" || path.hasSuffix("/.git") { all?.skipDescendants() }
            if let context, context.excludes(path) {
                // For a file, this call would skip the rest of its folder.
                let isFolder = all?.fileAttributes?[.type] as? FileAttributeType == .typeDirectory
                if isFolder, !context.hasExceptions { all?.skipDescendants() }
                continue
            }
            guard let type = all?.fileAttributes?[.type] as? FileAttributeType, type == .typeRegular || type == .typeSymbolicLink,
                !path.hasSuffix(".git")
            else { continue }
            size += (all?.fileAttributes?[.size] as? Int64) ?? 0
            files.append(scope == "." ? path : "\(scope)/\(path)")
            guard size <= Self.maxSize, files.count <= Self.maxFiles else { throw refusal }
        }
        return files
    }

    /// Changes when one of the files does.
    var digest: String {
        var hash = SHA256()
        hash.update(data: Data(scopes.joined(separator: "\0").utf8))
        for file in files {
            let attributes = try? FileManager.default.attributesOfItem(atPath: folder.appending(path: file).path)
            let size = attributes?[.size] as? Int64 ?? 0
            let date = (attributes?[.modificationDate] as? Date)?.timeIntervalSince1970 ?? 0
            hash.update(data: Data("\(file)\0\(size)\0\(date)\0".utf8))
        }
        return hash.finalize().hexadecimal
    }

    /// The name of the copy on the host: the same each time, and another one for each folder of each computer.
    var copyName: String {
        let name = folder.lastPathComponent.replacing(/[^A-Za-z0-9.-]/, with: "-").drop { $0 == "." || $0 == "-" }.prefix(40)
        let origin = "\(ProcessInfo.processInfo.hostName):\(folder.standardizedFileURL.path)"
        return "\(name.isEmpty ? "lab" : name)-\(SHA256.hash(data: Data(origin.utf8)).hexadecimal.prefix(8))"
    }
}

extension Sequence<UInt8> {
    /// Two digits for each byte.
    fileprivate var hexadecimal: String { flatMap { [$0 >> 4, $0 & 15] }.map { String($0, radix: 16) }.joined() }
}
