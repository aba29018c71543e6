import Foundation

/// The files that belong to a lesson. A stranger's lesson may read nothing else on this computer.
public struct LessonFolder: Sendable {
    private let root: URL

    private static let maxPictureSize = 2 << 20
    private static let pictureTypes = [
        "png": "png", "jpg": "jpeg", "jpeg": "jpeg", "gif": "gif", "webp": "webp", "svg": "svg+xml",
    ]

    /// - Parameter lesson: its file, or the folder of a scenario.
    public init(_ lesson: URL) {
        var isFolder: ObjCBool = false
        _ = FileManager.default.fileExists(atPath: lesson.path, isDirectory: &isFolder)
        root = (isFolder.boolValue ? lesson : lesson.deletingLastPathComponent()).standardizedFileURL.resolvingSymlinksInPath()
    }

    /// Returns nil unless the path leads to an ordinary file inside the folder.
    func file(_ path: String) -> URL? {
        let file = root.appending(path: path).standardizedFileURL.resolvingSymlinksInPath()
        let type = try? FileManager.default.attributesOfItem(atPath: file.path)[.type] as? FileAttributeType
        return file.path.hasPrefix(root.path + "/") && type == .typeRegular ? file : nil
    }

    /// Returns the files of a subfolder that match a pattern, with their paths from the first wildcard on. Folders match with their content.
    func files(in folder: String, matching pattern: String) -> [(name: String, file: URL)] {
        guard pattern.contains(where: "*?".contains) else {
            return file("\(folder)/\(pattern)").map { [(URL(filePath: pattern).lastPathComponent, $0)] } ?? []
        }
        let parts = pattern.split(separator: "/")
        let fixed = parts.prefix { !$0.contains(where: "*?".contains) }
        let start = ([folder] + fixed.map(String.init)).joined(separator: "/")
        guard !fixed.contains("..") else { return [] }
        let rest = Array(parts.dropFirst(fixed.count).joined(separator: "/").replacing("**/", with: "*"))
        let paths = FileManager.default.enumerator(atPath: root.appending(path: start).path)?.compactMap { $0 as? String } ?? []
        return paths.sorted().filter { MachineSelection.matches(Array($0), rest) }.compactMap { path in
            file("\(start)/\(path)").map { (path, $0) }
        }
    }

    /// Returns nil for a file that is unreadable or too large.
    static func content(of file: URL, limit: Int) -> Data? {
        guard let handle = try? FileHandle(forReadingFrom: file) else { return nil }
        defer { try? handle.close() }
        let content = (try? handle.read(upToCount: limit + 1)) ?? Data()
        return content.count <= limit ? content : nil
    }

    /// Returns the pictures of a text as `data:` addresses, by their paths in the text. Leaves out those that the folder lacks.
    public func pictures(in markdown: String) -> [String: String] {
        Self.picturePaths(in: markdown).prefix(12).reduce(into: [:]) { $0[$1] = picture(at: $1) }
    }

    /// Returns a picture as a `data:` address; nil if the folder lacks it.
    public func picture(at path: String) -> String? {
        guard let (file, type) = pictureFile(at: path), let content = Self.content(of: file, limit: Self.maxPictureSize) else {
            return nil
        }
        return "data:image/\(type);base64,\(content.base64EncodedString())"
    }

    /// Returns the files of all pictures that a lesson shows.
    package func pictureFiles(of lesson: Topology) -> [URL] {
        let texts = lesson.steps.compactMap(\.exercise).flatMap { [$0.text] + $0.otherTexts }
        let all = texts + [lesson.syllabus.goals, lesson.syllabus.summary].compactMap(\.self)
        let paths =
            all.flatMap(\.versions).flatMap { Self.picturePaths(in: $0.text) } + [lesson.syllabus.picture].compactMap(\.self)
        return paths.compactMap { pictureFile(at: $0)?.file }
    }

    private static func picturePaths(in markdown: String) -> [String] {
        markdown.matches(of: #/!\[[^\]]*\]\(<?([^)\s>]+)|<img\b[^<>]*?\bsrc=["']?([^"'\s<>]+)/#).compactMap { $0.1 ?? $0.2 }
            .map(String.init)
    }

    private func pictureFile(at path: String) -> (file: URL, type: String)? {
        let name = URL(filePath: path.removingPercentEncoding ?? path)
        // Platforms serve a scenario's pictures under addresses of their own.
        guard let type = Self.pictureTypes[name.pathExtension.lowercased()], !path.contains("://"),
            let file = file(path.removingPercentEncoding ?? path) ?? file("assets/\(name.lastPathComponent)")
        else { return nil }
        return (file, type)
    }
}
