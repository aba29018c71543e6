import Foundation
import LabFile

/// Finds the scripts of `lab run --each`.
public enum ScriptSelection {
    /// Returns the files that match, each once and in order.
    ///
    /// - Parameter patterns: patterns as in a shell, or names that the shell has already expanded.
    /// - Throws: ``LabError`` if nothing matches a pattern.
    public static func files(_ patterns: [String], in folder: URL) throws -> [URL] {
        var names: Set<String> = []
        for pattern in patterns {
            // A name may contain brackets.
            let found = isFile(pattern, in: folder) ? [pattern] : matches(pattern, in: folder).filter { isFile($0, in: folder) }
            guard !found.isEmpty else { throw LabError("--each: no file matches \"\(pattern)\" in \(folder.path)") }
            names.formUnion(found)
        }
        let base = URL(filePath: folder.path, directoryHint: .isDirectory)
        return names.sorted().map { URL(filePath: $0, directoryHint: .notDirectory, relativeTo: base) }
    }

    private static func isFile(_ name: String, in folder: URL) -> Bool {
        var isFolder: ObjCBool = false
        return FileManager.default.fileExists(atPath: path(name, in: folder), isDirectory: &isFolder) && !isFolder.boolValue
    }

    private static func path(_ name: String, in folder: URL) -> String { name.hasPrefix("/") ? name : folder.path + "/" + name }

    private static func matches(_ pattern: String, in folder: URL) -> [String] {
        // The folder is no pattern.
        let escaped = folder.path.map { "*?[]\\".contains($0) ? "\\\($0)" : String($0) }.joined() + "/"
        let isAbsolute = pattern.hasPrefix("/")
        var result = glob_t()
        defer { globfree(&result) }
        guard glob(isAbsolute ? pattern : escaped + pattern, 0, nil, &result) == 0 else { return [] }
        let paths = (0..<Int(result.gl_pathc)).compactMap { result.gl_pathv[$0].map { String(cString: $0) } }
        return isAbsolute ? paths : paths.map { String($0.dropFirst(folder.path.count + 1)) }
    }
}
