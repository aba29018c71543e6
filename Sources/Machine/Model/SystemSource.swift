import Foundation

/// A cloud image that takes the place of the guest image, and where it comes from.
public struct SystemSource: Sendable, Equatable, CustomStringConvertible {
    package enum Origin: Sendable, Equatable {
        case published(PublishedSystem)
        case file(String)
        case download(url: String, sha256: String)
    }

    package var origin: Origin
    /// The name, the path as the user has written it, or the address without its digest.
    public let description: String

    /// The values that users can give, for help and errors.
    public static let choices =
        PublishedSystem.all.map(\.name).joined(separator: ", ") + ", the path of a cloud image, or URL#sha256=DIGEST"

    /// Parses a name in any spelling (`Ubuntu 24.04`), a path, or a URL that ends with `#sha256=DIGEST`.
    public init(_ text: String) throws(MachineError) {
        func letters(_ name: String) -> String { name.lowercased().filter { !" -_:.".contains($0) } }
        let text = text.trimmingCharacters(in: .whitespacesAndNewlines)
        if let publication = PublishedSystem.all.first(where: { letters($0.name) == letters(text) }) {
            (origin, description) = (.published(publication), publication.name)
        } else if text.contains("://") {
            guard let (url, sha256) = text.checkedDownload else {
                throw .failed(
                    "the address of a system must have the form https://…#sha256=DIGEST, so that the download can be checked")
            }
            (origin, description) = (.download(url: url, sha256: sha256), url)
        } else {
            guard !text.isEmpty else { throw .failed("the system is empty: give \(Self.choices)") }
            (origin, description) = (.file(text), text)
        }
    }

    /// The path on this computer; nil for other origins.
    public var path: String? { if case .file(let path) = origin { path } else { nil } }

    /// A text for ``init(_:)``. That of a resolved source means the same in every folder.
    public var argument: String {
        if case .download(let url, let sha256) = origin { "\(url)#sha256=\(sha256)" } else { path ?? description }
    }

    /// Returns the source with an absolute path.
    public func resolved(in folder: URL) -> SystemSource {
        var copy = self
        if let path { copy.origin = .file(PathPair.absolute(path, in: folder)) }
        return copy
    }

    /// - Throws: `MachineError.failed` if the source is a file that does not exist.
    package func checkExists() throws(MachineError) {
        var isFolder: ObjCBool = false
        guard let path, !FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) || isFolder.boolValue else {
            return
        }
        throw .failed("the system \"\(description.printable)\" is neither a known name nor a file: give \(Self.choices)")
    }
}

/// The firmware that boots a cloud image.
package enum Firmware: String, Codable, Sendable {
    case bios, uefi
}

/// The part of `config.json` for a machine that runs a cloud image.
public struct SystemConfiguration: Codable, Sendable, Equatable {
    /// The ``SystemSource/argument`` with which the machine was created.
    public var source: String
    /// True if this program has installed Docker, and manages it.
    public var hasEngine: Bool
    /// Nil stands for a BIOS.
    package var firmware: Firmware?

    package init(source: String, hasEngine: Bool) { (self.source, self.hasEngine) = (source, hasEngine) }

    enum CodingKeys: String, CodingKey {
        case source = "Source"
        case hasEngine = "HasEngine"
        case firmware = "Firmware"
    }
}
