import DockerAPI
import FoundationEssentials
import GRPCCore
import SwarmModel
import SwarmRPC
import SwarmStore
import Testing

@testable import SwarmManager

/// Nodes whose swarmd is of another release than the leader's.
@Suite(.timeLimit(.minutes(5)))
struct SwarmVersionTests {
    private static let (later, release) = (SupportedVersions(98, 99), SupportedVersions.ofThisRelease)

    @Test(arguments: [
        (SupportedVersions.unreported, NodeRole.worker, true), (.unreported, .manager, false), (release, .manager, true),
        (SupportedVersions(release.newest, 99), .manager, true), (later, .worker, false), (later, .manager, false),
    ])
    func `a node joins if it supports the swarm's version`(
        _ versions: SupportedVersions, _ role: NodeRole, _ isAdmitted: Bool
    ) async throws {
        let swarm = try await RunningManager()
        do {
            _ = try await swarm.join(role, versions: versions)
            #expect(isAdmitted)
        } catch let error as RPCError {
            #expect(!isAdmitted && error.code == .permissionDenied && error.message.contains("install release"), "\(error)")
            #expect(try await swarm.objects.nodes().count == 1)
        }
    }

    @Test func `the leader refuses a worker without a common version`() async throws {
        let swarm = try await RunningManager()
        let node = try await swarm.join()
        let session = node.connect()
        try await swarm.node(node.id) { $0.state == .ready }
        session.send(node.report { $0.versions = Self.later.wire })
        #expect(await session.end()?.code == .permissionDenied)
    }

    @Test func `the version rises once all managers support it`() {
        var state = ClusterState()
        func next(_ change: (inout Node) -> Void) -> SwarmVersion? {
            for (member, id) in ["a", "b"].enumerated() {
                var node = RolePlanTests.node(id, is: .manager, desired: .manager, member: UInt64(member))
                (node.state, node.newestVersion) = (.ready, 99)
                if id == "b" { change(&node) }
                state.nodes[id] = Versioned(node, version: 1)
            }
            return state.nextVersion
        }
        #expect(next { $0.newestVersion = nil } == nil)
        #expect(next { $0.newestVersion = 1 } == nil)
        #expect(next { $0.state = .down } == nil)
        #expect(next { _ in } == SwarmVersion(99))
        state.version = SwarmVersion(99)
        #expect(next { _ in } == nil)
    }
}
