import DockerAPI
import LabCore
import LabFakes
import Testing

@testable import LabSurvival

@Suite struct RecoveryTests {
    private func task(_ id: String, _ state: String, desired: String = "running", error: String? = nil, isBroken: Bool = false)
        -> SwarmTask
    {
        SwarmTask(
            id: id, spec: TaskSpec(container: ContainerSpec(command: isBroken ? ["/.lab/missing"] : nil)), serviceID: "s",
            slot: 1, nodeID: "n",
            status: .init(state: state, error: error), desiredState: desired)
    }

    /// Shows one sample each second, and the last one for ten more.
    private func watch(
        _ samples: [[SwarmTask]], update: String? = nil, _ goal: Recovery.Goal = .init(tasks: ["web": 1], outgoing: ["old"])
    ) -> Recovery {
        var recovery = Recovery(goal, at: 0)
        let service = SwarmService(id: "s", spec: ServiceSpec(name: "web"), updateStatus: update.map { .init(state: $0) })
        for (second, tasks) in (samples + Array(repeating: samples[samples.count - 1], count: 10)).enumerated() {
            recovery.observe(
                SwarmState(nodes: [SwarmNode(id: "n", hostname: "n", role: .manager)], services: [service], tasks: tasks),
                at: Double(second))
        }
        return recovery
    }

    @Test func `a lost task does not count while the managers list it as running`() {
        let stale = watch([[task("old", "running")]])
        #expect(stale.completeSince == nil && stale.lastProgress == 10)
        #expect(watch([[task("old", "running")], [task("new", "starting")], [task("new", "running")]]).completeSince == 2)
    }

    @Test func `a task that ends with status 0 and has no successor is lacking`() {
        let recovery = watch([[task("old", "running")], [task("old", "complete", desired: "shutdown")]])
        #expect(recovery.lacking == ["web": "0 of 1 tasks: the swarm starts no new one"])
        #expect(recovery.lastProgress == 1)
    }

    @Test func `an update whose task has no place makes no progress`() {
        let recovery = watch([[task("old", "running"), task("new", "pending", error: "no suitable node")]], update: "updating")
        #expect(recovery.lacking["web"]?.hasSuffix("no suitable node") == true && recovery.lastProgress == 0)
    }

    @Test func `a crash loop makes no progress`() {
        let recovery = watch(
            (0..<20).map { [task("t\($0)", "failed", desired: "shutdown", error: "exit 1"), task("t\($0 + 1)", "ready")] })
        #expect(recovery.isLooping && recovery.lastProgress <= 3)
    }

    @Test func `a broken release that runs is no recovery`() {
        let recovery = watch(
            [[task("new", "running", isBroken: true)]], update: "completed", .init(tasks: ["web": 1], released: ["web"]))
        #expect(recovery.keepsRelease && recovery.lacking["web"]?.hasSuffix("keeps the broken release") == true)
    }
}
