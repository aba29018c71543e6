import Foundation

extension URL {
    /// True if something other than a folder has this path.
    public var isFile: Bool {
        var isFolder: ObjCBool = false
        return FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) && !isFolder.boolValue
    }

    /// Returns the place of a path that is absolute, begins with `~`, or is relative to this folder.
    package func resolving(_ path: String) -> URL {
        if path.hasPrefix("~") {
            return FileManager.default.homeDirectoryForCurrentUser.appending(path: path.dropFirst()).standardizedFileURL
        }
        return (path.hasPrefix("/") ? URL(filePath: path) : appending(path: path)).standardizedFileURL
    }
}
