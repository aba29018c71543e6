import Foundation

/// A path on this computer, and its place in a machine.
public struct PathPair: Sendable, Equatable, Codable, CustomStringConvertible {
    public private(set) var host: String
    public private(set) var guest: String
    /// Nil for a folder that the machine can change, as in the files of former releases.
    private var readOnly: Bool?
    /// True if locks hold within each machine; nil if they are refused.
    private var localLocks: Bool?
    /// True if the user has ended ``guest`` with a slash.
    private var endsWithSlash = false

    enum CodingKeys: String, CodingKey {
        case host = "HostPath"
        case guest = "GuestPath"
        case readOnly = "ReadOnly"
        case localLocks = "LocalLocks"
    }

    /// The home folder of the user who logs in to machines.
    package static let home = "/home/docker"

    /// Parses `HOST:GUEST`, perhaps with options such as `:ro,local-locks`. As in docker-machine, the second path may lack its first slash. `HOST` alone has
    /// the same path in the machine.
    public init(_ text: String) throws(MachineError) {
        let mode = text.firstMatch(of: #/(?::(?:ro|rw|local-locks))(?:[:,](?:ro|rw|local-locks))?$/#)
        let paths = text[..<(mode?.range.lowerBound ?? text.endIndex)]
        let options = mode?.0.split { $0 == ":" || $0 == "," } ?? []
        readOnly = options.contains("ro") ? true : nil
        localLocks = options.contains("local-locks") ? true : nil
        let colon = paths.lastIndex(of: ":")
        host = String(paths[..<(colon ?? paths.endIndex)])
        let place = colon.map { paths[$0...].dropFirst().replacing(#/^(~|~docker|\$HOME|\$\{HOME\})(?=/|$)/#, with: Self.home) }
        let parts = place?.split(separator: "/").filter { $0 != "." }
        guard !host.isEmpty, parts?.isEmpty != true, parts?.contains("..") != true,
            !text.unicodeScalars.contains(where: { $0.value < 32 })
        else { throw .failed("\"\(text.printable)\" is not of the form HOST:GUEST, such as ./site:/srv/site") }
        guard !host.contains(":/") else {
            throw .failed("\"\(text)\" has more than the two parts of HOST:GUEST: only ro, rw or local-locks can follow them")
        }
        guard place?.hasPrefix("~") != true, place?.hasPrefix("$") != true else {
            throw .failed("the second path of \"\(text)\" can begin with ~ or $HOME, but no other name is replaced: write it out")
        }
        guest = parts.map { "/" + $0.joined(separator: "/") } ?? ""
        endsWithSlash = place?.hasSuffix("/") ?? false
    }

    public var isReadOnly: Bool { readOnly == true }
    public var hasLocalLocks: Bool { localLocks == true }

    public var description: String {
        (guest.isEmpty ? host : "\(host):\(guest)") + (isReadOnly ? ":ro" : "") + (hasLocalLocks ? ":local-locks" : "")
    }

    /// Returns the pair with absolute paths. That of this computer has no links.
    public func resolved(in folder: URL) -> PathPair {
        var copy = self
        let path = URL(filePath: Self.absolute(host, in: folder))
        copy.host = path.resolvingSymlinksInPath().path
        if guest.isEmpty { copy.guest = path.path }
        if endsWithSlash, FileManager.default.fileExists(atPath: copy.host), !copy.isFolder {
            copy.guest += "/\(path.lastPathComponent)"
        }
        copy.endsWithSlash = false
        return copy
    }

    /// True if ``host`` is a folder.
    package var isFolder: Bool { (try? URL(filePath: host).resourceValues(forKeys: [.isDirectoryKey]))?.isDirectory == true }

    /// Returns true if ``guest`` is a path, or lies below it.
    package func isInside(_ path: String) -> Bool { "\(guest)/".hasPrefix("\(path)/") }

    /// Returns true if a script has ``guest`` as a path, or as the beginning of one.
    package func isNamed(in script: String) -> Bool {
        let forms = [guest] + (isInside(Self.home) ? ["~docker" + guest.dropFirst(Self.home.count)] : [])
        func continuesName(_ character: Character?) -> Bool {
            character.map { $0.isLetter || $0.isNumber || "._-".contains($0) } ?? false
        }
        return forms.flatMap { script.ranges(of: $0) }.contains { range in
            !continuesName(script[..<range.lowerBound].last) && !continuesName(script[range.upperBound...].first)
        }
    }

    /// A shared folder must not hide these. The connection that serves it needs most of them.
    private static let systemPaths = [
        "/bin", "/dev", "/etc/docker", "/etc/ssh", "/home/docker/.ssh", "/lib", "/proc", "/run/swarmlab", "/sbin", "/sys",
        "/usr/bin", "/usr/lib", "/usr/local/bin", "/usr/sbin", "/var/lib/docker",
    ]

    /// Returns the reason why a machine cannot have these shared folders; nil if it can.
    public static func problem(sharing folders: [PathPair]) -> String? {
        for (index, folder) in folders.enumerated() {
            guard folder.isFolder else {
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
