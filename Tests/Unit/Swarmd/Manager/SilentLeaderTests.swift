import GRPCCore
import SwarmAgent
import SwarmModel
import SwarmRPC
import Testing

@Suite(.timeLimit(.minutes(5)))
struct SilentLeaderTests {
    @Test func `a node suspects its leader before the session ends, and trusts it when it is back`() async throws {
        let leader = PausingLeader()
        let fixture = try await ScriptedLeaderFixture(leader)
        var timing = Agent.Timing()
        timing.heartbeatInterval = .milliseconds(20)
        timing.suspicion = .milliseconds(200)
        timing.heartbeatTimeout = .seconds(600)
        await fixture.withAgent(timing: timing) {
            var suspicions = fixture.suspicions.stream.makeAsyncIterator()
            #expect(await suspicions.next() == true)
            leader.pause.continuation.finish()
            #expect(await suspicions.next() == false)
        }
    }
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
