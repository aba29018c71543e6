import Foundation
import LabFile
import Processes

/// Runs `lab` on another computer as if it were here: with the files that it needs, its output and its exit status.
public struct RemoteLab: Sendable {
    public let connection: HostConnection
    /// The version of Swarmlab on the host; nil if it has none.
    public let version: String?
    /// The host's folder for copies.
    private let uploads: String
    /// The digests of the folders that the host has, by their names there.
    private let copies: [Substring: Substring]
    private let folder: URL
    private let environment: [String: String]
    private let warn: @Sendable (String) -> Void

    /// Connects to the host.
    ///
    /// - Parameters:
    ///   - folder: the current folder.
    ///   - environment: of the user.
    ///   - warn: receives a sentence for each file of the host that has to make way for one of this computer.
    public init(
        _ connection: HostConnection, folder: URL, environment: [String: String],
        warn: @escaping @Sendable (String) -> Void = { _ in }
    ) async throws {
        self.warn = warn
        self.connection = connection
        self.folder = folder.standardizedFileURL
        self.environment = environment
        let lines = try await connection.open(asks: true, question: Self.script(["list"])).split(separator: "\n")
        guard let uploads = lines.first(where: { $0.hasPrefix("uploads:") })?.dropFirst(8) else {
            throw LabError("\(connection.host) gave an unexpected answer; try: ssh \(connection.host) lab --version")
        }
        self.uploads = String(uploads)
        let sums = lines.compactMap { $0.wholeMatch(of: /([A-Za-z0-9.-]+)\.sum:([0-9a-f]+)/) }
        copies = Dictionary(sums.map { ($0.1, $0.2) }) { first, _ in first }
        version = lines.first { !$0.contains(":") }.map(String.init)
    }

    /// Variables that apply to labs wherever they are.
    private static let variables = [
        "MACHINE_LIGHT", "MACHINE_FAITHFUL", "MACHINE_ORCHESTRATOR", "LAB_INSTANCE", "NO_COLOR", "LANG", "LC_ALL", "LC_MESSAGES",
        "LANGUAGE",
        "GITHUB_ACTIONS", "LAB_TEST_ORCHESTRATOR",
    ]

    /// A command on the host, and what it needs to be interrupted.
    public struct Call: Sendable {
        /// Runs `lab` in the copy of the folder.
        public var script: String
        /// The name of a file with the process ID.
        fileprivate var id: String
        fileprivate var copy: String
        fileprivate var results: [String]
    }

    private static func script(_ arguments: [String]) -> String { ShellScript(PackageResources.uploads_sh).text(with: arguments) }

    /// Sends the files that a command needs.
    ///
    /// - Parameters:
    ///   - words: the arguments of `lab`.
    ///   - reads: those that may name files of this computer.
    ///   - needed: the files that these name in turn, and others that no argument names.
    ///   - writes: the files and folders to fetch afterwards.
    ///   - variables: those that the command gets besides its settings; nil unsets one. They may be secret.
    public func prepare(
        _ words: [String], reads: [String], needed: [URL], contexts: [BuildContext] = [], writes: [String],
        variables: [String: String?] = [:]
    ) async throws -> Call {
        // The paths there, by those here.
        var paths: [String: String] = [:]
        let present = reads.filter { !$0.isEmpty && FileManager.default.fileExists(atPath: url($0).path) }
        let needed = needed + present.map(url)
        var copies: [URL: String] = [:]
        for path in writes {
            guard let inside = pathInFolder(path) else {
                throw LabError("\(path): with --host, results can only go to the current folder; name a path in it")
            }
            paths[path] = inside
        }
        for path in present {
            if let inside = pathInFolder(path) {
                paths[path] = path.hasPrefix("/") ? inside : path
            } else {
                paths[path] = try await send(url(path), with: needed, contexts, &copies)
            }
        }
        // A path can follow the name of an option, that of a secret, or both.
        func moved(_ word: String) -> String? {
            let starts = [word.startIndex] + word.indices.filter { word[$0] == "=" }.map(word.index(after:))
            return starts.lazy.compactMap { start in paths[String(word[start...])].map { word[..<start] + $0 } }.first
        }
        let end = words.firstIndex(of: "--") ?? words.endIndex
        let arguments = words.enumerated().map { index, word in
            guard (1..<end).contains(index) else { return word }
            let elements = word.components(separatedBy: ",")
            return moved(word) ?? elements.map { moved($0) ?? $0 }.joined(separator: ",")
        }
        let folder = try LabFolder(folder, needed: needed, contexts: contexts, home: home)
        try await send(folder)
        let values = Self.variables.compactMap { name in environment[name].map { "\(name)=\($0)" } }
        let (id, results) = (".\(UUID().uuidString)", writes.compactMap(pathInFolder).map { "./\($0)" })
        if !variables.isEmpty {
            let lines = variables.map { name, value in value.map { "export \(name)=\(ShellWord.quote($0))" } ?? "unset \(name)" }
            _ = try await connection.run(Self.script(["variables", id]), input: Data(lines.joined(separator: "\n").utf8))
        }
        let script = Self.script(
            ["run", folder.copyName, id, results.isEmpty ? "no" : "yes", "env", "LAB_HOST=localhost"] + values + ["lab"]
                + arguments)
        return Call(script: script, id: id, copy: folder.copyName, results: results)
    }

    /// Copies new files that the command was asked for, such as reports, and forgets the call.
    public func finish(_ call: Call) async throws {
        guard !call.results.isEmpty else { return }
        try await connection.receive(Self.script(["results", call.copy, call.id] + call.results), into: folder)
    }

    /// Interrupts the command as Ctrl-C does.
    public func interrupt(_ call: Call) async { _ = try? await connection.run(Self.script(["interrupt", call.id])) }

    // MARK: Files

    private func url(_ path: String) -> URL { URL(filePath: path, relativeTo: folder).standardizedFileURL }

    /// Returns a path relative to the current folder; nil for one outside of it.
    private func pathInFolder(_ path: String) -> String? {
        let path = url(path).path
        return path == folder.path ? "." : path.hasPrefix(folder.path + "/") ? String(path.dropFirst(folder.path.count + 1)) : nil
    }

    /// Sends a lab file with the files that it needs.
    ///
    /// - Returns: its path on the host.
    package func path(of lab: URL, needing files: [URL], contexts: [BuildContext]) async throws -> String {
        var copies: [URL: String] = [:]
        return try await send(lab, with: [lab] + files, contexts, &copies)
    }

    private var home: URL { environment["HOME"].map { URL(filePath: $0) } ?? FileManager.default.homeDirectoryForCurrentUser }

    /// Sends a file outside of the current folder, with the needed ones beside and below it.
    private func send(_ path: URL, with needed: [URL], _ contexts: [BuildContext], _ copies: inout [URL: String]) async throws
        -> String
    {
        let parent = path.deletingLastPathComponent()
        if copies[parent] == nil {
            let files = try LabFolder(parent, needed: needed, contexts: contexts, home: home)
            try await send(files)
            copies[parent] = files.copyName
        }
        return "\(uploads)/\(copies[parent] ?? "")/\(path.lastPathComponent)"
    }

    /// Sends files, unless the host has them already.
    private func send(_ folder: LabFolder) async throws {
        guard !folder.files.isEmpty else { return }
        let digest = folder.digest
        guard copies[folder.copyName[...]] != digest[...] else { return }
        let script = ShellScript(PackageResources.copy_sh).text(with: [uploads, folder.copyName, digest] + folder.scopes)
        for path in try await connection.send(folder.files, in: folder.folder, to: script).nonEmptyLines {
            warn("A file has changed both here and on \(connection.host). The host's version is now \(path.printableLine)")
        }
    }
}
