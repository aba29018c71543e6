import DockerAPI
import DockerAPIClient
import Logging
import SwarmModel

/// The services and settings that a `TaskRunner` uses.
struct TaskContext: Sendable {
    var engine: EngineClient
    var images: ImagePuller
    var files: TaskFiles
    var node: @Sendable () async -> NodeFacts
    /// Returns the secrets and configs of a task, or nil if some have not arrived yet.
    var data: @Sendable (TaskRecord) async throws -> [TaskData]?
    var networks: any DataPlane
    var localNetworks: LocalNetworks
    /// Receives the container of a task that the engine's shutdown has ended.
    var removeAfterShutdown: @Sendable (_ container: String) async -> Void
    /// Returns the engine's version, such as `26.1.5`.
    var engineVersion: @Sendable () async -> String?
    /// The time between the end of new connections to a task and its stop, so that other nodes notice.
    var drainTime: Duration
    /// Reports a new status, and saves it if necessary.
    var report: @Sendable (_ taskID: String, TaskRecord.Status) async -> Void
    var now: @Sendable () -> Timestamp
    /// The delay before a failed step is retried.
    var retryDelay: Duration
    var logger: Logger
}
