import Testing

@testable import LabCore
@testable import LabFile

/// The choice of what to restore and run, without machines.
@Suite struct RouteTests {
    private static let file = """
        name: t
        machines: {a: none}
        setup: [{on: a, run: one}, {on: a, run: two}]
        steps: [{on: a, run: x}, {on: a, run: y}, {on: a, run: z}]
        """

    private static func key(_ text: String) -> StepKey {
        var key = StepKey()
        key.add("input", text)
        return key
    }

    /// The machines, two set-up steps, and another second step on a branch of its own.
    private let records = [
        StepRecord(id: 1, key: key("machines")), StepRecord(id: 2, parent: 1, key: key("one")),
        StepRecord(id: 3, parent: 2, key: key("two")), StepRecord(id: 4, parent: 2, key: key("other")),
    ]

    private func plan(isLight: Bool = false) throws -> Plan {
        var settings = LabSettings()
        settings.isLight = isLight
        var plan = Plan(try #require(TopologyReader.read(Self.file).topology), settings: settings)
        plan.expect(Self.key("one"), at: .setup(1), checking: .known)
        plan.expect(Self.key("two"), at: .setup(2), checking: .known)
        for number in 1...3 { plan.expect(ScenarioRecord.key(ofRun: "this"), at: .step(number), checking: .possible) }
        return plan
    }

    private func snapshot(_ name: String, _ kind: Snapshot.Kind = .step, record: Int = 3, step: Int = 0, run: String = "this")
        -> Snapshot
    {
        let scenario = ScenarioRecord(progress: .init(step: step, name: ""), key: ScenarioRecord.key(ofRun: run))
        let history = History(lastRecord: record, scenario: scenario)
        return Snapshot(name: name, kind: kind, storedName: name, machines: [], history: history, isComplete: true)
    }

    @Test func `routes start at the nearest snapshot, and end with new machines`() throws {
        let plan = try plan()
        let snapshots = [snapshot("start"), snapshot("beyond", step: 3), snapshot("near", step: 1), snapshot("early", record: 2)]
        let routes = plan.routes(to: .step(2), from: snapshots, records: records, under: plan.resetRules)
        #expect(routes.map { $0.snapshot?.name } == ["near", "start", "early", nil])
        #expect(routes[0].steps == [.step(2)])
        #expect(routes[2].steps == [.setup(2), .step(1), .step(2)])
        #expect(routes[3].steps == [.machines, .setup(1), .setup(2), .step(1), .step(2)])
        #expect(routes.map(\.savePoints) == [[.step(2)], [.step(2)], [.setup(2), .step(2)], [.step(2)]])
    }

    @Test func `a snapshot at the target needs no step`() throws {
        let plan = try plan()
        let end = snapshot("end", step: 3)
        #expect(
            plan.routes(to: .step(3), from: [end], records: records, under: plan.resetRules)[0] == Route(snapshot: end, steps: [])
        )
    }

    @Test func `snapshots that do not match the plan are never restored`() throws {
        let plan = try plan()
        var incomplete = snapshot("incomplete")
        incomplete.isComplete = false
        let snapshots = [
            incomplete, snapshot("of another run", step: 2, run: "that"), snapshot("of another set-up", record: 4),
            snapshot("without the whole set-up", record: 2, step: 1), snapshot("of the user", .manual),
            snapshot("pristine", .cache),
        ]
        #expect(plan.routes(to: .step(3), from: snapshots, records: records, under: plan.resetRules).map(\.snapshot) == [nil])
    }

    @Test func `machines without saved memory repeat steps that a reboot would undo`() throws {
        let plan = try plan(isLight: true)
        let snapshots = [snapshot("disks", step: 3), snapshot("restart", .restart, step: 3)]
        let routes = plan.routes(to: .step(3), from: snapshots, records: records, under: plan.resetRules)
        #expect(routes.map(\.snapshot) == [nil])
        #expect(routes[0].savePoints.isEmpty)
    }

    @Test func `the cache resumes before the first step that has changed`() throws {
        var plan = try plan()
        plan.expect(Self.key("edited"), at: .setup(2), checking: .known)
        let snapshots = (1...3).map { snapshot("cache-\($0)", .cache, record: $0) }
        let route = plan.routes(to: .start, from: snapshots, records: records, under: Plan.cacheRules)[0]
        #expect(route.snapshot?.name == "cache-2")
        #expect(route.steps == [.setup(2)])
        let mismatch = plan.mismatch(with: CompletedStep.all(in: snapshots[2].history, records: records))
        #expect(mismatch?.description == "in step 2 of the set-up, input has changed")
    }
}
