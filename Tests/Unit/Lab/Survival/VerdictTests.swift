import DockerAPI
import LabCore
import Testing

@testable import LabSurvival

@Suite struct TrialVerdictTests {
    private let down = StackState(missing: ["db": "has 0 of 1 tasks"], requestsFail: true, since: 130)

    /// Judges a power failure that began at second 100. Its requests failed for the first 4 s.
    private func verdict(whileAway: StackState, final: StackState) -> TrialVerdict {
        let result = TrialResult(.power, "worker-1", failed: 20)
        return TrialVerdict(of: result.trial, start: 100, requests: result.requests, whileAway: whileAway, final: final)
    }

    @Test func `a stack is back when its tasks run and its requests succeed`() {
        let slowTasks = verdict(whileAway: StackState(since: 109), final: StackState(since: 150))
        #expect(slowTasks.outage == .after(.seconds(4)) && slowTasks.back == .after(.seconds(9)) && slowTasks.damages.isEmpty)
        #expect(verdict(whileAway: StackState(since: 101), final: StackState()).back == .after(.seconds(3.8)))
    }

    @Test func `a service that returns only with its node waits for it`() {
        let verdict = verdict(whileAway: down, final: StackState(since: 150))
        #expect(verdict.outage == .withNode && verdict.back == .withNode)
        #expect(verdict.damages == [Damage(kind: .waiting, service: "db", text: "db waits for worker-1")])
    }

    @Test func `a service that does not return is down`() {
        let verdict = verdict(whileAway: down, final: down)
        #expect(verdict.outage == .never && verdict.back == .never)
        #expect(verdict.damages == [Damage(kind: .down, service: "db", text: "db has 0 of 1 tasks")])
    }

    @Test func `a missing task is no outage while the requests succeed`() {
        let degraded = StackState(missing: ["web": "has 1 of 2 tasks"])
        let verdict = verdict(whileAway: degraded, final: degraded)
        #expect(verdict.outage == .after(.seconds(4)) && verdict.back == .never)
    }

    @Test func `only the loss of half of the managers ends the quorum`() {
        #expect(Trial(kind: .power, subject: "m1").keepsQuorum(of: ["m1", "m2", "m3"]))
        #expect(!Trial(kind: .power, subject: "m1").keepsQuorum(of: ["m1", "m2"]))
        #expect(Trial(kind: .power, subject: "w1").keepsQuorum(of: ["m1"]))
        #expect(Trial(kind: .drain, subject: "m1").keepsQuorum(of: ["m1"]))
    }
}

@Suite struct RecoveryCriteriaTests {
    private let criteria: RecoveryCriteria

    init() throws {
        criteria = RecoveryCriteria(services: try Project(web: "init: true").services, stablePeriod: 3, startTime: .seconds(5))
    }

    /// Returns the recovery of a swarm in which nothing has happened since second 10.
    private func recovery(isRunning: Bool) -> Recovery {
        let task = SwarmTask(
            id: "t", spec: TaskSpec(), serviceID: "s", slot: 1, nodeID: "n", status: .init(state: "running"),
            desiredState: "running")
        let sample = SwarmState(
            nodes: [SwarmNode(id: "n", hostname: "n", role: .manager)],
            services: [SwarmService(id: "s", spec: ServiceSpec(name: "shop_web"))], tasks: isRunning ? [task] : [])
        var recovery = Recovery(.init(tasks: ["shop_web": 1]), at: 10)
        recovery.observe(sample, at: 10)
        return recovery
    }

    @Test func `a stack is back only after the stable period`() {
        #expect(criteria.progress(of: recovery(isRunning: true), failing: [], at: 12.9) == .stabilizing)
        #expect(criteria.progress(of: recovery(isRunning: true), failing: [], at: 13) == .ended(StackState(since: 10)))
    }

    @Test func `a running service gets time to respond`() {
        #expect(criteria.progress(of: recovery(isRunning: true), failing: ["web"], at: 50) == .recovering)
        let state = StackState(missing: ["web": "runs, but does not answer"], requestsFail: true, since: 10)
        #expect(criteria.progress(of: recovery(isRunning: true), failing: ["web"], at: 50.1) == .ended(state))
    }

    @Test func `a task that does not answer inside the network is not back`() {
        #expect(criteria.progress(of: recovery(isRunning: true), failing: [], silent: ["web"], at: 50) == .recovering)
        let state = StackState(missing: ["web": "runs, but does not answer"], since: 10)
        #expect(criteria.progress(of: recovery(isRunning: true), failing: [], silent: ["web"], at: 50.1) == .ended(state))
    }

    @Test func `a lost node returns soon if a service is bound to it, although another one keeps starting`() throws {
        let services = try Project("services: {db: {image: a}, web: {image: b}}").services
        let tasks = [("db", "pending", "no suitable node"), ("web", "starting", nil)].map { service, state, error in
            SwarmTask(
                id: service, spec: TaskSpec(), serviceID: service, slot: 1, nodeID: nil,
                status: .init(state: state, error: error),
                desiredState: "running")
        }
        let sample = SwarmState(
            nodes: [], services: services.map { SwarmService(id: $0.name, spec: ServiceSpec(name: $0.fullName)) }, tasks: tasks)
        var recovery = Recovery(.init(tasks: ["shop_db": 1, "shop_web": 1], lostNode: "n"), at: 0)
        for second in 0...9 { recovery.observe(sample, at: Double(second)) }
        let criteria = RecoveryCriteria(services: services, stablePeriod: 3, startTime: .seconds(5))
        let state = StackState(missing: ["db": "has 0 of 1 tasks: no suitable node"], since: 9)
        #expect(criteria.progress(of: recovery, failing: [], at: 9) == .ended(state))
    }

    @Test func `an idle swarm that lacks a task has given up`() {
        #expect(criteria.progress(of: recovery(isRunning: false), failing: [], at: 16) == .recovering)
        let state = StackState(missing: ["web": "has 0 of 1 tasks: the swarm starts no new one"], since: 10)
        #expect(criteria.progress(of: recovery(isRunning: false), failing: [], at: 16.1) == .ended(state))
    }
}
