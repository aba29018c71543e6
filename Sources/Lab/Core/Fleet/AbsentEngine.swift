import DockerAPI
import MachineHost

/// Answers for a machine that was created without Docker, as a healthy engine outside of any swarm would.
struct AbsentEngine: SwarmClient {
    let machine: String

    private var refusal: APIError { APIError(501, "\(machine) was created without Docker") }

    func info() async throws -> SwarmInfo { SwarmInfo(localNodeState: "inactive") }
    func availability() async throws -> String? { "inactive" }
    func follow(_ changed: @escaping @Sendable () -> Void) async throws { try await Time.sleep(for: .seconds(86400)) }

    func initialize(advertise: String, listen: String, spec: SwarmSpec?) async throws { throw refusal }
    func join(token: String, managers: [String], advertise: String, listen: String) async throws { throw refusal }
    func leave(force: Bool) async throws { throw refusal }
    func joinTokens() async throws -> Swarm.JoinTokens { throw refusal }
    func nodes() async throws -> [SwarmNode] { throw refusal }
    func updateNode(_ id: String, _ change: @escaping @Sendable (inout SwarmNode.Spec) -> Void) async throws { throw refusal }
    func removeNode(_ id: String, force: Bool) async throws { throw refusal }
    func services() async throws -> [SwarmService] { throw refusal }
    func tasks() async throws -> [SwarmTask] { throw refusal }
    func networks() async throws -> [DockerNetwork] { throw refusal }
}
