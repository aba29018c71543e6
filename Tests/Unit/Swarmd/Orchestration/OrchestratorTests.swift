import DockerAPI
import SwarmModel
import Testing

@testable import Orchestration

/// A leader, its store, and nodes whose tasks only change state when the test says so.
struct Harness {
    var orchestrator: Orchestrator
    var service: Service
    var tasks: [String: TaskRecord] = [:]
    var now = Fixture.start

    init(_ service: Service, nodes: [String] = ["a", "b", "c"]) {
        var serial = 0
        orchestrator = Orchestrator {
            serial += 1
            return "t\(serial)"
        }
        self.service = service
        for node in nodes { orchestrator.put(Fixture.node(node)) }
        orchestrator.put(service)
        decide()
    }

    mutating func decide() { apply(orchestrator.decide(now: now)) }

    mutating func apply(_ changes: [Change]) {
        for change in changes {
            switch change {
            case .create(let task), .update(let task): tasks[task.id] = task
            case .deleteTask(let id): tasks[id] = nil
            case .service(let changed): service = changed
            case .deleteService, .peer, .removePeer: break
            }
        }
    }

    /// Reports a task's state like an agent.
    mutating func report(_ id: String, _ state: TaskState) {
        guard var task = tasks[id] else { return }
        task.status = TaskRecord.Status(state: state, timestamp: now, message: "")
        if state == .running { task.startedAt = now }
        tasks[id] = task
        orchestrator.put(task, now: now)
        decide()
    }

    /// Lets all agents reach the desired state of their tasks.
    mutating func settle() {
        for _ in 0..<5 {
            for task in tasks.values.sorted(by: { $0.id < $1.id }) where !task.status.state.isTerminal && task.nodeID != nil {
                if task.desiredState > .running {
                    report(task.id, .shutdown)
                } else if task.desiredState == .running, task.status.state != .running {
                    report(task.id, .running)
                }
            }
        }
    }

    mutating func wait(_ time: Duration) {
        now = now + time
        decide()
    }

    mutating func update(_ change: (inout ServiceSpec) -> Void) {
        service.previousSpec = service.spec
        change(&service.spec)
        service.specVersion += 1
        service.updateStatus = nil
        orchestrator.put(service)
        decide()
    }

    /// Goes back to the former spec, like `docker service rollback`.
    mutating func rollBack() {
        guard let previous = service.previousSpec else { return }
        (service.spec, service.previousSpec) = (previous, service.spec)
        service.specVersion += 1
        service.updateStatus = SwarmService.UpdateStatus(state: "rollback_started", startedAt: now, message: "")
        orchestrator.put(service)
        decide()
    }

    func wanted(_ state: TaskState? = nil) -> [TaskRecord] {
        tasks.values.filter { $0.desiredState <= .complete && (state == nil || $0.status.state == state) }
            .sorted { ($0.slot ?? 0, $0.id) < ($1.slot ?? 0, $1.id) }
    }
}

@Suite struct OrchestratorTests {
    @Test func `tasks of a new service are spread over the nodes`() {
        let harness = Harness(Fixture.service("web", Fixture.replicated(3)))
        #expect(harness.wanted().map(\.slot) == [1, 2, 3])
        #expect(Set(harness.wanted().compactMap(\.nodeID)) == ["a", "b", "c"])
        #expect(harness.wanted().allSatisfy { $0.status.state == .assigned && $0.desiredState == .running })
    }

    /// A rollback can start in the same decision that creates another task.
    @Test func `each decision changes a task only once`() {
        var service = Fixture.service("web", Fixture.replicated(4))
        service.spec.updateConfig = UpdateConfig(parallelism: 1, failureAction: "rollback", monitor: 5_000_000_000)
        var harness = Harness(service)
        harness.settle()
        var rounds = 0
        for round in 0..<40 {
            if round % 10 == 0 { harness.update { $0.taskTemplate.forceUpdate = UInt64(round + 1) } }
            for task in harness.wanted() where task.specVersion > 1 && !task.status.state.isTerminal && round % 3 == 0 {
                harness.orchestrator.put(failed(task, harness.now), now: harness.now)
            }
            harness.now = harness.now + .seconds(1)
            let changes = harness.orchestrator.decide(now: harness.now)
            #expect(Set(changes.map(\.id)).count == changes.count, "\(changes.map(\.id))")
            rounds += changes.isEmpty ? 0 : 1
            harness.apply(changes)
            harness.settle()
        }
        #expect(rounds > 5)
    }

    private func failed(_ task: TaskRecord, _ now: Timestamp) -> TaskRecord {
        var task = task
        task.status = TaskRecord.Status(state: .failed, timestamp: now, message: "")
        return task
    }

    @Test func `a failed task is replaced after the restart delay`() throws {
        var harness = Harness(Fixture.service("web", Fixture.replicated(1)))
        harness.settle()
        let first = try #require(harness.wanted().first)
        harness.report(first.id, .failed)
        let next = try #require(harness.wanted().first)
        #expect(next.id != first.id && next.slot == 1 && next.desiredState == .ready)
        #expect(harness.tasks[first.id]?.desiredState == .shutdown)
        harness.wait(.milliseconds(4900))
        #expect(harness.wanted().first?.desiredState == .ready)
        #expect(harness.orchestrator.wake == Fixture.start + .seconds(5))
        harness.wait(.milliseconds(100))
        #expect(harness.wanted().first?.desiredState == .running)
    }

    @Test(arguments: [
        ("none", TaskState.failed, 0), ("on-failure", .complete, 0), ("on-failure", .failed, 1), ("any", .complete, 1),
    ])
    func `the restart condition is respected`(_ condition: String, _ end: TaskState, _ expected: Int) throws {
        var harness = Harness(
            Fixture.service(
                "web", Fixture.replicated(1), TaskSpec(restartPolicy: RestartPolicy(condition: condition, delay: 0))))
        harness.settle()
        harness.report(try #require(harness.wanted().first).id, end)
        harness.wait(.seconds(100))
        #expect(harness.wanted().count == expected)
    }

    @Test(arguments: [("none", "stop-first", 0), ("none", "start-first", 0), ("on-failure", "stop-first", 1)])
    func `the restart condition also holds for the tasks of a drained node`(_ condition: String, _ order: String, _ expected: Int)
        throws
    {
        var service = Fixture.service("web", Fixture.replicated(1), TaskSpec(restartPolicy: RestartPolicy(condition: condition)))
        service.spec.updateConfig = UpdateConfig(order: order)
        var harness = Harness(service)
        harness.settle()
        let first = try #require(harness.wanted().first)
        harness.orchestrator.put(Fixture.node(try #require(first.nodeID), availability: .drain))
        harness.wait(.seconds(100))
        #expect(harness.tasks[first.id]?.desiredState == .shutdown && harness.wanted().count == expected)
    }

    @Test func `a task restarts at most as often as allowed`() {
        var harness = Harness(
            Fixture.service("web", Fixture.replicated(1), TaskSpec(restartPolicy: RestartPolicy(delay: 0, maxAttempts: 2))))
        for _ in 0..<10 {
            for task in harness.wanted() { harness.report(task.id, .failed) }
            harness.wait(.seconds(1))
        }
        #expect(harness.wanted().isEmpty)
        #expect(harness.tasks.count == 3)
    }

    @Test func `an update replaces one task at a time`() throws {
        var harness = Harness(Fixture.service("web", Fixture.replicated(3)))
        harness.settle()
        harness.update { $0.taskTemplate.container?.image = "nginx" }
        #expect(harness.service.updateStatus?.state == "updating")
        #expect(harness.wanted(.running).count == 2)
        let next = try #require(harness.wanted().first { $0.specVersion == 2 })
        // It waits until the old task has stopped.
        #expect(next.desiredState == .ready)
        for count in 1...3 {
            harness.settle()
            #expect(harness.wanted().count { $0.specVersion == 2 } >= count)
        }
        harness.settle()
        #expect(harness.wanted(.running).allSatisfy { $0.specVersion == 2 })
        #expect(harness.service.updateStatus?.state == "updating")
        harness.wait(.seconds(6))
        #expect(harness.service.updateStatus?.state == "completed")
        #expect(harness.service.updateStatus?.message == "update completed")
    }

    @Test func `a failed update is paused and names the failed task`() throws {
        var harness = Harness(Fixture.service("web", Fixture.replicated(3)))
        harness.settle()
        harness.update { $0.taskTemplate.container?.image = "broken" }
        harness.report(try #require(harness.tasks.values.first { $0.desiredState == .shutdown }).id, .shutdown)
        let broken = try #require(harness.wanted().first { $0.specVersion == 2 })
        harness.report(broken.id, .failed)
        #expect(harness.service.updateStatus?.state == "paused")
        #expect(
            harness.service.updateStatus?.message == "update paused due to failure or early termination of task \(broken.id)")
        harness.wait(.seconds(60))
        #expect(harness.wanted(.running).count { $0.specVersion == 1 } == 2)
    }

    @Test func `a failed update is rolled back if configured`() throws {
        var harness = Harness(Fixture.service("web", Fixture.replicated(2)))
        harness.settle()
        harness.update {
            $0.taskTemplate.container?.image = "broken"
            $0.updateConfig = UpdateConfig(parallelism: 1, failureAction: "rollback")
        }
        func endpoint(_ port: UInt32) -> SwarmService.Endpoint { .init(ports: [PortConfig(target: 80, published: port)]) }
        (harness.service.endpoint, harness.service.previousEndpoint) = (endpoint(8081), endpoint(8080))
        harness.orchestrator.put(harness.service)
        harness.report(try #require(harness.wanted().first { $0.specVersion == 2 }).id, .rejected)
        #expect(harness.service.updateStatus?.state == "rollback_started")
        #expect(harness.service.spec.taskTemplate.container?.image == "busybox")
        #expect(harness.service.previousSpec == nil)
        #expect(harness.service.endpoint == endpoint(8080) && harness.service.previousEndpoint == nil)
        for _ in 0..<4 {
            harness.settle()
            harness.wait(.seconds(6))
        }
        #expect(harness.service.updateStatus?.message == "rollback completed")
        #expect(harness.wanted(.running).map { $0.spec.container?.image } == ["busybox", "busybox"])
    }

    @Test func `scaling down removes tasks from the fullest node`() {
        var harness = Harness(Fixture.service("web", Fixture.replicated(4)), nodes: ["a", "b"])
        harness.settle()
        harness.orchestrator.put(Fixture.node("c"))
        harness.update { $0.mode = Fixture.replicated(2) }
        #expect(harness.wanted().compactMap(\.nodeID).sorted() == ["a", "b"])
        harness.settle()
        #expect(harness.tasks.count == 2)
    }

    @Test func `a global service runs on every suitable node`() {
        var service = Fixture.service("agent", ServiceMode(global: .init()))
        service.spec.taskTemplate.placement = Placement(constraints: ["node.labels.zone==east"])
        var harness = Harness(service, nodes: ["a"])
        #expect(harness.wanted().isEmpty)
        harness.orchestrator.put(Fixture.node("b", labels: ["zone": "east"]))
        harness.orchestrator.put(Fixture.node("c", labels: ["zone": "east"], availability: .pause))
        harness.decide()
        #expect(harness.wanted().map(\.nodeID) == ["b"])
        harness.orchestrator.put(Fixture.node("b", labels: ["zone": "west"]))
        harness.decide()
        #expect(harness.wanted().isEmpty)
    }

    @Test(arguments: [ServiceMode(global: .init()), ServiceMode(globalJob: .init())])
    func `a global service says why a node cannot run it`(mode: ServiceMode) {
        let placement = Placement(platforms: [SwarmNode.Platform(architecture: "x86_64", os: "windows")])
        let harness = Harness(Fixture.service("agent", mode, TaskSpec(placement: placement)), nodes: ["a"])
        #expect(harness.tasks.values.map(\.status.error) == ["unsupported platform on 1 node"])
    }

    @Test func `a global task that does not fit its node reserves nothing`() {
        var harness = Harness(Fixture.service("huge", ServiceMode(global: .init()), Self.reserving(cpus: 99)), nodes: ["a"])
        harness.orchestrator.put(Fixture.service("web", Fixture.replicated(1), Self.reserving(cpus: 1)))
        harness.decide()
        #expect(harness.tasks.values.filter { $0.status.state == .assigned }.map(\.serviceID) == ["web"])
    }

    @Test func `a node that has shrunk still takes tasks without reservations`() {
        var harness = Harness(Fixture.service("large", Fixture.replicated(1), Self.reserving(cpus: 4)), nodes: ["a"])
        harness.orchestrator.put(Fixture.node("a", cpus: 2))
        harness.orchestrator.put(Fixture.service("web"))
        harness.decide()
        #expect(harness.tasks.values.map(\.status.state) == [.assigned, .assigned])
    }

    private static func reserving(cpus: Int64) -> TaskSpec {
        TaskSpec(resources: ResourceRequirements(reservations: .init(nanoCPUs: cpus * 1_000_000_000)))
    }

    @Test func `a task obeys the present constraints of its service, unless its node is paused`() throws {
        let placement = Placement(constraints: ["node.labels.old==1"])
        var harness = Harness(Fixture.service("db", Fixture.replicated(1), TaskSpec(placement: placement)), nodes: [])
        harness.orchestrator.put(Fixture.node("a", labels: ["old": "1", "new": "1"]))
        harness.decide()
        harness.settle()
        let task = try #require(harness.wanted(.running).first)
        harness.orchestrator.put(Fixture.node("a", availability: .pause))
        harness.decide()
        #expect(harness.wanted().map(\.id) == [task.id])

        harness.orchestrator.put(Fixture.node("a", labels: ["old": "1", "new": "1"]))
        harness.update { $0.taskTemplate.placement?.constraints = ["node.labels.new==1"] }
        harness.orchestrator.put(Fixture.node("a", labels: ["new": "1"]))
        harness.decide()
        #expect(harness.wanted().map(\.id) == [task.id])

        harness.orchestrator.put(Fixture.node("a"))
        harness.decide()
        #expect(harness.tasks[task.id]?.status.error == "assigned node no longer meets constraints")
    }

    @Test func `a failed task of a global service returns when its node is no longer paused`() throws {
        var harness = Harness(Fixture.service("agent", ServiceMode(global: .init())), nodes: ["a"])
        harness.settle()
        harness.orchestrator.put(Fixture.node("a", availability: .pause))
        harness.report(try #require(harness.wanted().first).id, .failed)
        #expect(harness.wanted().isEmpty)
        harness.orchestrator.put(Fixture.node("a"))
        harness.decide()
        #expect(harness.wanted().map(\.nodeID) == ["a"])
    }

    @Test func `a job respects its concurrency limit and completes`() {
        var service = Fixture.service(
            "job", ServiceMode(replicatedJob: .init(maxConcurrent: 2, totalCompletions: 5)))
        service.jobIteration = 1
        var harness = Harness(service)
        var most = 0
        for _ in 0..<10 {
            let active = harness.wanted().filter { !$0.status.state.isTerminal }
            most = max(most, active.count)
            if let task = active.first { harness.report(task.id, .complete) }
        }
        #expect(most == 2)
        #expect(harness.wanted(.complete).map(\.slot) == [0, 1, 2, 3, 4])
    }

    @Test func `a job that runs again keeps all its tasks`() {
        var service = Fixture.service("job", ServiceMode(replicatedJob: .init(maxConcurrent: 1, totalCompletions: 1)))
        service.jobIteration = 0
        var harness = Harness(service)
        harness.orchestrator.history = 3
        for run in 1...5 {
            for task in harness.wanted() where !task.status.state.isTerminal { harness.report(task.id, .complete) }
            #expect(harness.wanted(.complete).count == run)
            harness.service.jobIteration = UInt64(run)
            harness.update { $0.taskTemplate.forceUpdate = UInt64(run) }
            #expect(harness.wanted().count { !$0.status.state.isTerminal } == 1)
        }
    }

    @Test func `a removed service is deleted after its last task`() {
        var harness = Harness(Fixture.service("web", Fixture.replicated(2)))
        harness.settle()
        harness.service.isRemoved = true
        harness.orchestrator.put(harness.service)
        harness.decide()
        #expect(harness.tasks.values.allSatisfy { $0.desiredState == .remove })
        harness.settle()
        #expect(harness.tasks.isEmpty)
    }

    @Test
    func `a rejected task is also replaced only after the delay`() {
        var harness = Harness(Fixture.service("web"))
        harness.report("t1", .rejected)
        #expect(harness.tasks.count == 2)
        for attempt in 2...3 {
            harness.report("t\(attempt)", .rejected)
            harness.wait(.seconds(4))
            #expect(harness.tasks.count == attempt)
            harness.wait(.seconds(1))
            #expect(harness.tasks.count == attempt + 1)
        }
    }

    @Test
    func `setting the clock back causes no duplicate tasks`() throws {
        var service = Fixture.service("web", Fixture.replicated(1))
        service.spec.updateConfig = UpdateConfig(order: "start-first")
        var harness = Harness(service)
        harness.settle()
        let old = try #require(harness.tasks.values.first)
        harness.now = harness.now + .seconds(-3600)
        var drained = Fixture.node(try #require(old.nodeID))
        drained.spec.availability = Availability.drain.rawValue
        harness.orchestrator.put(drained)
        for _ in 0..<5 {
            harness.decide()
            // Any change triggers a new reconciliation.
            harness.service.spec.labels = ["look": "\(harness.tasks.count)"]
            harness.orchestrator.put(harness.service)
            harness.now = harness.now + .seconds(1)
        }
        #expect(harness.tasks.count == 2, "a single replacement")
        let new = try #require(harness.tasks.values.first { $0.id != old.id })
        #expect(new.createdAt > old.createdAt)
        harness.report(new.id, .running)
        #expect(harness.tasks[old.id]?.desiredState == .shutdown)
        #expect(harness.tasks[old.id]?.updatedAt == old.updatedAt)
        harness.service.specVersion += 1
        harness.service.spec.taskTemplate.forceUpdate = 1
        harness.orchestrator.put(harness.service)
        harness.decide()
        #expect(harness.service.updatedAt == service.updatedAt)
    }
}
