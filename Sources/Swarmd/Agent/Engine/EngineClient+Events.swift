import DockerAPI
import DockerAPIClient
import FoundationEssentials
import SwarmModel

/// A change of a container with the labels of a task.
struct ContainerEvent: Sendable, Equatable {
    var taskID: String
    var containerID: String
    var hasTaskName: Bool
    var kind: Kind

    enum Kind: Sendable, Equatable {
        case died(code: Int)
        case ranOutOfMemory
        case healthy
        case unhealthy
        case destroyed
    }

    /// Returns nil for events that do not concern tasks.
    init?(_ message: EventMessage) {
        guard message.kind == "container", let taskID = message.actor.attributes?[TaskLabels.taskID] else { return nil }
        self.taskID = taskID
        containerID = message.actor.id
        let attributes = message.actor.attributes ?? [:]
        hasTaskName = TaskLabels.areOwn(names: [attributes["name"] ?? ""]) { attributes[$0] }
        switch message.action {
        case "die": kind = .died(code: attributes["exitCode"].flatMap(Int.init) ?? 0)
        case "oom": kind = .ranOutOfMemory
        case "destroy": kind = .destroyed
        case "health_status: healthy": kind = .healthy
        case "health_status: unhealthy": kind = .unhealthy
        default: return nil
        }
    }
}

extension EngineClient {
    /// Reports events of a node's task containers until cancelled or until the engine closes the stream.
    ///
    /// - Parameters:
    ///   - since: replays events from this time on. The engine answers shortly before it subscribes the client, so some would be
    ///     lost otherwise.
    ///   - begun: called once the engine has answered.
    func events(
        of nodeID: String, since: Timestamp, begun: @Sendable () async throws -> Void,
        each: @Sendable (ContainerEvent) async -> Void
    ) async throws {
        let filters = [
            "type": ["container"], "event": ["die", "oom", "destroy", "health_status"],
            "label": ["\(TaskLabels.nodeID)=\(nodeID)"],
        ]
        try await events(since: since, filters: filters, begun: begun) { message in
            if let event = ContainerEvent(message) { await each(event) }
        }
    }

    /// Passes on the engine's events until the stream ends.
    func events(
        since: Timestamp, filters: [String: [String]], begun: @Sendable () async throws -> Void,
        each: @Sendable (EventMessage) async -> Void
    ) async throws {
        var request = Request(.GET, "/events")
        request.query = [("since", Self.instant(since)), ("filters", try Self.filters(filters))]
        request.timeout = nil
        try await stream(request) { _, response in
            try await begun()
            let decoder = JSONDecoder()
            var lines = LineSplitter()
            while let bytes = try await response.next() {
                lines.append(bytes)
                while let line = lines.next() {
                    if let message = try? decoder.decode(EventMessage.self, from: Data(line.readableBytesView)) {
                        await each(message)
                    }
                }
            }
        }
    }
}
