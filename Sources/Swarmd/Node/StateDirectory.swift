import FoundationEssentials
import Glibc
import Processes
import SwarmAgent
import SwarmSecurity

/// The folder with a node's persistent state, and this process's lock on it.
///
/// Docker's manual backs up, restores and resets a node through the folder `swarm` of the engine, while the engine is stopped. The state
/// is therefore in that folder, and `path` is a link to it.
public actor StateDirectory {
    private let path: String
    private let dataRoot: (@Sendable () -> String?)?
    private var lock: NodeLock?

    /// - Parameter isInEngineFolder: false keeps the state at `path` itself.
    public init(_ path: String, isInEngineFolder: Bool) {
        self.path = path
        // The command line of an engine that does not run is unknown.
        let dataRoot: @Sendable () -> String? = { EngineOptions.isRunning ? EngineOptions.ofThisHost().dataRoot : nil }
        self.dataRoot = isInEngineFolder ? dataRoot : nil
    }

    /// - Parameter dataRoot: returns the engine's folder; nil while it is unknown.
    init(_ path: String, dataRoot: @escaping @Sendable () -> String?) {
        self.path = path
        self.dataRoot = dataRoot
    }

    /// True if the folder was deleted or replaced since `open`, or the engine now has another one.
    var isReplaced: Bool { lock?.isIntact != true || engineFolder.map { $0 != linked } == true }

    /// Creates the folder if necessary, moves the state of a former release into it, and locks it.
    public func open() async throws {
        lock = nil
        if let folder = engineFolder ?? linked {
            try FileSystem.makeFolder(folder)
            if linked == nil, FileManager.default.fileExists(atPath: path) { try await move(to: folder) }
            if linked != folder { try link(to: folder) }
            try? FileManager.default.removeItem(atPath: former)
        }
        lock = try await acquireLock()
    }

    private var engineFolder: String? { dataRoot?().map { URL(filePath: $0).appending(path: "swarm").path } }

    private var linked: String? { try? FileManager.default.destinationOfSymbolicLink(atPath: path) }

    private var former: String { path + ".former" }

    private func acquireLock() async throws -> NodeLock {
        // A process that was killed may take a moment to end.
        guard let lock = try await NodeLock.acquire(path, within: .seconds(10)) else {
            throw BackupError("another swarmd is using \(path)")
        }
        return lock
    }

    /// Copies the state, because the folders may be on different disks. Until the rename, each start begins anew with the original.
    private func move(to folder: String) async throws {
        let lock = try await acquireLock()
        defer { withExtendedLifetime(lock) {} }
        if FileManager.default.fileExists(atPath: "\(path)/\(NodeFiles.membershipName)") {
            for name in try FileSystem.names(in: folder) { try FileManager.default.removeItem(atPath: "\(folder)/\(name)") }
            _ = try await Command("cp", ["--archive", "--sparse=always", "\(path)/.", folder]).output()
            _ = try await Command("sync", ["--file-system", folder]).output()
        }
        try? FileManager.default.removeItem(atPath: former)
        try FileSystem.move(path, to: former)
    }

    private func link(to folder: String) throws {
        let new = path + FileSystem.temporarySuffix
        try FileSystem.remove(new)
        try FileManager.default.createSymbolicLink(atPath: new, withDestinationPath: folder)
        try FileSystem.move(new, to: path)
    }
}
