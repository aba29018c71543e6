import Foundation

/// The user's instructions for cloud-init, in one of the formats that it documents.
public enum UserData: Sendable, Equatable {
    case file(String)
    case text(String)

    private static let maxBytes = 1 << 20

    /// Takes a text that begins with `#` or has several lines as the data, and any other as the path of a file.
    public init(_ value: String) {
        self = value.hasPrefix("#") || value.contains(where: \.isNewline) ? .text(value) : .file(value)
    }

    func resolved(in folder: URL) -> UserData {
        if case .file(let path) = self { .file(PathPair.absolute(path, in: folder)) } else { self }
    }

    /// Returns the data as cloud-init needs them: in UTF-8, without a byte order mark, and with the line ends of Unix.
    ///
    /// - Throws: `MachineError.failed` if they cannot be read, or if cloud-init would ignore them.
    package func content() throws(MachineError) -> Data {
        let data = try bytes()
        guard data.count <= Self.maxBytes else {
            throw .failed("the user data have more than 1 MiB: copy large files with the provisioning instead")
        }
        // cloud-init unpacks gzip.
        if data.starts(with: [0x1F, 0x8B]) { return data }
        guard let decoded = String(fileContent: data) else {
            throw .failed("the user data are not text in UTF-8: save them in that encoding")
        }
        let text = decoded.replacing("\r\n", with: "\n").drop(while: \.isWhitespace)
        let beginnings = ["#cloud-", "#!", "#include", "#part-handler", "## template:", "content-type:", "mime-version:"]
        guard beginnings.contains(where: text.prefix(20).lowercased().hasPrefix) else {
            throw .failed(
                "cloud-init would ignore the user data: begin them with the line #cloud-config, or with #! for a script")
        }
        return Data(text.utf8)
    }

    private func bytes() throws(MachineError) -> Data {
        switch self {
        case .text(let text): return Data(text.utf8)
        case .file(let path):
            guard let file = FileHandle(forReadingAtPath: path) else {
                throw .failed("cannot read the user data in \(path.printable): give the path of a file")
            }
            return (try? file.read(upToCount: Self.maxBytes + 1)) ?? Data()
        }
    }
}
