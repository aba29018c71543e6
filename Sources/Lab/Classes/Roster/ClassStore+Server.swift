import Foundation
import LabCore
import LabFile

/// The files that only `lab class serve` uses.
extension ClassStore {
    /// The certificate of the students' page.
    public var certificateFolder: URL { folder.appending(path: "certificate") }
    private var instancesFile: URL { folder.appending(path: "instances.json") }

    /// The instances whose labs belong to the class. They are noted before they are created, so that none remains after a crash.
    public func instances() throws -> Set<String> {
        guard let data = try? Data(contentsOf: instancesFile) else { return [] }
        do { return try JSONDecoder().decode(Set<String>.self, from: data) } catch {
            throw LabError("cannot read \(instancesFile.path): \(error)")
        }
    }

    public func save(instances: Set<String>) throws {
        try JSONEncoder().encode(instances.sorted()).write(to: instancesFile, options: .atomic)
    }

    /// Returns true if a student has opened the lab of an instance since the class began.
    public func wasUsed(_ instance: String) -> Bool { FileManager.default.fileExists(atPath: useMarker(of: instance).path) }

    public func noteUse(of instance: String) throws {
        if !wasUsed(instance) { try Data().write(to: useMarker(of: instance), options: .atomic) }
    }

    private func useMarker(of instance: String) -> URL { folder.appending(path: "\(instance).used") }

    /// Prevents a second server for the same class.
    public func lock(_ name: String) throws -> LabLock {
        do { return try LabLock(folder.appending(path: "server.lock"), lab: name) } catch {
            throw LabError("class \"\(name)\" is already being served on this computer; its messages are in \(logFile.path)")
        }
    }

    /// Removes everything that is known about the class.
    public func remove() throws { try FileManager.default.removeItem(at: folder) }
}
