import Foundation

/// A path on this computer, and its place in a machine.
public struct PathPair: Sendable, Equatable, Codable, CustomStringConvertible {
    public private(set) var host: String
    public private(set) var guest: String

    enum CodingKeys: String, CodingKey {
        case host = "HostPath"
        case guest = "GuestPath"
    }

    /// Parses `HOST:GUEST`. As in docker-machine, the second path may lack its first slash. `HOST` alone has the same path in the machine.
    public init(_ text: String) throws(MachineError) {
        let colon = text.lastIndex(of: ":")
        host = String(text[..<(colon ?? text.endIndex)])
        let place = colon.map { text[$0...].dropFirst() }
        let parts = place?.split(separator: "/").filter { $0 != "." }
        guard !host.isEmpty, parts?.isEmpty != true, parts?.contains("..") != true,
            !text.unicodeScalars.contains(where: { $0.value < 32 })
        else { throw .failed("\"\(text.printable)\" is not of the form HOST:GUEST, such as ./site:/srv/site") }
        guard !host.contains(":/"), !["ro", "rw"].contains(place) else {
            throw .failed("\"\(text)\" has more than the two parts of HOST:GUEST: leave the last one out")
        }
        guest = parts.map { "/" + $0.joined(separator: "/") } ?? ""
    }

    public var description: String { guest.isEmpty ? host : "\(host):\(guest)" }

    /// Returns the pair with absolute paths. That of this computer has no links.
    public func resolved(in folder: URL) -> PathPair {
        var copy = self
        let path = Self.absolute(host, in: folder)
        if guest.isEmpty { copy.guest = path }
        copy.host = URL(filePath: path).resolvingSymlinksInPath().path
        return copy
    }

    /// A shared folder must not hide these. The connection that serves it needs most of them.
    private static let systemPaths = [
        "/bin", "/dev", "/etc/docker", "/etc/ssh", "/home/docker/.ssh", "/lib", "/proc", "/run/swarmlab", "/sbin", "/sys",
        "/usr/bin", "/usr/lib", "/usr/local/bin", "/usr/sbin", "/var/lib/docker",
    ]

    /// Returns the reason why a machine cannot have these shared folders; nil if it can.
    public static func problem(sharing folders: [PathPair]) -> String? {
        for (index, folder) in folders.enumerated() {
            guard (try? URL(filePath: folder.host).resourceValues(forKeys: [.isDirectoryKey]))?.isDirectory == true else {
                return "cannot share \(folder.host), because there is no such folder: create it first"
            }
            let others = folders.indices.filter { $0 != index }.map { folders[$0].guest }
            let prefix = folder.guest.hasSuffix("/") ? folder.guest : "\(folder.guest)/"
            if let hidden = (systemPaths + others).first(where: { "\($0)/".hasPrefix(prefix) }) {
                return
                    "a shared folder at \(folder.guest) would hide \(hidden) in the machine: choose another place, such as /srv/shared"
            }
        }
        return nil
    }

    static func absolute(_ path: String, in folder: URL) -> String {
        let home = ProcessInfo.processInfo.environment["HOME"] ?? NSHomeDirectory()
        let expanded = path == "~" || path.hasPrefix("~/") ? home + path.dropFirst() : path
        return URL(filePath: expanded.hasPrefix("/") ? expanded : "\(folder.path)/\(expanded)").standardized.path
    }
}
