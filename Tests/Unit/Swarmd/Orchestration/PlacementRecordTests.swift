import SwarmModel
import Testing

@testable import DockerAPI
@testable import Orchestration

@Suite struct PlacementRecordTests {
    private func scheduler(_ nodes: [Node], records: Bool = true) -> Scheduler {
        var scheduler = Scheduler(recordsPlacements: records)
        for node in nodes { scheduler.put(node) }
        return scheduler
    }

    /// Returns the verdicts on all nodes, for each task.
    private func verdicts(_ template: TaskSpec = TaskSpec(), tasks: Int, on scheduler: inout Scheduler, name: String = "web")
        -> [[TaskPlacement.Verdict]]
    {
        _ = scheduler.place(Fixture.tasks(Fixture.service(name, Fixture.replicated(1), template), tasks), now: Fixture.start)
        return scheduler.drainPlacements().map { $0.candidates.map(\.verdict) }
    }

    private func template(memory: Int64? = nil, constraints: [String] = [], spread: String? = nil) -> TaskSpec {
        var template = TaskSpec()
        template.resources = ResourceRequirements(reservations: .init(memoryBytes: memory))
        template.placement = Placement(
            constraints: constraints, preferences: spread.map { [.init(spread: .init(descriptor: $0))] })
        return template
    }

    @Test func `a tie is a tie, and a lower rank has its criterion`() {
        var scheduler = scheduler(["a", "b", "c"].map { Fixture.node($0) })
        #expect(verdicts(tasks: 2, on: &scheduler) == [[.chosen, .tied, .tied], [.outranked(.serviceTasks), .chosen, .tied]])
        #expect(verdicts(tasks: 1, on: &scheduler, name: "api") == [[.outranked(.allTasks), .outranked(.allTasks), .chosen]])
    }

    @Test func `a pending task has all that each node lacks`() {
        let nodes = [
            Fixture.node("a", memory: 100, labels: ["disk": "ssd"]), Fixture.node("b", memory: 50, availability: .drain),
        ]
        var scheduler = scheduler(nodes)
        let constraint = "node.labels.disk==ssd"
        let second = verdicts(template(memory: 60, constraints: [constraint]), tasks: 2, on: &scheduler).last
        #expect(
            second == [
                .rejected([.memory(wantedBytes: 60, free: 40)]),
                .rejected([.availability("drain"), .constraint(constraint), .memory(wantedBytes: 60, free: 50)]),
            ])
    }

    @Test func `an empty node loses to a preference`() {
        let zones = [("a", "east"), ("b", "east"), ("c", "west")]
        var scheduler = scheduler(zones.map { Fixture.node($0, labels: ["zone": $1]) })
        let behind = TaskPlacement.Verdict.outranked(.preference(label: "node.labels.zone", value: "east", tasks: 1, fewest: 0))
        #expect(verdicts(template(spread: "node.labels.zone"), tasks: 2, on: &scheduler).last == [behind, behind, .chosen])
    }

    @Test(arguments: 1...40) func `the record changes no decision, and has a reason for each rejection`(size: Int) {
        let nodes = (0..<size % 7 + 1).map { index in
            Fixture.node("n\(index)", memory: Int64(100 + index * size % 250), labels: ["zone": "\(index * size % 3)"])
        }
        var recording = scheduler(nodes)
        var silent = scheduler(nodes, records: false)
        let templates = [template(memory: 70, spread: "node.labels.zone"), template(constraints: ["node.labels.zone!=1"])]
        for (index, template) in templates.enumerated() {
            let tasks = Fixture.tasks(Fixture.service("s\(index)", Fixture.replicated(1), template), size)
            #expect(recording.place(tasks, now: Fixture.start) == silent.place(tasks, now: Fixture.start))
        }
        let placements = recording.drainPlacements()
        #expect(placements.count == 2 * size && silent.drainPlacements().isEmpty)
        #expect(!placements.flatMap(\.candidates).contains { $0.verdict == .rejected([]) })
    }
}
