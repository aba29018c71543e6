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
import Synchronization
import Testing

@testable import SwarmManager
@testable import SwarmNodeRuntime

/// A node whose leader still runs the first release of swarmd, which reads reports only as JSON.
@Suite(.timeLimit(.minutes(5)))
struct FirstReleaseLeaderTests {
    @Test(arguments: [true, false])
    func `a node finds out how its leader reads reports`(_ namesItself: Bool) async throws {
        let now = Date()
        let plan = try SwarmPlan(JSONDecoder().decode(SwarmInitRequest.self, from: Data("{}".utf8)), now: Timestamp(now))
        let credentials = NodeCredentials(identity: try plan.identity(now: now), roots: try TrustRoots(plan.root))
        let leader = FirstReleaseLeader()
        let server = try ManagementServer(
            host: "127.0.0.1", port: 0, identity: try ServerIdentity(credentials), services: [leader], group: .singleton)
        let serving = Task { try await server.run() }
        defer { serving.cancel() }
        let address = "127.0.0.1:\(try #require(await server.port))"
        if namesItself { leader.ownAddress.withLock { $0 = address } }
        let agent = Agent(
            Host(credentials: credentials, address: address), worker: nil, group: MultiThreadedEventLoopGroup.singleton,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        let running = Task { try await agent.run() }
        defer { running.cancel() }
        for await hostname in leader.hostnames.prefix(1) { #expect(hostname == "n1") }
    }
}

private struct Host: AgentHost {
    let credentials: NodeCredentials
    let address: String

    func clientTLS() async throws -> NIOSSLContext { try ClientTLS.node(credentials) }
    func managers() async -> [String] { [address] }
    func reports() async -> AsyncStream<NodeReport> {
        AsyncStream { $0.yield(NodeReport(description: .init(hostname: "n1"), isServing: false)) }
    }
    func apply(_ state: DesiredNodeState) async {}
    func sessionChanged(error: String?) async {}
    func removed() async {}
}

private final class FirstReleaseLeader: WireDispatcher.SimpleServiceProtocol {
    /// The hostnames in the reports that the leader has understood.
    let hostnames: AsyncStream<String?>
    private let understood: AsyncStream<String?>.Continuation
    /// The address at which the leader says that it can be found when it ends a session; nil for another error.
    let ownAddress = Mutex<String?>(nil)

    init() { (hostnames, understood) = AsyncStream.makeStream() }

    func session(
        request: RPCAsyncSequence<WireAgentMessage, any Error>, response: RPCWriter<WireManagerMessage>, context: ServerContext
    ) async throws {
        let state = DesiredNodeState(role: .worker, renewsCertificate: false, managers: [:], roots: "")
        try await response.write(.with { $0.desiredState = state.wire })
        for try await case .report(let report) in request.map(\.message) {
            guard let read = try? JSONDecoder().decode(SwarmNode.Description.self, from: report.encodedDescription) else {
                if let address = ownAddress.withLock({ $0 }) { throw NotLeader(leader: address) }
                throw RPCError(code: .invalidArgument, message: "the node's report cannot be read")
            }
            understood.yield(read.hostname)
        }
    }

    func leave(request: WireLeaveRequest, context: ServerContext) async throws -> WireLeaveResponse { .init() }
    func announceStop(request: WireAnnounceStopRequest, context: ServerContext) throws -> WireAnnounceStopResponse {
        throw RPCError(code: .unimplemented, message: "the first release has no such call")
    }
    func publishLogs(
        request: RPCAsyncSequence<WireLogBatch, any Error>, context: ServerContext
    ) async throws -> WirePublishLogsResponse { .init() }
}
