import DockerAPI
import SwarmModel
import Testing

@testable import SwarmManager

@Suite struct RolePlanTests {
    private static let zero = Timestamp(nanoseconds: 0)

    /// - Parameter member: nil for a node that is no member of the store.
    static func node(
        _ id: String, is role: NodeRole, desired: NodeRole, member: UInt64? = nil, reachable: Bool = true
    ) -> Node {
        var node = Node(
            id: id, now: zero, role: role, availability: .active, address: "10.0.0.1", certificateExpiry: zero)
        node.spec.role = desired.rawValue
        node.manager = member.map {
            Node.ManagerPart(address: "10.0.0.1:2377", member: $0, reachability: reachable ? .reachable : .unreachable)
        }
        return node
    }

    private func plan(
        _ nodes: [Node], leader: String = "a", voters: Set<UInt64> = [1, 2, 3], active: Set<String> = ["a", "b", "c", "d"]
    ) -> [RoleAction] {
        RolePlan.actions(nodes: nodes, leader: leader, voters: voters, active: active)
    }

    private let three = [
        node("a", is: .manager, desired: .manager, member: 1), node("b", is: .manager, desired: .manager, member: 2),
        node("c", is: .manager, desired: .manager, member: 3),
    ]

    @Test func `nothing happens if all roles are as desired`() {
        #expect(plan(three + [Self.node("d", is: .worker, desired: .worker)]) == [])
    }

    @Test func `a worker is promoted on request`() {
        #expect(plan(three + [Self.node("d", is: .worker, desired: .manager)]) == [.promote("d")])
    }

    @Test func `a demoted manager leaves the store first`() {
        let demoted = Self.node("c", is: .manager, desired: .worker, member: 3)
        #expect(plan([three[0], three[1], demoted]) == [.removeMember(node: "c", member: 3)])
        #expect(plan([three[0], three[1], Self.node("c", is: .manager, desired: .worker)]) == [.demote("c")])
    }

    @Test func `managers are demoted one at a time`() {
        let demoted = [
            Self.node("b", is: .manager, desired: .worker, member: 2), Self.node("c", is: .manager, desired: .worker, member: 3),
        ]
        #expect(plan([three[0]] + demoted) == [.removeMember(node: "b", member: 2)])
    }

    @Test func `no demotion may cost the quorum`() {
        let nodes = [
            three[0], Self.node("b", is: .manager, desired: .manager, member: 2, reachable: false),
            Self.node("c", is: .manager, desired: .worker, member: 3),
        ]
        #expect(plan(nodes) == [])
        // A member without a vote can always be removed.
        #expect(plan(nodes, voters: [1, 2]) == [.removeMember(node: "c", member: 3)])
    }

    @Test func `demotion requires recent messages from the others`() {
        let demoted = Self.node("c", is: .manager, desired: .worker, member: 3)
        // The other manager may have lost power a moment ago.
        #expect(plan([three[0], three[1], demoted], active: ["a", "c"]) == [])
        #expect(plan([three[0], three[1], demoted], active: ["b"]) == [.removeMember(node: "c", member: 3)])
        let leader = Self.node("a", is: .manager, desired: .worker, member: 1)
        #expect(plan([leader, three[1], three[2]], active: ["a", "c"]) == [.transferLeadership(member: 3)])
        // An unknown voter may be unavailable.
        #expect(plan([three[0], three[1], demoted], voters: [1, 2, 3, 4, 5]) == [])
    }

    @Test func `a demoted leader transfers its leadership first`() {
        let demoted = Self.node("a", is: .manager, desired: .worker, member: 1)
        #expect(plan([demoted, three[1], three[2]]) == [.transferLeadership(member: 2)])
        #expect(
            plan([demoted, Self.node("b", is: .manager, desired: .manager, member: 2, reachable: false), three[2]])
                == [.transferLeadership(member: 3)])
    }

    @Test func `orphaned members are removed`() {
        func orphan(_ nodes: [Node], _ voters: Set<UInt64>, active: Set<String> = ["b"], leader: String = "a") -> UInt64? {
            RolePlan.orphan(nodes: nodes, leader: leader, voters: voters, active: active)
        }
        #expect(orphan(three, [1, 2, 3]) == nil)
        #expect(orphan(Array(three.prefix(2)), [1, 2, 9]) == 9)
        // Not at the cost of the quorum, and not by a leader that is no member itself.
        #expect(orphan(Array(three.prefix(2)), [1, 2, 9], active: []) == nil)
        #expect(orphan(Array(three.prefix(2)), [2, 9]) == nil)
    }

    @Test func `the leadership transfer comes last`() {
        let nodes = [
            Self.node("a", is: .manager, desired: .worker, member: 1), three[1],
            Self.node("c", is: .manager, desired: .worker, member: 3), Self.node("d", is: .worker, desired: .manager),
        ]
        #expect(
            plan(nodes) == [.removeMember(node: "c", member: 3), .promote("d"), .transferLeadership(member: 2)])
    }

    @Test func `removal requires a quorum of the remaining managers`() {
        let two = Array(three.prefix(2))
        #expect(Quorum(two).survivesRemoval(of: two[1], voters: [1, 2]))
        // The third voter is no longer a manager.
        #expect(!Quorum(two).survivesRemoval(of: two[1], voters: [1, 2, 9]))
        #expect(Quorum(three).survivesRemoval(of: three[2]))
        #expect(Quorum(two).survivesRemoval(of: two[1]))
        #expect(
            !Quorum([three[0], Self.node("b", is: .manager, desired: .manager, member: 2, reachable: false)])
                .survivesRemoval(of: three[0]))
    }
}
