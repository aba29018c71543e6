import Foundation

/// A version of the Docker Engine, and where it comes from.
public struct EngineSource: Sendable, Equatable, CustomStringConvertible {
    package enum Origin: Sendable, Equatable {
        /// The engine of the guest image.
        case image
        /// Debian's packages, from a fixed snapshot of its archive once the suite has moved on. Docker's static archive is the last resort.
        case debian(suite: String, version: String)
        /// Docker's static archive of a version.
        case release(String)
        /// Docker's static archive, or a folder with its packages.
        case file(String)
        case download(url: String, sha256: String)
    }

    package var origin: Origin
    /// The text that the user has written.
    public let description: String

    private static let releases: [(version: String, origin: Origin)] = [
        ("20.10.24", .debian(suite: "bookworm", version: "20.10.24")), ("26.1.5", .image), ("27.5.1", .release("27.5.1")),
        ("28.5.2", .debian(suite: "forky", version: "28.5.2")), ("29.7.2", .release("29.7.2")),
        ("29.10.2", .release("29.10.2")),
    ]

    /// Parses a version (`28`, `28.x`, `28.5.2`), a path, or a URL that ends with `#sha256=DIGEST`.
    public init(_ text: String) throws(MachineError) {
        description = text.trimmingCharacters(in: .whitespaces)
        if let number = description.wholeMatch(of: #/[vV]?(\d+(?:\.\d+)*)(?:\.[xX*])?|(?i:latest|stable)/#) {
            let wanted = "\(number.1 ?? "")."
            guard let release = Self.releases.last(where: { "\($0.version).".hasPrefix(wanted) }) else {
                throw .failed(
                    "Swarmlab knows Docker \(Self.releases.map(\.version).joined(separator: ", ")), but not \(description). For another version, "
                        + "download its archive from https://download.docker.com/linux/static/stable/\(Architecture.host.rawValue)/ "
                        + "and give the path of that file")
            }
            origin = release.origin
        } else if description.contains("://") {
            guard let (url, sha256) = description.checkedDownload else {
                throw .failed(
                    "the address of an engine must have the form https://…#sha256=DIGEST, so that the download can be checked")
            }
            origin = .download(url: url, sha256: sha256)
        } else {
            guard !description.isEmpty else { throw .failed("the version of the engine is empty") }
            origin = .file(description)
        }
    }

    /// The path on this computer; nil for other origins.
    public var path: String? { if case .file(let path) = origin { path } else { nil } }

    /// A text for ``init(_:)``. That of a resolved source means the same in every folder.
    public var argument: String { path ?? description }

    /// Returns the source with an absolute path.
    public func resolved(in folder: URL) -> EngineSource {
        var copy = self
        if let path { copy.origin = .file(PathPair.absolute(path, in: folder)) }
        return copy
    }
}

extension String {
    /// The parts of `URL#sha256=DIGEST`; nil for another text.
    var checkedDownload: (url: String, sha256: String)? {
        wholeMatch(of: #/(https?://[^\s#]+)#sha256[=:]([0-9a-fA-F]{64})/#).map { (String($0.1), $0.2.lowercased()) }
    }
}
