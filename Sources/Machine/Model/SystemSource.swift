import Foundation

/// A cloud image that takes the place of the guest image, and where it comes from.
public struct SystemSource: Sendable, Equatable, CustomStringConvertible {
    package enum Origin: Sendable, Equatable {
        case published(Publication)
        case file(String)
        case download(url: String, sha256: String)
    }

    /// The newest image of a distribution's release.
    package struct Publication: Sendable, Equatable {
        package let name: String
        /// The host and the path of the folder with the two files.
        let folder: String
        let image: String
        let checksums: String
        /// True if its programs are built for x86-64-v2.
        package var needsLevel2 = false

        /// Returns the addresses of the image and of its checksum file.
        ///
        /// - Parameter mirror: a server that has each publisher's host as a folder.
        package func urls(mirror: String?) -> (image: String, checksums: String) {
            let base = mirror.map { $0.hasSuffix("/") ? $0 : $0 + "/" } ?? "https://"
            return ("\(base)\(folder)/\(image)", "\(base)\(folder)/\(checksums)")
        }

        /// Returns the image's SHA-256 or SHA-512 from a checksum file, in GNU's or BSD's format.
        package func digest(in text: String) -> String? {
            text.split(whereSeparator: \.isNewline).lazy.compactMap { line -> String? in
                let words = line.split { $0.isWhitespace || "*()".contains($0) }
                guard words.contains(image[...]) else { return nil }
                return words.first { [64, 128].contains($0.count) && $0.allSatisfy { $0.isASCII && $0.isHexDigit } }?.lowercased()
            }.first
        }
    }

    package var origin: Origin
    /// The name, the path as the user has written it, or the address without its digest.
    public let description: String

    private static let publications = [
        debian("12", "bookworm"), debian("13", "trixie"), ubuntu("22.04", "jammy"), ubuntu("24.04", "noble"),
        Publication(
            name: "rocky-9", folder: "dl.rockylinux.org/pub/rocky/9/images/x86_64",
            image: "Rocky-9-GenericCloud-Base.latest.x86_64.qcow2",
            checksums: "Rocky-9-GenericCloud-Base.latest.x86_64.qcow2.CHECKSUM", needsLevel2: true),
    ]

    private static func debian(_ version: String, _ suite: String) -> Publication {
        Publication(
            name: "debian-\(version)", folder: "cloud.debian.org/images/cloud/\(suite)/latest",
            image: "debian-\(version)-generic-amd64.qcow2", checksums: "SHA512SUMS")
    }

    private static func ubuntu(_ version: String, _ suite: String) -> Publication {
        Publication(
            name: "ubuntu-\(version)", folder: "cloud-images.ubuntu.com/releases/\(suite)/release",
            image: "ubuntu-\(version)-server-cloudimg-amd64.img", checksums: "SHA256SUMS")
    }

    /// The values that users can give, for help and errors.
    public static let choices =
        publications.map(\.name).joined(separator: ", ") + ", the path of a cloud image, or URL#sha256=DIGEST"

    /// Parses a name in any spelling (`Ubuntu 24.04`), a path, or a URL that ends with `#sha256=DIGEST`.
    public init(_ text: String) throws(MachineError) {
        func letters(_ name: String) -> String { name.lowercased().filter { !" -_:.".contains($0) } }
        let text = text.trimmingCharacters(in: .whitespacesAndNewlines)
        if let publication = Self.publications.first(where: { letters($0.name) == letters(text) }) {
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

/// The part of `config.json` for a machine that runs a cloud image.
public struct SystemConfiguration: Codable, Sendable, Equatable {
    /// The ``SystemSource/argument`` with which the machine was created.
    public var source: String
    /// True if this program has installed Docker, and manages it.
    public var hasEngine: Bool

    package init(source: String, hasEngine: Bool) { (self.source, self.hasEngine) = (source, hasEngine) }

    enum CodingKeys: String, CodingKey {
        case source = "Source"
        case hasEngine = "HasEngine"
    }
}
