import Foundation
import LabFile

/// Describes the current state of the project files that a host step has used, for its key.
struct ProjectInputs {
    private let project: ProjectTree
    private let listing: ProjectTree.Listing
    private let observed: ObservedFiles
    private let sources: Set<String>
    /// The directories from which the step has read Python modules.
    private let moduleDirectories: Set<String>

    private static let toolDirectories: Set = [
        ".git", ".hg", ".idea", ".vscode", ".tox", ".build", "node_modules", FileAccessMonitor.bytecodeDirectory,
    ]

    /// The names that Ansible looks for by itself, beside a playbook or in the working directory.
    private static let implicitNames: Set = ["ansible.cfg", "group_vars", "host_vars", "roles", "collections", "library"]

    /// - Parameter sources: the paths of the step's `sources`, whose content is in the key already.
    init(project: ProjectTree, listing: ProjectTree.Listing, observed: ObservedFiles, sources: Set<String>) {
        self.project = project
        self.listing = listing
        self.observed = observed
        self.sources = sources
        moduleDirectories = Set(observed.inputs.filter { $0.hasSuffix(".py") }.map { project.path(named: $0).parentPath })
    }

    /// The words by which a script could mention the project's files: their names and their extensions.
    var searchedNames: Set<String> {
        let names = ownDirectories.flatMap(\.value.keys)
        return Set(names.map(SourceTree.lastWord) + names.compactMap(Self.fileExtension))
    }

    /// Adds what the step has read, listed and written.
    ///
    /// - Returns: those of `searched` that the input files mention.
    /// - Throws: an error if a file exists, but cannot be read.
    func addUsed(to key: inout StepKey, searching searched: Set<String>) throws -> Set<String> {
        var mentioned: Set<String> = []
        for name in observed.inputs where !key.contains(name) {
            let path = project.path(named: name)
            // `lab` itself reads the lab file when a step calls it, and tools change their own directories all the time.
            guard path != project.labFile, !isInToolDirectory(path) else {
                key.addPossible(name, try content(of: path).digest)
                continue
            }
            let content = try content(of: path, searching: searched)
            key.add(name, content.digest)
            mentioned.formUnion(content.mentioned)
        }
        for name in observed.directories {
            let path = project.path(named: name)
            let entries = listing.directories[path].map(FileAccessMonitor.names) ?? ["/"]
            key.addPossible(name + "/", entries.joined(separator: "/"))
            if isSearched(path), !key.contains(name + "/") {
                key.add(name + "/", entries.filter(Self.isVisible).joined(separator: "/"))
            }
        }
        // A hit does not write the outputs again, so they must still be there.
        for name in observed.outputs {
            key.addPossible(name, try content(of: project.path(named: name)).digest)
        }
        return mentioned
    }

    /// Adds what the step may have examined without opening it, as `test -f` and `make` do. inotify does not report stat(2).
    ///
    /// - Parameters:
    ///   - mentioned: the words in the step's command, scripts and variables.
    ///   - inCommand: the words in the command itself.
    func addProbed(to key: inout StepKey, mentioned: Set<String>, inCommand: Set<String>) {
        let mentioned = mentioned.union(Self.implicitNames)
        let parents = Set(observed.inputs.flatMap { project.path(named: $0).ancestorPaths })
        for (directory, entries) in ownDirectories {
            let names = FileAccessMonitor.names(among: entries)
            // A script may compute a name, as in `env/$STAGE.env`.
            let isReachable = !isTopLevel(directory) && (parents.contains(directory) || isMentioned(directory, in: mentioned))
            let candidates = names.filter { name in
                Self.isVisible(name)
                    && (isReachable || isTopLevel(directory) && Self.fileExtension(of: name).map(mentioned.contains) == true)
            }
            if !candidates.isEmpty { key.addPossible(project.name(of: directory) + "/", candidates.joined(separator: "/")) }

            let isListed = observed.directories.contains(project.name(of: directory)) && isSearched(directory)
            for entry in names {
                let word = SourceTree.lastWord(of: entry)
                guard isListed || mentioned.contains(word) else { continue }
                // A name without an extension may be an ordinary word in a comment.
                let isNamed =
                    entries[entry] != .directory && (inCommand.contains(word) || mentioned.contains(word) && word.contains("."))
                addExamined(directory.appendingFileName(entry), isNamed: isNamed, to: &key)
            }
        }
    }

    /// - Parameter isNamed: true if a script certainly refers to the file, so that its existence is a known input.
    private func addExamined(_ path: String, isNamed: Bool, to key: inout StepKey) {
        let name = project.name(of: path)
        guard path != project.labFile, !observed.inputs.contains(name), !observed.outputs.contains(name), !isInSources(path)
        else { return }
        key.addPossible(name, Self.metadata(of: path))
        if isNamed { key.add(name, "exists") }
    }

    /// Returns true if a script mentions a directory, or one above it.
    private func isMentioned(_ directory: String, in mentioned: Set<String>) -> Bool {
        ([directory] + directory.ancestorPaths).prefix { !isAroundLabFile($0) }.contains { mentioned.contains($0.fileName) }
    }

    /// Returns true if the step has listed a directory to find its inputs there.
    ///
    /// Python lists the directories of its modules, and test runs leave their reports at the top level.
    private func isSearched(_ directory: String) -> Bool {
        !moduleDirectories.contains(directory) && !isTopLevel(directory) && !isInToolDirectory(directory + "/")
    }

    private func isAroundLabFile(_ directory: String) -> Bool { (project.labDirectory + "/").hasPrefix(directory + "/") }

    /// Returns false for the temporary files of editors, and for other hidden files.
    private static func isVisible(_ name: String) -> Bool { !name.hasPrefix(".") && !name.hasPrefix("#") && !name.hasSuffix("~") }

    private static func fileExtension(of name: String) -> String? {
        name.lastIndex(of: ".").map { String(name[name.index(after: $0)...]) }
    }

    private var ownDirectories: [String: [String: ProjectTree.Kind]] {
        listing.directories.filter { !isInToolDirectory($0.key + "/") }
    }

    private func isTopLevel(_ directory: String) -> Bool { directory == project.root || directory == project.labDirectory }

    /// Returns true for a path in a directory that a tool maintains, such as `.git`, `.mypy_cache` or a virtual environment.
    private func isInToolDirectory(_ path: String) -> Bool {
        path.ancestorPaths.prefix { !isAroundLabFile($0) }.contains { directory in
            let name = directory.fileName
            return Self.toolDirectories.contains(name) || name.hasPrefix(".") && name.hasSuffix("cache")
                || listing.directories[directory]?["pyvenv.cfg"] != nil || project.gitDirectories.contains(directory)
        }
    }

    private func isInSources(_ path: String) -> Bool { !sources.isDisjoint(with: [path] + path.ancestorPaths) }

    /// Describes a file by its content, a symbolic link by its target, and a directory by its existence.
    private func content(of path: String, searching searched: Set<String> = []) throws -> (digest: String, mentioned: Set<String>)
    {
        var status = stat()
        guard lstat(path, &status) == 0 else { return ("missing", []) }
        guard status.st_mode & S_IFMT == S_IFREG else { return (listing.links[path] ?? "\(status.st_mode & S_IFMT)", []) }
        let file = URL(filePath: path)
        let tree = try SourceTree(file, without: file, searching: searched)
        return (tree.digest, tree.mentioned)
    }

    private static func metadata(of path: String) -> String {
        let link = (try? FileManager.default.destinationOfSymbolicLink(atPath: path)) ?? ""
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return "\(link) \(status.st_mode)" }
        return "\(link) \(status.st_mode) \(status.st_size) \(status.st_mtim.tv_sec).\(status.st_mtim.tv_nsec)"
    }
}
