import Crypto
import DockerAPI
import Foundation
import LabFile

/// The content of a file, or of a folder with everything in it. Symbolic links count as their targets.
struct SourceTree {
    private var hash = SHA256()
    private var visited: Set<String> = []
    private let skipped: String
    /// The names that occur as words in the files.
    private(set) var mentioned: Set<String> = []
    private let names: Set<String>

    /// Larger files are no scripts, and are not searched for names.
    private static let maxTextSize = 1 << 20

    /// - Parameter skipped: a file that does not count inside a folder.
    /// - Throws: an error if the root does not exist, or if a file cannot be read.
    init(_ root: URL, without skipped: URL, searching names: Set<String> = []) throws {
        self.skipped = skipped.resolvingSymlinksInPath().path
        self.names = names
        guard FileManager.default.fileExists(atPath: root.path) else { throw LabError("\(root.path) does not exist") }
        try add(root, named: "")
    }

    var digest: String { hash.finalize().hexadecimal }

    /// Returns the names that occur as words in a text.
    static func mentions(of names: Set<String>, in text: some Sequence<UInt8>) -> Set<String> {
        guard !names.isEmpty else { return [] }
        let words = text.split { $0 != UInt8(ascii: "_") && isalnum(Int32($0)) == 0 }
        return names.intersection(words.lazy.map { String(decoding: $0, as: UTF8.self) })
    }

    private mutating func add(_ file: URL, named name: String) throws {
        let target = file.resolvingSymlinksInPath()
        guard target.path != skipped || name.isEmpty else { return }
        let attributes = try FileManager.default.attributesOfItem(atPath: target.path)
        let mode = attributes[.posixPermissions] as? Int ?? 0
        hash.update(data: Data("\(name)\0\(mode)\0".utf8))
        switch attributes[.type] as? FileAttributeType {
        case .typeRegular:
            let content = try Data(contentsOf: target, options: .mappedIfSafe)
            hash.update(data: Data(SHA256.hash(data: content)))
            if content.count <= Self.maxTextSize { mentioned.formUnion(Self.mentions(of: names, in: [UInt8](content))) }
        case .typeDirectory where visited.insert(target.path).inserted:
            for child in try FileManager.default.contentsOfDirectory(atPath: target.path).sorted() {
                try add(target.appending(path: child), named: "\(name)/\(child)")
            }
        default: hash.update(data: Data(target.path.utf8))
        }
    }
}
