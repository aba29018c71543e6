import DockerAPI
import Foundation
import GRPCCore
import SwarmAgent
import SwarmModel
import SwarmRPC
import Synchronization
import Testing

/// A node whose leader still runs the first release of swarmd, which reads reports only as JSON.
@Suite(.timeLimit(.minutes(5)))
struct FirstReleaseLeaderTests {
    @Test(arguments: [true, false])
    func `a node finds out how its leader reads reports`(_ namesItself: Bool) async throws {
        let leader = FirstReleaseLeader()
        let fixture = try await ScriptedLeaderFixture(leader)
        if namesItself { leader.ownAddress.withLock { $0 = fixture.address } }
        await fixture.withAgent {
            for await hostname in leader.hostnames.prefix(1) { #expect(hostname == "n1") }
        }
    }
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
