/// The newest cloud image of a distribution's release: a line of `systems.txt`.
package struct PublishedSystem: Sendable, Equatable {
    package static let all = String(decoding: PackageResources.systems_txt, as: UTF8.self).split(separator: "\n").compactMap(
        Self.init)

    package let name: String
    /// The x86-64 microarchitecture level that its programs require, from 1 to 4.
    package let level: Int
    private let image: String
    private let checksums: String

    package var fileName: Substring { image.split(separator: "/").last ?? "" }

    /// Returns nil for a comment.
    private init?(line: Substring) {
        let words = line.split(separator: " ").map(String.init)
        guard words.count == 4, let level = Int(words[1]) else { return nil }
        self.name = words[0]
        self.level = level
        self.image = words[2]
        self.checksums = words[3]
    }

    /// Returns the addresses of the image and of its checksum file.
    ///
    /// - Parameter mirror: a server that has each publisher's host as a directory.
    package func urls(mirror: String?) -> (image: String, checksums: String) {
        guard let base = mirror.map({ $0.hasSuffix("/") ? $0 : $0 + "/" }) else { return (image, checksums) }
        return (base + image.trimmingPrefix("https://"), base + checksums.trimmingPrefix("https://"))
    }

    /// Returns the image's SHA-256 or SHA-512 from a checksum file, in GNU's or BSD's format.
    package func digest(in text: String) -> String? {
        text.split(whereSeparator: \.isNewline).lazy.compactMap { line -> String? in
            let words = line.split { $0.isWhitespace || "*()".contains($0) }
            guard words.contains(fileName) else { return nil }
            return words.first { [64, 128].contains($0.count) && $0.allSatisfy { $0.isASCII && $0.isHexDigit } }?.lowercased()
        }.first
    }
}
