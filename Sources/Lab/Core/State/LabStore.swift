import Foundation
import LabFile
import MachineHost
import MachineRegistry

/// Stores the state of all labs that are up, one file each in `<store>/labs`.
public struct LabStore: Sendable {
    public let folder: URL
    let machines: MachineStore
    var instance: String? { machines.instanceName }

    /// - Parameter root: the machine store, by default `~/.docker/machine`.
    public init(root: URL) {
        folder = root.appending(path: "labs")
        machines = MachineStore(root: root)
    }

    /// Returns a command for a lab in this store, for users to run.
    public func command(_ verb: String, _ lab: String) -> String { "lab \(verb) \(arguments(naming: lab))" }

    /// Returns the words with which a command finds a lab of this store.
    package func arguments(naming lab: String) -> String { (instance.map { "--instance \($0) " } ?? "") + lab }

    /// All labs in name order, without unreadable ones.
    public func labs() -> [LabState] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return names.filter { $0.hasSuffix(".json") }.sorted().compactMap { try? load(String($0.dropLast(5))) }
    }

    /// Returns nil if no lab with this name is up.
    public func load(_ name: String) throws -> LabState? {
        guard Names.isLab(name) else { return nil }
        let file = self.file(name)
        guard FileManager.default.fileExists(atPath: file.path) else { return nil }
        do {
            return try Self.decode(Data(contentsOf: file))
        } catch {
            let advice =
                error is NewerFormat
                ? "Use the release of Swarmlab that has written it"
                : "Remove its machines with docker-machine rm, then delete that file."
            throw LabError("cannot read the state of lab \"\(name)\" (\(file.path))", cause: error, advice: advice)
        }
    }

    private struct NewerFormat: Error, CustomStringConvertible {
        let description = "its format is newer than this program"
    }

    private static func decode(_ json: Data) throws -> LabState {
        struct Header: Decodable { let format: Int? }
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        guard let format = try decoder.decode(Header.self, from: json).format else {
            return try decoder.decode(StoredLabState.self, from: json).migrated
        }
        guard format <= LabState.currentFormat else { throw NewerFormat() }
        return try decoder.decode(LabState.self, from: json)
    }

    /// Changes the state of a lab. Only a transition that brings a lab up accepts one that is down.
    func record(_ transition: LabTransition, for name: String) throws {
        let previous = try load(name)
        var state: LabState
        switch transition {
        case .upStarted(let definition), .unparkingStarted(let definition, _, _):
            state = previous ?? LabState(name: name, file: definition.file, source: definition.source)
        default:
            guard let previous else { throw notUp(name) }
            state = previous
        }
        state.apply(transition)
        if state != previous { try write(state) }
    }

    /// Replaces the file atomically.
    func write(_ state: LabState) throws {
        try makeFolder()
        let encoder = JSONEncoder()
        encoder.dateEncodingStrategy = .iso8601
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try reserve(state.name).write(encoder.encode(state), to: file(state.name))
    }

    func reserve(_ name: String) -> SpaceReserve { SpaceReserve(file: folder.appending(path: ".\(name).reserve")) }

    /// - Throws: ``LabError`` if no lab with this name is up.
    @discardableResult
    package func loadUp(_ name: String) throws -> LabState {
        guard let state = try load(name) else { throw notUp(name) }
        return state
    }

    package func notUp(_ name: String) -> LabError {
        LabError("lab \"\(name)\" is not up (\(command("up", name)))", code: .notUp)
    }

    /// Does nothing if the lab does not exist.
    public func remove(_ name: String) throws {
        reserve(name).release()
        try PrivateImages(store: machines, owner: name).remove()
        try machines.removeUnusedPolicy(of: name)
        let timer = faultTimerFiles(name)
        for file in [progressFile(name), pageFile(name), faultFile(name), timer.pid, timer.log, cacheFolder(name)]
        where OwnedFiles.isLabFile(file) {
            try FileManager.default.removeItem(at: file)
        }
        if FileManager.default.fileExists(atPath: file(name).path) { try FileManager.default.removeItem(at: file(name)) }
    }

    /// Returns the images that were loaded for one lab, and end with it.
    public func images(of name: String) -> LoadedImages { LoadedImages(store: machines, owner: name) }

    /// The images that were loaded for all labs.
    public var sharedImages: LoadedImages { LoadedImages(store: machines) }

    /// Locks the lab against other commands until the lock is released.
    ///
    /// - Throws: ``LabError`` if another command holds the lock.
    public func lock(_ name: String) throws -> LabLock {
        try makeFolder()
        return try LabLock(folder.appending(path: ".\(name).lock"), lab: name)
    }

    /// Takes the names of this store's machines for a lesson that is starting. Returns nil if another one has them.
    public func lockNames() -> LabLock? { try? lock("machine.names") }

    /// Locks the list of faults, which also changes while a command uses the lab.
    func lockFaults(_ name: String) throws -> LabLock { try LabLock(folder.appending(path: ".\(name).faults.lock"), lab: name) }

    /// Waits for the lock that keeps faults, which share it, apart from a checkpoint, in which the machines stand still.
    func lockMachines(_ name: String, isShared: Bool) async throws -> LabLock {
        try makeFolder()
        let file = machinesLockFile(name)
        return try await LabLock.waiting(limit: .seconds(600), for: { try LabLock(file, lab: name, isShared: isShared) })
    }

    /// Returns true while any process saves a checkpoint, for which the machines stand still.
    package func isSavingMachines(_ name: String) -> Bool { LabLock.isHeldExclusively(machinesLockFile(name)) }

    private func machinesLockFile(_ name: String) -> URL { folder.appending(path: ".\(name).machines.lock") }

    /// The name of the lab that a machine belongs to.
    public func owner(of machine: String) -> String? {
        labs().first { $0.machines.contains(machine) }?.name
    }

    /// The address of the lab's page.
    public func pageFile(_ name: String) -> URL { folder.appending(path: "\(name).page.html") }

    func faultFile(_ name: String) -> URL { folder.appending(path: "\(name).faults") }

    func faultTimerFiles(_ name: String) -> (pid: URL, log: URL) {
        (folder.appending(path: ".\(name).faults.pid"), folder.appending(path: ".\(name).faults.log"))
    }

    /// The files that go into the cache with the machines: the lab's images, in a folder for each snapshot.
    func cacheFolder(_ name: String) -> URL { folder.appending(path: "\(name).stages") }

    func file(_ name: String) -> URL { folder.appending(path: "\(name).json") }

    private func makeFolder() throws {
        try FileManager.default.createDirectory(
            at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    }
}
