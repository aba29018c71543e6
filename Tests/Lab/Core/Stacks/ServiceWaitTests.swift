import DockerAPI
import Foundation
import LabFakes
import MachineHost
import Processes
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct ServiceWaitTests {
    /// The manager says in each case that the task has run for years.
    @Test(arguments: [("c1 3600\n", false), ("c1 1\n", true), ("", true), ("c1 \n", true)])
    func onlyTheNodeCanSpareATaskItsProbation(answer: String, isWatched: Bool) async throws {
        let fixture = LabFixture(FakeFleet(onMachine: { _, _ in CommandResult(status: 0, standardOutput: Data(answer.utf8)) }))
        defer { fixture.end() }
        let text = "name: shop\nmanagers: 1"
        _ = try await fixture.up(text)
        let node = try #require(try await fixture.nodes(from: "manager-1").first)
        let meta = #""Version": {"Index": 1}, "CreatedAt": "2020-01-01T00:00:00Z", "UpdatedAt": "2020-01-01T00:00:00Z""#
        let service = """
            {"ID": "s1", \(meta), "Spec": {"Name": "web", "TaskTemplate": {}, "Mode": {"Replicated": {"Replicas": 1}}}}
            """
        let task = """
            {"ID": "t1", \(meta), "ServiceID": "s1", "NodeID": "\(node.id)", "Slot": 1, "DesiredState": "running", "Spec": {},
             "Status": {"State": "running", "Timestamp": "2020-01-01T00:00:00Z", "ContainerStatus": {"ContainerID": "c1"}}}
            """
        try fixture.fleet.swarms.state.withLock {
            $0.services = [try JSONDecoder().decode(SwarmService.self, from: Data(service.utf8))]
            $0.tasks = [try JSONDecoder().decode(SwarmTask.self, from: Data(task.utf8))]
        }
        let lab = try fixture.workspace(text)
        let elapsed: Duration = try await VirtualClock.run {
            let start = Instant.now
            var wait = ServiceWait(lab, for: .services([ServiceGoal("web", replicas: nil)]), timeout: .seconds(60))
            wait.countsEarlierTime = true
            let status = try await wait.run()
            #expect(status.isComplete)
            return start.elapsed
        }
        #expect((elapsed > .seconds(3)) == isWatched)
    }
}
