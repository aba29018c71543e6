import DockerAPI
import LabFakes
import Testing

@testable import LabCore

@Suite struct RecoveryTargetTests {
    private let health = RecoveryTarget(members: [
        .init(nodeID: "n1", machine: "m1", isManager: true), .init(nodeID: "n2", machine: "m2", isManager: true),
        .init(nodeID: "n3", machine: "w1", isManager: false),
    ])

    /// A healthy swarm.
    private var view: SwarmState {
        var view = SwarmState(nodes: [
            .init(id: "n1", hostname: "m1", role: .manager, isLeader: true), .init(id: "n2", hostname: "m2", role: .manager),
            .init(id: "n3", hostname: "w1", role: .worker),
        ])
        let infos: [SwarmInfo] = [.init(nodeID: "n1", managerOf: "s"), .init(nodeID: "n2", managerOf: "s"), .init(nodeID: "n3")]
        view.machines = zip(["m1", "m2", "w1"], infos).map {
            .init(name: $0, role: .none, machine: .init(name: $0, state: .running), info: $1)
        }
        return view
    }

    private func problems(_ change: (inout SwarmState) -> Void) -> [String] {
        var view = view
        change(&view)
        return health.problems(in: view)
    }

    @Test func `a healthy swarm has no problems`() {
        #expect(problems { _ in } == [])
        #expect(
            problems {
                $0.nodes[0].managerStatus?.leader = false
                $0.nodes[1].managerStatus?.leader = true
            } == [], "another leader is as good")
    }

    @Test func `each problem is reported once`() {
        #expect(problems { $0.nodes[2].status.state = "down" } == ["w1 is down"])
        #expect(problems { $0.nodes[2].status.state = "unknown" } == ["w1 is unknown"])
        #expect(problems { $0.nodes[1].managerStatus?.reachability = "unreachable" } == ["m2 is not a reachable manager"])
        #expect(problems { $0.nodes[1].managerStatus = nil } == ["m2 is not a reachable manager"])
        #expect(problems { $0.nodes[0].managerStatus?.leader = false } == ["the managers have not elected a leader"])
        #expect(problems { $0.nodes[1].managerStatus?.leader = true } == ["the managers have not elected a leader"])
        #expect(problems { _ = $0.nodes.remove(at: 2) } == ["w1 is not a node of the swarm"])
        #expect(problems { $0.status = .unreachable } == ["no manager is available"])
    }

    @Test func `a machine is back when it has its former role`() {
        #expect(view.infos.values.allSatisfy(health.includes))
        #expect(!health.includes(.init(nodeID: "n2")), "a manager that does not control the swarm yet")
        #expect(!health.includes(.init(nodeID: "other")))
        #expect(!health.includes(.init(nodeID: "n3", localNodeState: "pending")))
    }

    @Test func `a machine's own state overrides the managers' view`() {
        #expect(problems { $0.machines[2].info = nil } == ["w1 does not respond"])
        #expect(problems { $0.machines[2].info?.localNodeState = "pending" } == ["w1 is not in the swarm"])
        #expect(problems { $0.machines[2].info?.nodeID = "other" } == ["w1 is not in the swarm"])
        #expect(
            problems {
                $0.machines[2].info = nil
                $0.nodes[2].status.state = "down"
            } == ["w1 does not respond"])
    }

    @Test func `managers report on nodes outside the lab`() {
        #expect(
            problems {
                $0.machines.removeLast()
            } == [])
        #expect(
            problems {
                $0.machines.removeLast()
                $0.nodes[2].status.state = "down"
            } == ["w1 is down"])
    }
}
