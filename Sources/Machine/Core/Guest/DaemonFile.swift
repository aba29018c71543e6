import Foundation
import MachineModel

/// The engine's `daemon.json`. The machine's owner may edit it, too, so that only entries of this program change.
struct DaemonFile {
    /// Entries for keys that contain lists.
    typealias Lists = [String: [String]]

    static let path = "/etc/docker/daemon.json"
    /// A copy of this program's entries. The script at ``restoreScriptPath`` adds them to a file that was written anew.
    static let copyPath = "/etc/docker/machine.json"
    static let restoreScriptPath = "/usr/lib/swarmlab/restore-lists"

    /// The script of the current guest image. It has to recognize every entry that this release adds.
    static var restoreScript: String { String(decoding: PackageResources.restore_lists_sh, as: UTF8.self) }

    private var text: String
    private var members: [String: Any]

    /// - Parameter text: the file's content; nil if there is no file.
    /// - Throws: `MachineError.failed` if it is not a JSON object.
    init(_ text: String?) throws {
        self.text = text ?? ""
        if self.text.allSatisfy(\.isWhitespace) {
            members = [:]
            return
        }
        guard let object = try? JSONSerialization.jsonObject(with: Data(self.text.utf8)) as? [String: Any] else {
            throw MachineError.failed(
                "\(Self.path) is not a JSON object, so the engine cannot start with it: correct it, or delete it")
        }
        members = object
    }

    var keys: Set<String> { Set(members.keys) }

    /// Returns the content with other entries of this program.
    ///
    /// - Parameters:
    ///   - former: the entries that this program added before. They are removed.
    ///   - lists: the entries to add.
    func replacing(_ former: Lists, with lists: Lists) throws -> String {
        var (changed, isSame) = (members, !text.isEmpty)
        for key in Set(former.keys).union(lists.keys) {
            guard let present = (changed[key] ?? [String]()) as? [String] else {
                throw MachineError.failed("\"\(key)\" in \(Self.path) is not a list of texts: correct it")
            }
            let (old, new) = (former[key] ?? [], lists[key] ?? [])
            var list = present.filter { !old.contains($0) || new.contains($0) }
            for entry in new where !list.contains(entry) { list.append(entry) }
            guard list != present else { continue }
            if list.isEmpty { changed.removeValue(forKey: key) } else { changed[key] = list }
            isSame = false
        }
        if isSame { return text }
        let data = try JSONSerialization.data(
            withJSONObject: changed, options: [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes])
        return String(decoding: data, as: UTF8.self) + "\n"
    }
}
