import DockerAPI
import FoundationEssentials
import Logging
import SwarmModel
import SwarmSecurity

/// Saves this node's tasks on disk, one file each, without secrets, configs and registry credentials.
///
/// Writes are not synced. After a power failure the latest changes may be missing; managers send them again.
struct TaskStore: Sendable {
    /// Such as `/var/lib/docker/swarm/tasks`.
    let path: String
    let logger: Logger

    /// Returns all readable tasks.
    func load() -> [TaskRecord] {
        let decoder = JSONDecoder()
        return ((try? FileSystem.names(in: path)) ?? []).compactMap { name in
            guard Identifier.isValid(name) else { return nil }
            do {
                return try FileSystem.contents(of: file(name)).map { try decoder.decode(TaskRecord.self, from: Data($0)) }
            } catch {
                logger.warning("cannot read saved task", metadata: ["task": "\(name)", "error": "\(error)"])
                return nil
            }
        }
    }

    func save(_ task: TaskRecord) {
        do {
            var kept = task
            kept.registryAuth = nil
            kept.spec.container?.registryAuthentication = nil
            let bytes = Array(try JSONEncoder().encode(kept))
            do {
                try FileSystem.replace(file(task.id), with: bytes, isDurable: false)
            } catch {
                try FileSystem.makeFolder(path)
                try FileSystem.replace(file(task.id), with: bytes, isDurable: false)
            }
        } catch {
            logger.error("cannot save task", metadata: ["task": "\(task.id)", "error": "\(error)"])
        }
    }

    func remove(_ taskID: String) { try? FileSystem.remove(file(taskID)) }

    func removeAll() {
        for name in (try? FileSystem.names(in: path)) ?? [] { try? FileSystem.remove("\(path)/\(name)") }
    }

    private func file(_ taskID: String) -> String { "\(path)/\(taskID)" }
}
