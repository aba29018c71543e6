import DockerAPI
import Foundation
import LabFile
import Testing

@testable import LabCore

struct StackStatusTests {
    private func service(_ replicas: UInt64 = 1, restart: String? = nil) -> SwarmService {
        var spec = ServiceSpec()
        spec.name = "web"
        spec.mode = .init(replicated: .init(replicas: replicas))
        spec.taskTemplate.container = .init(image: "shop:dev@sha256:abc")
        spec.taskTemplate.restartPolicy = .init(condition: restart)
        return SwarmService(id: "s", version: ObjectVersion(index: 1), spec: spec)
    }

    private func task(_ state: String, desired: String = "running", error: String? = nil, exit: Int? = nil) -> SwarmTask {
        var task = SwarmTask(
            id: "\(state)\(error ?? "")", serviceID: "s",
            status: .init(state: state, error: error, container: exit.map { .init(exitCode: $0) }), desiredState: desired)
        task.spec = service().spec.taskTemplate
        return task
    }

    @Test(arguments: [("scheduling constraints not satisfied on 3 nodes", true), ("insufficient resources on 3 nodes", false)])
    func `a task without a node ends the wait for other services, unless room may become free`(reason: String, ends: Bool) {
        var other = service()
        other.id = "other"
        var starting = task("starting")
        starting.serviceID = other.id
        let tasks = [task("pending", error: "no suitable node (\(reason))"), starting]
        #expect(StackStatus(services: [service(), other], tasks: tasks) { _ in nil }.hasFailed == ends)
    }

    @Test func `a task has to outlive those that failed before it`() {
        var crashed = task("failed", desired: "shutdown", error: "task: non-zero exit (1)")
        (crashed.createdAt, crashed.status.timestamp) = (Timestamp(nanoseconds: 0), Timestamp(nanoseconds: 9_000_000_000))
        func status(after seconds: Int) -> StackStatus {
            StackStatus(services: [service()], tasks: [crashed, task("running")]) { _ in .seconds(seconds) }
        }
        #expect(!status(after: 8).isComplete && status(after: 8).services[0].isOnProbation)
        #expect(status(after: 12).isComplete)
        #expect(
            status(after: 12).services[0].earlierFailures
                == "1 of its tasks failed before, the last with: task: non-zero exit (1)")
    }

    @Test(arguments: [([255], true), ([137], true), ([0], true), ([255, 255], false), ([0, 137], false), ([1], false)])
    func `a lesson does not take one restart or kill for a crash loop`(exits: [Int], isDone: Bool) {
        var running = task("running")
        running.status.timestamp = Timestamp(nanoseconds: 100_000_000_000)
        let ended = exits.enumerated().map { index, status in
            var ended = task(status == 0 ? "complete" : "failed", desired: "shutdown", error: "exit \(index)", exit: status)
            (ended.createdAt, ended.status.timestamp) = (Timestamp(nanoseconds: 0), Timestamp(nanoseconds: 40_000_000_000))
            return ended
        }
        let message = GoalCheck.difference(
            of: ended + [running], of: service(), from: .init(name: "web"), now: Date(timeIntervalSince1970: 110))
        #expect((message == nil) == isDone)
    }

    @Test(arguments: [("assigned node no longer meets constraints", true), ("No such image: shop:dev", false)])
    func `a global service needs no task on a node that its constraints exclude`(error: String, isComplete: Bool) {
        var global = service()
        global.spec.mode = .init(global: .init())
        var running = task("running")
        running.nodeID = "n1"
        var rejected = task("rejected", desired: "shutdown", error: error)
        rejected.nodeID = "n2"
        #expect(StackStatus(services: [global], tasks: [running, rejected]) { _ in nil }.isComplete == isComplete)

        global.spec.taskTemplate.placement = .init(constraints: ["node.id != n2"])
        #expect(StackStatus(services: [global], tasks: [running, rejected]) { _ in nil }.isComplete)
    }

    @Test func `a lesson does not call the end of a program an error`() {
        let message = GoalCheck.difference(of: [task("complete", desired: "shutdown")], of: service(), from: .init(name: "web"))
        #expect(message == LessonMessage.ended("web", running: 0, of: 1))
    }

    @Test func `failures long ago do not end the wait for a service that runs`() {
        var (crashed, old) = (task("failed", desired: "shutdown"), task("running"))
        (crashed.createdAt, crashed.status.timestamp) = (Timestamp(nanoseconds: 0), Timestamp(nanoseconds: 9))
        old.status.timestamp = Timestamp(nanoseconds: 9)
        #expect(!StackStatus(services: [service()], tasks: [crashed, crashed, crashed, old], new: ["running"]).hasFailed)
    }

    @Test func `tasks of a former spec do not count, and empty values make no other spec`() {
        var (old, alike) = (task("running"), task("running"))
        old.spec.container?.image = "shop:old"
        alike.spec.container?.labels = [:]
        #expect(!StackStatus(services: [service()], tasks: [old]).isComplete)
        #expect(!StackStatus(services: [service()], tasks: [old, alike]).isComplete)
        #expect(StackStatus(services: [service()], tasks: [alike]).isComplete)
    }

    @Test(arguments: [("updating", false), ("paused", true), ("rollback_paused", true), ("rollback_completed", true)])
    func `a service does not run while its update has not reached its goal`(state: String, isStuck: Bool) {
        var updated = service()
        updated.updateStatus = .init(state: state)
        let status = StackStatus(services: [updated], tasks: [task("running")])
        #expect(!status.isComplete && status.services[0].isStuck == isStuck)
    }

    @Test func `a rollback by command is no failure`() {
        var returned = service()
        (returned.updateStatus, returned.previousSpec) = (.init(state: "rollback_completed"), service(2).spec)
        #expect(StackStatus(services: [returned], tasks: [task("running")]).isComplete)
    }

    @Test(arguments: [1, 2, 3]) func `a number of replicas has to be exact`(count: Int) {
        let tasks = [task("running"), task("running"), task("pending", error: "no suitable node")]
        #expect(
            StackStatus(services: [service(3)], tasks: tasks, replicas: ["s": count]) { _ in .seconds(5) }.isComplete
                == (count == 2))
    }

    @Test func `a task that stays new points to the subnet`() {
        let status = StackStatus(services: [service(2)], tasks: [task("running"), task("new")])
        #expect(status.services[0].reason?.contains("larger subnet") == true)
    }

    @Test func `a stack is complete when all tasks run`() {
        let starting = StackStatus(services: [service(2)], tasks: [task("running"), task("preparing")])
        #expect(!starting.isComplete)
        #expect(!starting.hasFailed)
        #expect(starting.services[0].reason?.hasPrefix("still preparing") == true)
        #expect(StackStatus(services: [service(2)], tasks: [task("running"), task("running")]).isComplete)
        #expect(!StackStatus(services: [], tasks: []).isComplete)
    }

    @Test(
        arguments: [
            ("No such image: shop:dev", nil, "cannot pull the image shop:dev"),
            ("task: non-zero exit (137)", 137, "too much memory"),
            ("task: non-zero exit (137): dockerexec: unhealthy container", 137, "health check"),
            ("invalid mount", nil, "invalid mount"),
        ] as [(String, Int?, String)])
    func `the reason of failed tasks is explained`(error: String, exit: Int?, reason: String) {
        let failures = (0..<3).map { _ in task("failed", desired: "shutdown", error: error, exit: exit) }
        let status = StackStatus(services: [service()], tasks: failures + [task("ready")])
        #expect(status.hasFailed)
        #expect(status.services[0].reason?.contains(reason) == true)
    }

    @Test func `a task that has only just started may still end`() {
        let status = StackStatus(services: [service()], tasks: [task("running")], new: ["running"])
        #expect(!status.isComplete && !status.hasFailed)
    }

    @Test func `a service without replicas is complete`() { #expect(StackStatus(services: [service(0)], tasks: []).isComplete) }

    @Test func `a command may only end if the swarm does not repeat it`() {
        let ended = task("complete", desired: "shutdown")
        #expect(StackStatus(services: [service(restart: "on-failure")], tasks: [ended]).services[0].hasFinished)
        let repeated = StackStatus(services: [service()], tasks: [ended, ended, ended, task("ready")])
        #expect(repeated.hasFailed)
        #expect(repeated.services[0].reason?.contains("restart_policy") == true)
    }

    @Test func `one failure is final if the swarm does not try again`() {
        #expect(StackStatus(services: [service(restart: "none")], tasks: [task("failed", desired: "shutdown")]).hasFailed)
    }

    @Test func `each replica has several attempts`() {
        var failures = Array(repeating: task("failed", desired: "shutdown"), count: 3)
        for index in failures.indices { failures[index].slot = index + 1 }
        #expect(!StackStatus(services: [service(3)], tasks: failures + [task("ready")]).hasFailed)
    }

    @Test func `failures before the start of another service do not count`() {
        var (database, started) = (service(), task("running"))
        (database.id, started.serviceID, started.status.timestamp) = ("db", "db", Timestamp(nanoseconds: 1))
        let failures = Array(repeating: task("failed", desired: "shutdown"), count: 3)
        #expect(!StackStatus(services: [service(), database], tasks: failures + [task("ready"), started]).hasFailed)
    }

    @Test func `a task without a node says why`() {
        let status = StackStatus(
            services: [service()], tasks: [task("pending", error: "no suitable node (1 node not available)")])
        #expect(status.hasFailed)
        #expect(status.services[0].reason == "no suitable node (1 node not available)")
    }
}

extension StackStatus {
    /// - Parameter new: the IDs of tasks that have only just started.
    fileprivate init(services: [SwarmService], tasks: [SwarmTask], new: Set<String> = []) {
        self.init(services: services, tasks: tasks, replicas: [:]) { new.contains($0.id) ? .zero : .seconds(5) }
    }
}
