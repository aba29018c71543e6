import Foundation

/// Finds files that come with this program: in a package, or in the checkout where it was built.
public enum ShippedFiles {
    /// The file of this program.
    public static let program = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()

    /// - Parameter file: a file that tells the folder from others of that name.
    public static func folder(_ name: String, with file: String) -> URL? {
        var folder = program.deletingLastPathComponent()
        var candidates = [folder.deletingLastPathComponent().appending(path: "share/swarmlab/\(name)")]
        while folder.path != "/" {
            candidates.append(folder.appending(path: name))
            folder = folder.deletingLastPathComponent()
        }
        return candidates.first { FileManager.default.fileExists(atPath: $0.appending(path: file).path) }
    }
}
