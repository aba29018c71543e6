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
            throw LabError("cannot read \(instancesFile.path)", cause: error)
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

    /// Removes everything that is known about the class. The folder stays if the user has other files in it.
    public func remove() throws {
        for name in ["server.pem", "server-key.pem"] { unlink(certificateFolder.appending(path: name).path) }
        rmdir(certificateFolder.path)
        let own = #/(roster|status|instances|record-\d+)\.json|\.roster|\.?check|log|server\.lock|.+\.used/#
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.path) where name.wholeMatch(of: own) != nil {
            unlink(folder.appending(path: name).path)
        }
        // `class.sh` reports the class as long as this file exists.
        unlink(folder.appending(path: "guard.lock").path)
        rmdir(folder.path)
    }
}
