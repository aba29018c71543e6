import GRPCCore
import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmManager

/// Nodes whose swarmd is of another release than the leader's.
@Suite(.timeLimit(.minutes(5)))
struct SwarmVersionTests {
    private static let others = [(0, 0), (1, 5), (99, 99)].map { (oldest: UInt32, newest: UInt32) in
        WireVersions.with {
            $0.oldest = oldest
            $0.newest = newest
        }
    }

    @Test(arguments: others, [NodeRole.worker, .manager])
    func `a node of another release cannot join, and learns what to type`(_ versions: WireVersions, _ role: NodeRole) async throws
    {
        let swarm = try await RunningManager()
        let error = await #expect(throws: RPCError.self) { try await swarm.join(role, versions: versions) }
        #expect(error?.code == .permissionDenied && error?.message.contains("machine upgrade") == true)
        #expect(try await swarm.objects.nodes().count == 1)
    }

    @Test func `the leader refuses a worker that returns with another release`() async throws {
        let swarm = try await RunningManager()
        let node = try await swarm.join()
        let session = node.connect()
        try await swarm.node(node.id) { $0.state == .ready }
        session.send(node.report { $0.versions = Self.others[1] })
        #expect(await session.end()?.message.contains("machine upgrade") == true)
    }

    @Test func `a swarm of a later release is not opened`() {
        let error = #expect(throws: UnsupportedVersion.self) { try SwarmVersion(99, release: "9.0.0").requireSupport() }
        #expect(error?.description.contains("install release 9.0.0") == true)
    }
}
