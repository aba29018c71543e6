import DockerAPI
import Foundation
import LabFakes
import Synchronization
import Testing

@testable import LabCore

@Suite(.timeLimit(.minutes(5))) struct LabWatchTests {
    @Test func `a power failure is seen, and the last known tasks remain without managers`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        let file = "name: one\nmanagers: 1\nworkers: 1\n"
        _ = try await lab.up(file)
        let workspace = try lab.workspace(file)
        let (states, sink) = AsyncStream<SwarmState>.makeStream()
        let watch = Task { try await LabWatch(workspace).run { sink.yield($0) } }
        defer { watch.cancel() }
        var iterator = states.makeAsyncIterator()
        func next(where condition: (SwarmState) -> Bool) async -> SwarmState? {
            while let state = await iterator.next() { if condition(state) { return state } }
            return nil
        }
        let ready = try #require(await next { $0.status == .ready })
        #expect(ready.machines.map(\.name) == ["manager-1", "worker-1"])
        #expect(ready.machines.map { $0.node?.status.state } == ["ready", "ready"])
        try await lab.fleet.power.kill("manager-1")
        let off = try #require(await next { $0.status == .unreachable && $0.machines[0].machine?.state == .stopped })
        #expect(off.machines[1].node != nil)
    }

    @Test func `a power failure is seen while a manager does not answer`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        let file = "name: one\nmanagers: 2\n"
        _ = try await lab.up(file)
        let workspace = try lab.workspace(file)
        lab.fleet.state.withLock { [fleet = lab.fleet] in
            $0.beforeConnection = {
                try? await fleet.kill("manager-2")
                try await Task.sleep(for: .seconds(3600))
            }
        }
        let (states, sink) = AsyncStream<SwarmState>.makeStream()
        let watch = Task { try await LabWatch(workspace).run { sink.yield($0) } }
        defer { watch.cancel() }
        #expect(await states.contains { $0.machines[1].machine?.state == .stopped })
    }

    @Test(arguments: [
        (nil, SwarmState.Status.ready, ["manager", "none"]),
        ("This node is not a swarm manager.", .none, ["none", "none"]),
        ("Swarm is encrypted and needs to be unlocked before it can be used.", .unreachable, ["manager", "worker"]),
    ])
    func `a machine has a role for as long as it is a node`(refusal: String?, swarm: SwarmState.Status, roles: [String])
        async throws
    {
        let lab = LabFixture()
        defer { lab.end() }
        let file = "name: one\nmanagers: 1\nworkers: 1\n"
        _ = try await lab.up(file)
        let workspace = try lab.workspace(file)
        let (states, sink) = AsyncStream<SwarmState>.makeStream()
        let watch = Task { try await LabWatch(workspace).run { sink.yield($0) } }
        defer { watch.cancel() }
        let worker = try #require(await states.first { $0.status == .ready }?.machines[1].node)
        if let refusal {
            lab.fleet.state.withLock { $0.beforeConnection = { throw APIError(503, refusal) } }
        } else {
            try await lab.fleet.engines.swarm(of: "manager-1").removeNode(worker.id, force: true)
        }
        let changed = try #require(await states.first { $0.status != .ready || $0.machines[1].node == nil })
        #expect(changed.status == swarm)
        #expect(changed.machines.map(\.role.rawValue) == roles)
    }

    @Test func `tasks that have failed are shown for a while`() {
        func task(_ id: String, desired: String, age: Double) -> SwarmTask {
            let end = Timestamp(nanoseconds: Int64((1000 - age) * 1e9))
            return SwarmTask(id: id, status: .init(timestamp: end, state: "failed"), desiredState: desired)
        }
        let all = [
            task("new", desired: "shutdown", age: 3), task("old", desired: "shutdown", age: 60),
            task("kept", desired: "running", age: 60),
            SwarmTask(id: "job", status: .init(timestamp: Timestamp(nanoseconds: 0), state: "running"), desiredState: "complete"),
        ]
        #expect(SwarmState.current(all, now: Date(timeIntervalSince1970: 1000)).map(\.id) == ["new", "kept", "job"])
    }
}
