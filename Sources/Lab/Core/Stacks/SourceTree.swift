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

    /// Returns the names that occur in a text, either as identifiers or as whole file names such as `site.yml`.
    static func mentions(of names: Set<String>, in text: some Sequence<UInt8>) -> Set<String> {
        guard !names.isEmpty else { return [] }
        let words = Set(Self.words(in: text))
        let identifiers = words.flatMap { $0.split { !$0.isASCII || ".-+".contains($0) } }.map(String.init)
        return names.intersection(words.union(identifiers))
    }

    /// Returns the word by which ``mentions(of:in:)`` finds a file name, which may contain spaces.
    static func lastWord(of name: String) -> String { words(in: name.utf8).last ?? name }

    private static func words(in text: some Sequence<UInt8>) -> [String] {
        let runs = text.split { $0 < 0x80 && isalnum(Int32($0)) == 0 && !"_.-+".utf8.contains($0) }
        // As in `${FILE:-default.env}`.
        return runs.map { String(decoding: $0.drop { $0 == UInt8(ascii: "-") }, as: UTF8.self) }
    }

    private mutating func add(_ file: URL, named name: String) throws {
        let target = file.resolvingSymlinksInPath()
        guard target.path != skipped || name.isEmpty else { return }
        let attributes = try FileManager.default.attributesOfItem(atPath: target.path)
        let mode = attributes[.posixPermissions] as? Int ?? 0
        hash.update(data: Data("\(name)\0\(mode)\0".utf8))
        switch attributes[.type] as? FileAttributeType {
        case .typeRegular:
            try addContent(of: target)
        case .typeDirectory where visited.insert(target.path).inserted:
            for child in try FileManager.default.contentsOfDirectory(atPath: target.path).sorted() {
                try add(target.appending(path: child), named: "\(name)/\(child)")
            }
        case .typeSymbolicLink:
            // The link is dangling.
            hash.update(data: Data(try FileManager.default.destinationOfSymbolicLink(atPath: target.path).utf8))
        default: hash.update(data: Data(target.path.utf8))
        }
    }

    /// Reads a file in chunks, because it may be larger than the available memory.
    private mutating func addContent(of file: URL) throws {
        let handle = try FileHandle(forReadingFrom: file)
        var content = SHA256()
        var isFirst = true
        while let chunk = try handle.read(upToCount: Self.maxTextSize + 1), !chunk.isEmpty {
            content.update(data: chunk)
            if isFirst, chunk.count <= Self.maxTextSize { mentioned.formUnion(Self.mentions(of: names, in: [UInt8](chunk))) }
            isFirst = false
        }
        hash.update(data: Data(content.finalize()))
    }
}
