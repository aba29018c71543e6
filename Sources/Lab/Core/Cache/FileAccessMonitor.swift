import Foundation
import LabFile

/// Finds out which files of the project a host step uses, by watching the project while the step runs.
struct FileAccessMonitor: Sendable {
    struct Observation: Sendable {
        var files = ObservedFiles()
        /// The reason why the record may be incomplete; nil if it is complete.
        var gap: String?
    }

    let project: ProjectTree

    /// Python's bytecode is derived from its sources, so only those count.
    static let bytecodeDirectory = "__pycache__"

    /// Runs a step, also if it cannot be observed.
    func observe(_ step: () async throws -> Void) async throws -> Observation {
        let before: ProjectTree.Listing
        let watch: FileWatch
        do {
            before = try project.scan()
            watch = try FileWatch(Array(before.directories.keys) + before.linkedFiles)
        } catch {
            try await step()
            return Observation(gap: "\(error)")
        }
        let activity = try await watch.record(during: step)
        do {
            let after = try project.scan()
            return Observation(
                files: files(in: activity, before: before, after: after), gap: gap(in: activity, before: before, after: after))
        } catch {
            return Observation(gap: "\(error)")
        }
    }

    private func files(in activity: FileWatch.Activity, before: ProjectTree.Listing, after: ProjectTree.Listing) -> ObservedFiles
    {
        let created = Self.createdEntries(in: activity, before: before, after: after)
        let outputs = activity.opened.intersection(activity.writtenFirst).filter(after.contains).union(created)
        let read = activity.opened.subtracting(activity.writtenFirst).subtracting(created)
        let inputs = Set(read.map(Self.source)).filter(before.contains).subtracting(outputs)
        let directories = activity.listedDirectories.filter { before.directories[$0] != nil }.subtracting(created)

        // Events name the target of a symbolic link, so every link that leads to a used path counts.
        let used = inputs.union(directories)
        let reached = used.union(used.flatMap(\.ancestorPaths))
        let links = Set(before.links.filter { reached.contains($0.value) }.keys).subtracting(outputs)

        func names(_ paths: Set<String>) -> Set<String> { Set(paths.filter { !Self.isBytecode($0) }.map(project.name)) }
        return ObservedFiles(inputs: names(inputs.union(links)), directories: names(directories), outputs: names(outputs))
    }

    /// The key is computed after the step, so it is wrong if something has changed after the step read it.
    private func gap(in activity: FileWatch.Activity, before: ProjectTree.Listing, after: ProjectTree.Listing) -> String? {
        guard !activity.hasOverflowed else {
            return "it opened files faster than they could be recorded; raise the sysctl fs.inotify.max_queued_events"
        }
        // Commands such as `git status` refresh the timestamps in Git's index.
        let files = activity.writtenAfterRead.filter { before.contains($0) && !Self.isGitIndex($0, in: before) }
        let directories = activity.listedDirectories.filter { directory in
            guard let entries = before.directories[directory] else { return false }
            return Self.names(among: entries) != Self.names(among: after.directories[directory] ?? [:])
        }
        let changed = files.union(directories).filter { !Self.isBytecode($0) }.map { path in
            project.name(of: path) + (directories.contains(path) ? "/" : "")
        }
        return changed.isEmpty ? nil : "\(changed.sorted().changePhrase) while it ran"
    }

    /// Returns the new directories with everything in them.
    private static func createdEntries(in activity: FileWatch.Activity, before: ProjectTree.Listing, after: ProjectTree.Listing)
        -> Set<String>
    {
        var created: Set<String> = []
        for (directory, entries) in after.directories {
            let isReplaced = !activity.newDirectories.isDisjoint(with: [directory] + directory.ancestorPaths)
            guard isReplaced || before.directories[directory] == nil else { continue }
            created.insert(directory)
            created.formUnion(entries.keys.map(directory.appendingFileName))
        }
        return created
    }

    /// Returns the sorted names of a directory's entries.
    static func names(among entries: [String: ProjectTree.Kind]) -> [String] {
        entries.keys.filter { $0 != bytecodeDirectory }.sorted()
    }

    private static func isGitIndex(_ path: String, in listing: ProjectTree.Listing) -> Bool {
        path.fileName == "index" && listing.contains(path.parentPath + "/HEAD")
    }

    private static func isBytecode(_ path: String) -> Bool {
        path.fileName == bytecodeDirectory || path.parentPath.fileName == bytecodeDirectory
    }

    /// Returns the source of a bytecode file, and any other path as it is. Python does not open a source whose bytecode is current.
    private static func source(of path: String) -> String {
        guard isBytecode(path) else { return path }
        return path.parentPath.parentPath.appendingFileName(path.fileName.prefix { $0 != "." } + ".py")
    }
}
