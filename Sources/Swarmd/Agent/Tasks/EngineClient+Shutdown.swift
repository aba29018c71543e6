import DockerAPI
import DockerAPIClient
import FoundationEssentials

extension EngineClient {
    /// Returns true if a container has ended because the engine or its host was shut down. Many programs exit with 0 then.
    ///
    /// An engine closes its API before it stops its containers, so the answer comes from the next one, which is younger than the exit.
    func hasStoppedForShutdown(_ container: String) async throws -> Bool {
        guard let exit = try await inspect(container)?.state.finishedAt.flatMap({ Timestamp($0) }),
            let start = EngineOptions.start, !EngineOptions.ofThisHost().hasLiveRestore
        else { return false }
        // A start in the future means that the clock was set back.
        return Date(timeIntervalSince1970: Double(exit.nanoseconds) / 1e9) < start && start < .now
    }
}
