import DockerAPI
import DockerAPIClient
import SwarmModel
import Synchronization

extension Worker {
    /// Reads the logs of this node's tasks. If the selection follows, it also includes tasks that start later, and runs until
    /// cancelled.
    ///
    /// - Parameter each: receives lines of one task. The containers wait for it.
    /// - Returns: the reasons why logs are missing.
    @discardableResult
    func readLogs(
        _ selection: LogSelection, each: @escaping @Sendable ([LogLine]) async throws -> Void
    ) async throws -> Set<String> {
        let gaps = LogGaps()
        // Subscribe before listing, so that no task is missed.
        let started = selection.follows ? startedTasks.subscribe() : nil
        try await withThrowingDiscardingTaskGroup { group in
            var known: Set<String> = []
            for (id, entry) in entries where selection.matches(entry.task) && entry.task.status.hasRun {
                known.insert(id)
                group.addTask { try await self.readLog(of: id, selection, gaps, each: each) }
            }
            guard let started else { return }
            for await id in started {
                guard let task = entries[id]?.task, selection.matches(task), known.insert(id).inserted else { continue }
                group.addTask { try await self.readLog(of: id, selection, gaps, each: each) }
                if selection.source == .task(id) { return }
            }
        }
        return gaps.reasons
    }

    private func readLog(
        of taskID: String, _ selection: LogSelection, _ gaps: LogGaps, each: @escaping @Sendable ([LogLine]) async throws -> Void
    ) async throws {
        var selection = selection
        let last = LastLine()
        while let task = entries[taskID]?.task, let container = task.status.container?.id {
            do {
                let hasTerminal = task.spec.container?.tty ?? false
                return try await engine.logs(of: container, hasTerminal: hasTerminal, selection) { lines in
                    let converted = lines.map {
                        LogLine(
                            taskID: taskID, serviceID: task.serviceID, nodeID: configuration.nodeID, isError: $0.isError,
                            time: $0.time, text: $0.text)
                    }
                    try await each(converted)
                    if let line = lines.last { last.set(line.time) }
                }
            } catch is EngineUnreachable where selection.follows {
                try await Task.sleep(for: configuration.retryDelay)
                guard let time = last.time else { continue }
                // Resume after the last line.
                selection.since = Timestamp(nanoseconds: time.nanoseconds + 1)
                selection.tail = nil
            } catch let error as APIError {
                // The container is gone, or its log driver cannot be read.
                logger.info("cannot read task log", metadata: ["task": "\(taskID)", "error": "\(error)"])
                // Docker does not mention a log whose driver cannot read.
                let isHidden = error.status == 404 || error.message.contains("does not support reading")
                if !isHidden { gaps.add("failed getting container logs: \(error.message)") }
                return
            } catch is EngineUnreachable {
                return gaps.add("node \(configuration.nodeID) is not available")
            }
        }
    }
}

extension LogSelection {
    func matches(_ task: TaskRecord) -> Bool {
        switch source {
        case .service(let id): task.serviceID == id
        case .task(let id): task.id == id
        }
    }
}

extension TaskRecord.Status {
    /// True if the container was started, so that it may have a log.
    var hasRun: Bool { state >= .running && container?.id != nil || container?.pid ?? 0 > 0 }
}

private final class LogGaps: Sendable {
    private let value = Mutex<Set<String>>([])

    var reasons: Set<String> { value.withLock { $0 } }

    func add(_ reason: String) { value.withLock { _ = $0.insert(reason) } }
}

/// The time of the last line passed on.
private final class LastLine: Sendable {
    private let value = Mutex<Timestamp?>(nil)

    var time: Timestamp? { value.withLock { $0 } }

    func set(_ time: Timestamp) { value.withLock { $0 = time } }
}
