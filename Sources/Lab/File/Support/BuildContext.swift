import Foundation

/// The folder from which an image is built, without the files that its `.dockerignore` excludes.
public struct BuildContext: Sendable {
    private struct Rule {
        /// The pattern's parts between slashes.
        let parts: [String]
        let isException: Bool
    }

    public let folder: URL
    /// The files that a build reads even if they are excluded. Some may not exist.
    package let instructions: [URL]
    private let rules: [Rule]

    /// - Parameter dockerfile: an ignore file beside it takes precedence, as in Docker.
    package init(_ folder: URL, dockerfile: URL? = nil) {
        let ofDockerfile = [dockerfile?.appendingPathExtension("dockerignore")].compactMap(\.self)
        let ignoreFiles = ofDockerfile + [".dockerignore", ".containerignore"].map { folder.appending(path: $0) }
        let text = ignoreFiles.lazy.compactMap { try? Data(contentsOf: $0) }.first.map { String(decoding: $0, as: UTF8.self) }
        self.folder = folder
        instructions = [dockerfile].compactMap(\.self) + ignoreFiles
        rules = (text ?? "").trimmingPrefix("\u{FEFF}").split(whereSeparator: \.isNewline).compactMap(Self.rule)
    }

    /// Returns true if the build does not get a path, which is relative to the folder. The last rule that matches decides.
    package func excludes(_ path: String) -> Bool {
        let names = path.components(separatedBy: "/")
        return rules.last { Self.matches($0.parts, beginningOf: names) }?.isException == false
    }

    /// False if the build gets nothing from an excluded folder.
    package var hasExceptions: Bool { rules.contains(where: \.isException) }

    private static func rule(_ line: Substring) -> Rule? {
        let text = String(line).trimmed
        guard !line.hasPrefix("#"), !text.isEmpty else { return nil }
        var parts: [String] = []
        for part in String(text.trimmingPrefix("!")).trimmed.split(separator: "/") where part != "." {
            if part == "..", !parts.isEmpty {
                parts.removeLast()
            } else if part.hasPrefix("**"), part != "**" {
                parts += ["**", String(part.dropFirst())]
            } else {
                parts.append(String(part))
            }
        }
        // At the end, it stands for the content of a folder.
        if parts.last == "**" { parts.append("*") }
        return parts.isEmpty ? nil : Rule(parts: parts, isException: text.hasPrefix("!"))
    }

    /// Returns true if a pattern matches a path or one of its folders.
    private static func matches(_ parts: [String], beginningOf names: [String]) -> Bool {
        var positions = [0]
        for part in parts {
            guard let first = positions.first else { return false }
            if part == "**" {
                positions = Array(first...names.count)
            } else {
                positions = positions.filter { $0 < names.count && fnmatch(part, names[$0], 0) == 0 }.map { $0 + 1 }
            }
        }
        return !positions.isEmpty
    }
}
