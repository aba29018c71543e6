import Foundation
import LabFile

/// Describes the current state of the project files that a host step has used, for its key.
struct ProjectInputs {
    let project: ProjectTree
    let listing: ProjectTree.Listing
    let observed: ObservedFiles
    /// The paths of the step's `sources`, whose content is in the key already.
    let sources: Set<String>

    /// The names that Ansible looks for by itself, beside a playbook or in the working directory.
    private static let implicitNames: Set = ["ansible.cfg", "group_vars", "host_vars", "roles", "collections", "library"]

    /// The words by which a script could mention the project's files.
    var searchedNames: Set<String> { Set(ownDirectories.flatMap { $0.value.keys.map(SourceTree.lastWord) }) }

    /// Adds what the step has read, listed and written.
    ///
    /// - Returns: those of `searched` that the input files mention.
    /// - Throws: an error if a file exists, but cannot be read.
    func addUsed(to key: inout StageKey, searching searched: Set<String>) throws -> Set<String> {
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
            let entries = listing.directories[path].map { StepObserver.names(among: $0).joined(separator: "/") } ?? "/"
            // Python lists the directory of its script, where test runs also leave their reports.
            if isTopLevel(path) || isInToolDirectory(path + "/") {
                key.addPossible(name + "/", entries)
            } else if !key.contains(name + "/") {
                key.add(name + "/", entries)
            }
        }
        // A hit does not write the outputs again, so they must still be there.
        for name in observed.outputs {
            key.addPossible(name, try content(of: project.path(named: name)).digest)
        }
        return mentioned
    }

    /// Adds the metadata of what the step may have examined without opening it, as `test -f` and `make` do. inotify reports no stat(2).
    ///
    /// These are the files that its scripts mention, the files in the directories that it has listed, and the names beside its inputs.
    func addProbed(to key: inout StageKey, mentioned: Set<String>) {
        let parents = Set(observed.inputs.flatMap { project.path(named: $0).ancestorPaths })
        for (directory, entries) in ownDirectories {
            let isSubdirectory = !isTopLevel(directory)
            let isListed = isSubdirectory && observed.directories.contains(project.name(of: directory))
            if isSubdirectory, parents.contains(directory) || Self.implicitNames.contains(directory.fileName) {
                let visible = StepObserver.names(among: entries).filter { !$0.hasPrefix(".") }
                key.addPossible(project.name(of: directory) + "/", visible.joined(separator: "/"))
            }
            for entry in StepObserver.names(among: entries) {
                guard isListed || Self.implicitNames.contains(entry) || mentioned.contains(SourceTree.lastWord(of: entry)) else {
                    continue
                }
                let path = directory.appendingFileName(entry)
                let name = project.name(of: path)
                guard path != project.labFile, !observed.inputs.contains(name), !observed.outputs.contains(name),
                    !isInSources(path)
                else { continue }
                key.addPossible(name, Self.metadata(of: path))
            }
        }
    }

    private var ownDirectories: [String: [String: ProjectTree.Kind]] {
        listing.directories.filter { !isInToolDirectory($0.key + "/") }
    }

    private func isTopLevel(_ directory: String) -> Bool { directory == project.root || directory == project.labDirectory }

    /// Returns true for a path in `.git` or another hidden directory, in `node_modules`, or in a virtual environment of Python.
    private func isInToolDirectory(_ path: String) -> Bool {
        let own = [project.labDirectory] + project.labDirectory.ancestorPaths
        return path.ancestorPaths.prefix { !own.contains($0) }.contains { directory in
            let name = directory.fileName
            return name.hasPrefix(".") || ["node_modules", StepObserver.bytecodeDirectory].contains(name)
                || listing.directories[directory]?["pyvenv.cfg"] != nil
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
