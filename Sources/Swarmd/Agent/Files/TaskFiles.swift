import DockerAPI
import FoundationEssentials
import Glibc
import SwarmModel
import SwarmSecurity

/// Writes the secrets, configs and hosts files of tasks to files in memory, one folder for each task, to be mounted into its
/// container.
struct TaskFiles: Sendable {
    /// Such as `/run/swarmd/tasks`.
    let path: String

    /// Writes the secrets and configs of a task.
    ///
    /// - Returns: the mounts for its container.
    /// - Throws: `InvalidTask` if a secret or config is missing or a template is wrong.
    func write(_ data: [TaskData], for task: TaskRecord, on node: NodeFacts, root: ContainerRoot = ContainerRoot()) throws
        -> [Mount]
    {
        let references = DataReference.all(of: task)
        guard !references.isEmpty else { return [] }
        let folder = try MemoryFolder(path).path + "/" + task.id
        try FileSystem.makeFolder(folder)
        let contents = try DataContents(data, references: references, for: task, on: node)
        return try references.enumerated().map { index, reference in
            let file = "\(folder)/\(index)"
            try Self.write(try contents.bytes(of: reference), to: file, reference, root)
            return Mount(kind: "bind", source: file, target: reference.target, readOnly: true)
        }
    }

    /// Writes a task's `/etc/hosts`.
    ///
    /// - Parameter container: the container's ID; empty before its creation.
    /// - Returns: the mount for its container; nil if there is no place for the file.
    func write(_ hosts: HostsFile, for task: TaskRecord, container: String = "") throws -> Mount? {
        guard let folder = try? MemoryFolder(path).path + "/" + task.id else { return nil }
        try FileSystem.makeFolder(folder)
        let file = folder + "/hosts"
        try FileSystem.replace(file, with: Array(hosts.text(container: container).utf8), isDurable: false)
        guard chmod(file, 0o644) == 0 else { throw FileError(failed: file) }
        return Mount(kind: "bind", source: file, target: HostsFile.target, readOnly: task.spec.container?.readOnly)
    }

    /// Returns true if the secrets and configs of a task exist.
    func exist(for task: TaskRecord) -> Bool {
        DataReference.all(of: task).indices.allSatisfy { FileStatus.exists("\(path)/\(task.id)/\($0)") }
    }

    /// Removes the files of a task. Files that cannot be removed disappear when the host restarts.
    func remove(for task: TaskRecord) { removeAll(of: task.id) }

    func removeAll(of taskID: String) {
        let folder = "\(path)/\(taskID)"
        for name in (try? FileSystem.names(in: folder)) ?? [] { unlink("\(folder)/\(name)") }
        rmdir(folder)
    }

    /// Returns the IDs of tasks that have files.
    func taskIDs() -> [String] { (try? FileSystem.names(in: path)) ?? [] }

    private static func write(_ bytes: [UInt8], to file: String, _ reference: DataReference, _ root: ContainerRoot) throws {
        // The replacement is atomic: a container never sees a partial file.
        try FileSystem.replace(file, with: bytes, isDurable: false)
        let (uid, gid) = (
            UInt32(clamping: Int(root.uid) + Int(reference.uid)), UInt32(clamping: Int(root.gid) + Int(reference.gid))
        )
        guard chown(file, uid, gid) == 0, chmod(file, mode_t(reference.mode)) == 0 else {
            throw FileError(failed: file)
        }
    }
}
