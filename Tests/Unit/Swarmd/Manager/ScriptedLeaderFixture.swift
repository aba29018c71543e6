import DockerAPI
import Foundation
import GRPCCore
import Logging
import NIOPosix
import NIOSSL
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity
import Testing

@testable import SwarmManager
@testable import SwarmNodeRuntime

/// A server for a leader that a test implements, and the host of an agent named `n1` that connects to it.
struct ScriptedLeaderFixture: AgentHost {
    let address: String
    /// True when the agent suspects the leader, and false when it trusts it again.
    let suspicions = AsyncStream<Bool>.makeStream()
    private let credentials: NodeCredentials
    private let serving: Task<Void, any Error>

    init(_ leader: some WireDispatcher.SimpleServiceProtocol) async throws {
        let now = Date()
        let plan = try SwarmPlan(JSONDecoder().decode(SwarmInitRequest.self, from: Data("{}".utf8)), now: Timestamp(now))
        credentials = NodeCredentials(identity: try plan.identity(now: now), roots: try TrustRoots(plan.root))
        let server = try ManagementServer(
            host: "127.0.0.1", port: 0, identity: try ServerIdentity(credentials), services: [leader], group: .singleton)
        serving = Task { try await server.run() }
        address = "127.0.0.1:\(try #require(await server.port))"
    }

    /// Runs the agent during `body`, and stops the server afterwards.
    func withAgent(timing: Agent.Timing = Agent.Timing(), _ body: () async -> Void) async {
        let agent = Agent(
            self, worker: nil, timing: timing, group: MultiThreadedEventLoopGroup.singleton,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        let running = Task { try await agent.run() }
        await body()
        running.cancel()
        serving.cancel()
    }

    func clientTLS() throws -> NIOSSLContext { try ClientTLS.node(credentials) }
    func managers() -> [String] { [address] }
    func reports() -> AsyncStream<NodeReport> {
        AsyncStream { $0.yield(NodeReport(description: .init(hostname: "n1"), isServing: false)) }
    }
    func apply(_ state: DesiredNodeState) {}
    func sessionChanged(error: String?) {}
    func leaderFellSilent(at address: String) async { suspicions.continuation.yield(true) }
    func leaderIsBack() async { suspicions.continuation.yield(false) }
    func removed() {}
}
