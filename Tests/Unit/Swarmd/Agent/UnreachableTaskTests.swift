import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmAgent

/// The tasks of other nodes that a worker of a faithful swarm hides for a while.
@Suite struct UnreachableTaskTests {
    private actor RecordingDataPlane: DataPlane {
        private(set) var readyTasks: [String] = []

        func run() async {}
        func update(_ networks: NodeNetworks) { readyTasks = networks.endpoints.values.filter(\.isReady).map(\.taskID).sorted() }
        func endpoints(of task: TaskRecord) async throws -> [ContainerEndpoint]? { [] }
        func drain(_ taskID: String) async {}
        func removeAll() async {}
    }

    private let plane = RecordingDataPlane()

    private func assignments(isComplete: Bool) -> Assignments {
        var networks = NodeNetworks()
        networks.add(network: "front", 1)
        networks.add(task: "own", of: "web", on: WorkerFixture.node, in: "front", "10.0.1.11")
        networks.add(task: "second", of: "web", on: "second", in: "front", "10.0.1.12")
        networks.add(task: "third", of: "web", on: "third", in: "front", "10.0.1.13")
        var assignments = Assignments(isComplete: isComplete)
        assignments.network = NetworkChanges(from: NodeNetworks(), to: networks)
        return assignments
    }

    private func desiredState(isolated: Set<String> = []) -> DesiredNodeState {
        var state = DesiredNodeState(role: .worker, renewsCertificate: false, managers: [:], roots: "")
        state.isolatedNodes = isolated
        return state
    }

    @Test func `tasks that were assigned during an isolation return after it`() async throws {
        try await WorkerFixture.with(networks: plane) { fixture in
            await fixture.worker.follow(desiredState(isolated: [WorkerFixture.node]))
            await fixture.worker.apply(assignments(isComplete: true))
            #expect(await plane.readyTasks == ["own"])
            await fixture.worker.follow(desiredState(isolated: ["second"]))
            #expect(await plane.readyTasks == ["own", "third"])
            await fixture.worker.follow(desiredState())
            #expect(await plane.readyTasks == ["own", "second", "third"])
        }
    }

    @Test func `the tasks of a silent leader return, even if an assignment came meanwhile`() async throws {
        try await WorkerFixture.with(networks: plane) { fixture in
            await fixture.worker.follow(desiredState())
            await fixture.worker.apply(assignments(isComplete: true))
            await fixture.worker.avoid(silentLeader: "second")
            await fixture.worker.apply(assignments(isComplete: false))
            #expect(await plane.readyTasks == ["own", "third"])
            await fixture.worker.forgetSilentLeader()
            #expect(await plane.readyTasks == ["own", "second", "third"])
        }
    }
}
