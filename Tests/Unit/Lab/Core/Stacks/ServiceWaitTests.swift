import DockerAPI
import Foundation
import LabFakes
import MachineHost
import Processes
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct ServiceWaitTests {
    private static let labFile = "name: shop\nmanagers: 1"

    /// Returns a lab with the service `web`, whose one task has had its state for years.
    private func lab(in fixture: LabFixture, state: String, template: String = "{}") async throws -> Workspace {
        _ = try await fixture.up(Self.labFile)
        let node = try #require(try await fixture.nodes(from: "manager-1").first)
        let meta = #""Version": {"Index": 1}, "CreatedAt": "2020-01-01T00:00:00Z", "UpdatedAt": "2020-01-01T00:00:00Z""#
        let service = """
            {"ID": "s1", \(meta), "Spec": {"Name": "web", "TaskTemplate": \(template), "Mode": {"Replicated": {"Replicas": 1}}}}
            """
        let task = """
            {"ID": "t1", \(meta), "ServiceID": "s1", "NodeID": "\(node.id)", "Slot": 1, "DesiredState": "running", "Spec": {},
             "Status": {"State": "\(state)", "Timestamp": "2020-01-01T00:00:00Z", "ContainerStatus": {"ContainerID": "c1"}}}
            """
        try fixture.fleet.swarms.state.withLock {
            $0.services = [try JSONDecoder().decode(SwarmService.self, from: Data(service.utf8))]
            $0.tasks = [try JSONDecoder().decode(SwarmTask.self, from: Data(task.utf8))]
        }
        return try fixture.workspace(Self.labFile)
    }

    private func fixture(answering answer: String) -> LabFixture {
        LabFixture(FakeFleet(onMachine: { _, _ in CommandResult(status: 0, standardOutput: Data(answer.utf8)) }))
    }

    @Test(arguments: [("c1 3600\n", false), ("c1 1\n", true), ("", true), ("c1 \n", true)])
    func onlyTheNodeCanSpareATaskItsProbation(answer: String, isWatched: Bool) async throws {
        let fixture = fixture(answering: answer)
        defer { fixture.end() }
        let lab = try await lab(in: fixture, state: "running")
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

    @Test(arguments: [
        ("c1 fine\n", nil), ("c1 removed\n", nil), ("c1 unhealthy\n", "its health check fails"),
        ("", "the engine of manager-1 does not say"),
    ])
    func onlyTheNodeCanTellThatATaskHasFinished(answer: String, reason: String?) async throws {
        let fixture = fixture(answering: answer)
        defer { fixture.end() }
        let lab = try await lab(in: fixture, state: "complete", template: #"{"RestartPolicy": {"Condition": "on-failure"}}"#)
        let status: StackStatus = try await VirtualClock.run {
            var wait = ServiceWait(lab, for: .services([ServiceGoal("web", replicas: nil)]), timeout: .seconds(5))
            return try await wait.run()
        }
        let service = try #require(status.services.first)
        #expect(service.hasFinished == (reason == nil))
        #expect(reason.map { service.reason?.contains($0) == true } ?? service.isComplete)
    }

    @Test(arguments: [("c1 fine\n", nil), ("c1 unhealthy\n", "unhealthy container"), ("", "`manager-1`")])
    func aLessonAlsoAsksTheNodeOfAFinishedTask(answer: String, reason: String?) async throws {
        let fixture = fixture(answering: answer)
        defer { fixture.end() }
        _ = try await lab(in: fixture, state: "complete", template: #"{"RestartPolicy": {"Condition": "on-failure"}}"#)
        let lesson = try fixture.workspace(Self.labFile + "\nsteps: [{text: x, check: {service: web}}]")
        let goal = try #require(lesson.topology.steps[0].exercise?.checks[0].goal)
        let message = try await GoalCheck(lab: lesson, goal: goal).difference()?.message["en"]
        #expect(reason.map { message?.contains($0) == true } ?? (message == nil), "\(message ?? "reached")")
    }

    /// The host name of a node may be that of another machine, and its address may be one that `lab` has not given out.
    @Test(arguments: [("192.168.99.10", "b", "a"), ("10.10.0.10", "b", "a"), ("172.16.0.1", "b", "b"), ("172.16.0.1", "c", nil)])
    func aNodeIsFoundByEachAddressAndThenByItsName(address: String, hostname: String, machine: String?) async throws {
        let fixture = fixture(answering: "")
        defer { fixture.end() }
        let lab = try await lab(in: fixture, state: "complete")
        let sample = try #require(await SwarmState(fromManagerOf: lab))
        var node = try #require(sample.nodes.first)
        node.status.address = address
        node.description.hostname = hostname
        var first = FleetMachine(name: "a", state: .running, address: "192.168.99.10")
        first.furtherAddresses = ["10.10.0.10"]
        let inquiry = ContainerInquiry(lab: lab, nodes: [node], machines: [FleetMachine(name: "b", state: .running), first])
        #expect(inquiry.machine(of: try #require(sample.tasks.first))?.name == machine)
    }
}
