import Foundation

/// Finds `docker-machine`, which is `machine` under another name, for the steps of a lab.
enum Programs {
    /// Returns the folder of this program if it contains `docker-machine`, else a folder in the store with a link to `machine`.
    static func folder(store: URL) throws -> URL {
        let folders = [typedFolder, executableFolder].compactMap { $0 }
        if let folder = folders.first(where: { isProgram("docker-machine", in: $0) }) { return folder }
        let links = store.appending(path: "labs/bin")
        guard let folder = folders.first(where: { isProgram("machine", in: $0) }) else {
            // It must be on the PATH already.
            return folders.first ?? links
        }
        try FileManager.default.createDirectory(at: links, withIntermediateDirectories: true)
        let link = links.appending(path: "docker-machine")
        // Anything but a link is the user's own program.
        if (try? FileManager.default.destinationOfSymbolicLink(atPath: link.path)) != nil { unlink(link.path) }
        try FileManager.default.createSymbolicLink(at: link, withDestinationURL: folder.appending(path: "machine"))
        return links
    }

    /// The folder in which this program was called, without resolving links.
    private static var typedFolder: URL? {
        let typed = CommandLine.arguments[0]
        if typed.contains("/") { return URL(filePath: typed).absoluteURL.deletingLastPathComponent() }
        let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
        return path.split(separator: ":").map { URL(filePath: String($0)) }.first { isProgram(typed, in: $0) }
    }

    private static var executableFolder: URL? {
        (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe"))
            .map { URL(filePath: $0).deletingLastPathComponent() }
    }

    private static func isProgram(_ name: String, in folder: URL) -> Bool {
        FileManager.default.isExecutableFile(atPath: folder.appending(path: name).path)
    }
}
