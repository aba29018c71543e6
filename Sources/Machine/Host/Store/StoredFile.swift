import Foundation

/// A path in a directory that may also contain the user's files, with the checks that show who wrote it. No check follows a link.
struct StoredFile: Sendable {
    let url: URL

    init(_ url: URL) { self.url = url }

    subscript(name: String) -> StoredFile { StoredFile(url.appending(path: name)) }

    var name: String { url.lastPathComponent }
    var isFile: Bool { attributes?[.type] as? FileAttributeType == .typeRegular }
    var isFolder: Bool { attributes?[.type] as? FileAttributeType == .typeDirectory }
    var linkTarget: String? { try? FileManager.default.destinationOfSymbolicLink(atPath: url.path) }

    /// The entries of a directory, sorted by name; empty for anything else.
    var children: [StoredFile] {
        guard isFolder else { return [] }
        return ((try? FileManager.default.contentsOfDirectory(atPath: url.path)) ?? []).sorted().map { self[$0] }
    }

    /// True for a file that is empty or contains only a process ID.
    var isLock: Bool { text?.wholeMatch(of: #/(\d{1,7}\n)?/#) != nil }

    /// The first 4 MiB of a file.
    var text: String? {
        guard isFile, let handle = FileHandle(forReadingAtPath: url.path) else { return nil }
        return String(decoding: (try? handle.read(upToCount: 4 << 20)) ?? Data(), as: UTF8.self)
    }

    var json: Any? { text.flatMap { try? JSONSerialization.jsonObject(with: Data($0.utf8)) } }

    /// The DER encoding of the certificate in a PEM file.
    var certificate: Data? {
        guard let match = text?.firstMatch(of: #/-----BEGIN CERTIFICATE-----([^-]+)/#) else { return nil }
        return Data(base64Encoded: String(match.1), options: .ignoreUnknownCharacters)
    }

    func isNamed(_ pattern: some RegexComponent) -> Bool { name.wholeMatch(of: pattern) != nil }

    /// Returns true for a JSON object with all of these keys.
    func hasKeys(_ keys: String...) -> Bool { (json as? [String: Any]).map { Set(keys).isSubset(of: $0.keys) } ?? false }

    /// Returns true if the file was written after a lock file was created. Swarmlab takes the lock before it writes such a file.
    func isNewer(than lock: StoredFile) -> Bool {
        guard lock.isLock, let created = lock.modified, let modified else { return false }
        return created <= modified
    }

    private var modified: Date? { attributes?[.modificationDate] as? Date }
    private var attributes: [FileAttributeKey: Any]? { try? FileManager.default.attributesOfItem(atPath: url.path) }
}
