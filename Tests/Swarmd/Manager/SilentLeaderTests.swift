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

@Suite(.timeLimit(.minutes(5)))
struct SilentLeaderTests {
    @Test func `a node suspects its leader before the session ends, and trusts it when it is back`() async throws {
        let now = Date()
        let plan = try SwarmPlan(JSONDecoder().decode(SwarmInitRequest.self, from: Data("{}".utf8)), now: Timestamp(now))
        let credentials = NodeCredentials(identity: try plan.identity(now: now), roots: try TrustRoots(plan.root))
        let leader = PausingLeader()
        let server = try ManagementServer(
            host: "127.0.0.1", port: 0, identity: try ServerIdentity(credentials), services: [leader], group: .singleton)
        let serving = Task { try await server.run() }
        defer { serving.cancel() }
        let host = Host(credentials: credentials, address: "127.0.0.1:\(try #require(await server.port))")
        var timing = Agent.Timing()
        (timing.heartbeatInterval, timing.suspicion, timing.heartbeatTimeout) = (
            .milliseconds(20), .milliseconds(200), .seconds(600)
        )
        let agent = Agent(
            host, worker: nil, timing: timing, group: MultiThreadedEventLoopGroup.singleton,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        let running = Task { try await agent.run() }
        defer { running.cancel() }

        var events = host.events.stream.makeAsyncIterator()
        #expect(await events.next() == "silent")
        leader.pause.continuation.finish()
        #expect(await events.next() == "back")
    }
}

private struct Host: AgentHost {
    let credentials: NodeCredentials
    let address: String
    let events = AsyncStream<String>.makeStream()

    func clientTLS() throws -> NIOSSLContext { try ClientTLS.node(credentials) }
    func managers() -> [String] { [address] }
    func reports() -> AsyncStream<NodeReport> {
        AsyncStream { $0.yield(NodeReport(description: .init(hostname: "n1"), isServing: false)) }
    }
    func apply(_ state: DesiredNodeState) {}
    func sessionChanged(error: String?) {}
    func leaderFellSilent(at address: String) async { events.continuation.yield("silent") }
    func leaderIsBack() async { events.continuation.yield("back") }
    func removed() {}
}

/// Begins a session, and answers heartbeats only after its pause has ended.
private struct PausingLeader: WireDispatcher.SimpleServiceProtocol {
    let pause = AsyncStream<Void>.makeStream()

    func session(
        request: RPCAsyncSequence<WireAgentMessage, any Error>, response: RPCWriter<WireManagerMessage>, context: ServerContext
    ) async throws {
        let state = DesiredNodeState(role: .worker, renewsCertificate: false, managers: [:], roots: "")
        try await response.write(.with { $0.desiredState = state.wire })
        for await _ in pause.stream {}
        for try await case .heartbeat(let heartbeat) in request.map(\.message) {
            try await response.write(.with { $0.heartbeat = heartbeat })
        }
    }

    func leave(request: WireLeaveRequest, context: ServerContext) -> WireLeaveResponse { .init() }
    func announceStop(request: WireAnnounceStopRequest, context: ServerContext) -> WireAnnounceStopResponse { .init() }
    func publishLogs(request: RPCAsyncSequence<WireLogBatch, any Error>, context: ServerContext) -> WirePublishLogsResponse {
        .init()
    }
}
