import DockerAPIServer
import NIOCore

/// Keeps the manager's copy of an engine up to date, and notices when the engine fails.
struct EngineMonitor: Sendable {
    let engine: EngineConnection
    let settings: ClusterSettings

    /// Interval between requests that only test the connection, and their timeout.
    private static let pingInterval = Duration.seconds(5)
    private static let pingTimeout = TimeAmount.seconds(3)
    private static let maxPause = 10

    /// Runs until the task is cancelled.
    func run() async {
        while !Task.isCancelled {
            do {
                _ = try await engine.send(.GET, "/_ping", timeout: Self.pingTimeout)
                try await follow()
            } catch is EngineConnection.Unreachable {
                // The connection has recorded it.
            } catch is DecodingError {
                let advice = "Check that the address and port are those of the engine's API."
                await engine.cluster.recordFailure(
                    engine.address, "\(engine.address) does not answer like a Docker Engine. \(advice)")
            } catch {
                await engine.cluster.recordFailure(engine.address, "\(error)")
            }
            let failures = await engine.cluster.engine(at: engine.address)?.failures ?? 0
            do { try await Task.sleep(for: .seconds(min(failures + 1, Self.maxPause))) } catch { return }
        }
    }

    /// Follows the engine's events until the connection breaks.
    private func follow() async throws {
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask {
                // The refresh follows the start of the stream, so that no change falls between the two.
                try await engine.events {
                    try await engine.refresh(inspectsAll: true)
                } handle: {
                    try await handle($0)
                }
            }
            tasks.addTask { try await ping() }
            defer { tasks.cancelAll() }
            try await tasks.next()
        }
    }

    private func ping() async throws {
        var refreshAt = ContinuousClock.now + Self.random(in: settings.refreshInterval)
        while true {
            try await Task.sleep(for: min(Self.pingInterval, settings.refreshInterval.upperBound))
            _ = try await engine.send(.GET, "/_ping", timeout: Self.pingTimeout)
            guard ContinuousClock.now >= refreshAt else { continue }
            try await engine.refresh(inspectsAll: false)
            refreshAt = .now + Self.random(in: settings.refreshInterval)
        }
    }

    private static func random(in range: ClosedRange<Duration>) -> Duration {
        range.lowerBound + (range.upperBound - range.lowerBound) * Double.random(in: 0...1)
    }

    /// Reads what an event has changed, then passes the event on.
    private func handle(_ event: JSONValue) async throws {
        let id = event["Actor"]?["ID"]?.string ?? ""
        let action = event["Action"]?.string ?? ""
        switch event["Type"]?.string {
        case "container" where !Self.isHarmless(action): try await engine.refresh(container: id)
        case "image": try await engine.refreshImages()
        case "network": try await engine.refreshNetworks()
        case "volume": try await engine.refreshVolumes()
        default: break
        }
        if action == "commit" { try await engine.refreshImages() }
        if let state = await engine.cluster.engine(at: engine.address) { engine.cluster.events.send(event, of: state) }
    }

    /// Returns true if an action does not change the container.
    private static func isHarmless(_ action: String) -> Bool {
        let name = action.prefix { $0 != ":" }
        return ["top", "resize", "export", "attach", "detach", "copy", "archive-path", "extract-to-dir"].contains(name)
            || name.hasPrefix("exec_")
    }
}
