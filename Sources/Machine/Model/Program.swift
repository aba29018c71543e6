import Foundation

/// This program's name in messages.
public enum Program {
    /// `docker-machine` if started under that name, because scripts match on docker-machine's messages; else `machine`.
    public static let name: String = {
        let started = CommandLine.arguments.first.map { URL(fileURLWithPath: $0).lastPathComponent }
        return started == "docker-machine" ? "docker-machine" : "machine"
    }()

    /// Finds a program that belongs to this one: next to it, or in `../lib/swarmlab`.
    ///
    /// - Parameter started: the name under which this program was called.
    package static func companion(
        _ name: String, environment: [String: String] = ProcessInfo.processInfo.environment,
        started: String? = CommandLine.arguments.first
    ) -> URL? {
        var folders: [URL] = []
        if let started, started.contains("/") {
            folders.append(URL(fileURLWithPath: started).deletingLastPathComponent())
        } else if let started {
            // Called without a path: search `PATH`, as the shell does.
            let path = (environment["PATH"] ?? "").split(separator: ":").map { URL(fileURLWithPath: String($0)) }
            folders += path.filter { FileManager.default.isExecutableFile(atPath: $0.appending(path: started).path) }.prefix(1)
        }
        folders.append(URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent())
        return folders.flatMap { [$0, $0.deletingLastPathComponent().appending(path: "lib/swarmlab")] }
            .map { $0.appending(path: name) }.first { FileManager.default.isExecutableFile(atPath: $0.path) }
    }
}
