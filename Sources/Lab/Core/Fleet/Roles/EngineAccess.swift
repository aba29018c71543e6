import Basics

/// Connects to the machines' Docker Engines.
public protocol EngineAccess: Sendable {
    /// The swarm API of the machine's engine.
    func swarm(of name: String) async throws -> any SwarmClient

    /// The variables that point a Docker client at the machine: `DOCKER_HOST`, `DOCKER_TLS_VERIFY`, `DOCKER_CERT_PATH` and
    /// `DOCKER_MACHINE_NAME`.
    func environment(of name: String) async throws -> [String: String]
}

extension EngineAccess {
    /// The time limit for one request. A machine that does not respond in time counts as unavailable.
    static var requestTimeout: Duration { .seconds(10) }

    /// Sends a request to several machines at once, and returns the responses that arrive in time, by machine.
    func ask<Response: Sendable>(
        _ machines: [String], _ request: @escaping @Sendable (any SwarmClient) async throws -> Response
    ) async -> [String: Response] {
        let responses = await mapConcurrently(machines) { machine in
            try? await withTimeout(Self.requestTimeout) { try await request(swarm(of: machine)) }
        }
        return zip(machines, responses).reduce(into: [:]) { $0[$1.0] = $1.1 }
    }
}
