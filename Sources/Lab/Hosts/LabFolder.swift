import Crypto
import Foundation

/// A folder with lab files and everything that they use, which goes to another computer.
struct LabFolder {
    let folder: URL
    /// The files to send, relative to the folder.
    let files: [String]
    /// True if only some files are sent, because the folder is too large, or the user's home.
    let isPartial: Bool

    static let maxSize: Int64 = 100 << 20
    static let maxFiles = 10_000

    /// - Parameters:
    ///   - named: files that have to be sent in any case, relative to the folder.
    ///   - home: the user's home folder, which has private files beside the lab.
    init(_ folder: URL, named: [String], home: URL) {
        self.folder = folder
        let path = folder.standardizedFileURL.path
        let isHome = path == home.standardizedFileURL.path || path == "/"
        let all = isHome ? nil : Self.allFiles(in: folder)
        isPartial = all == nil
        files = all ?? Set(named + Self.labFiles(in: folder)).sorted()
    }

    private init(_ folder: URL, files: [String]) {
        self.folder = folder
        self.files = files
        isPartial = true
    }

    /// The same folder with a single file.
    func only(_ file: String) -> LabFolder { LabFolder(folder, files: [file]) }

    /// Returns nil beyond the limits.
    private static func allFiles(in folder: URL) -> [String]? {
        var size: Int64 = 0
        var files: [String] = []
        guard let all = FileManager.default.enumerator(atPath: folder.path) else { return [] }
        while let path = all.nextObject() as? String {
            if path == ".git" || path.hasSuffix("/.git") { all.skipDescendants() }
            guard let type = all.fileAttributes?[.type] as? FileAttributeType,
                type == .typeRegular || type == .typeSymbolicLink, !path.hasSuffix(".git")
            else { continue }
            size += (all.fileAttributes?[.size] as? Int64) ?? 0
            files.append(path)
            guard size <= maxSize, files.count <= maxFiles else { return nil }
        }
        return files.sorted()
    }

    private static func labFiles(in folder: URL) -> [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []).filter { name in
            name == "lab.yaml" || name == "lab.yml" || name.hasSuffix(".lab.yaml") || name.hasSuffix(".lab.yml")
        }
    }

    /// Changes when one of the files does.
    var digest: String {
        var hash = SHA256()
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
