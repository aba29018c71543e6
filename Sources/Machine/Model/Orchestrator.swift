/// The orchestrator in a machine.
public enum Orchestrator: String, Sendable, CaseIterable, Codable {
    /// The swarm mode of the Docker Engine.
    case engine
    /// Swarmlab's own orchestrator, in front of the engine.
    case swarmd
}
