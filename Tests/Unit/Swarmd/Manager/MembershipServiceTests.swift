import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmManager

@Suite(.timeLimit(.minutes(5))) struct MembershipServiceTests {
    /// The leader waits only for a certain time for a manager that is joining.
    @Test func `a manager that tries to join again does not seem new`() async throws {
        let swarm = try await RunningManager()
        let manager = try await swarm.join(.manager)
        let request = WireJoinRequest.with {
            $0.address = "127.0.0.1:2377"
            $0.peerAddress = "127.0.0.1:2380"
            $0.versions = .current
        }
        var attempts: [Node] = []
        for _ in 1...2 {
            _ = try await manager.call { try await WireMembership.Client(wrapping: $0).join(request) }
            attempts.append(try await swarm.node(manager.id))
        }
        #expect(attempts[0].manager?.address == "127.0.0.1:2377")
        #expect(attempts[0].updatedAt == attempts[1].updatedAt)
    }
}
