import Foundation
import LabFile
import Yams

/// The other computers that run a user's labs: `hosts` in `~/.config/swarmlab/settings.yaml`.
public struct HostSettings: Sendable {
    public let file: URL

    /// - Parameter environment: of the user.
    /// - Returns: nil without a home folder.
    public init?(environment: [String: String]) {
        func folder(_ name: String) -> URL? {
            environment[name].flatMap { $0.hasPrefix("/") ? URL(filePath: $0, directoryHint: .isDirectory) : nil }
        }
        guard let folder = folder("XDG_CONFIG_HOME") ?? folder("HOME")?.appending(path: ".config") else { return nil }
        file = folder.appending(path: "swarmlab/settings.yaml")
    }

    /// - Throws: ``LabError`` if the file cannot be read.
    public func hosts() throws -> [RemoteHost] {
        guard FileManager.default.fileExists(atPath: file.path) else { return [] }
        let names: [String]
        do {
            let settings = try Yams.load(yaml: String(contentsOf: file, encoding: .utf8))
            let value = (settings as? [String: Any])?["hosts"]
            names = (value as? [Any])?.map { "\($0)" } ?? (value as? String).map { [$0] } ?? []
        } catch {
            throw LabError("cannot read \(file.path)", cause: error)
        }
        return try names.map { name in
            guard let host = RemoteHost(name) else {
                throw LabError("\(file.path): \"\(name)\" under \"hosts\" is no host, such as trainer@big1")
            }
            return host
        }
    }

    /// Replaces the list of hosts, and keeps the rest of the file as it is.
    public func save(_ hosts: [RemoteHost]) throws {
        let text = (try? String(contentsOf: file, encoding: .utf8)) ?? ""
        var rest: [Substring] = []
        var isInList = false
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            if line.hasPrefix("hosts:") {
                isInList = true
            } else if isInList, line.hasPrefix(" ") || line.hasPrefix("-") || line.hasPrefix("]") {
                continue
            } else {
                isInList = false
                rest.append(line)
            }
        }
        while rest.last?.isEmpty ?? false { rest.removeLast() }
        let list = hosts.isEmpty ? [] : ["hosts:"] + hosts.map { "  - \"\($0)\"" }
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(((rest.map(String.init) + list).joined(separator: "\n") + "\n").utf8).write(to: file, options: .atomic)
    }
}
