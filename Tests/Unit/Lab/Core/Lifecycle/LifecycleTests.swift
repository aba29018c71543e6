import DockerAPI
import Foundation
import LabFakes
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct LifecycleTests {
    let three = """
        name: three
        defaults: {memory: 512}
        machines:
          m1: {role: manager, labels: {disk: ssd}}
          w1: {role: worker, availability: drain}
          w2: worker
        """

    @Test func `suggested commands name the instance`() {
        let root = URL(filePath: "/home/ann/.docker/machine")
        #expect(LabStore(root: root).command("down", "three") == "lab down three")
        let instance = LabStore(root: root.appending(path: "instances/job7"))
        #expect(instance.command("down", "three") == "lab down --instance job7 three")
    }

    @Test func `up forms the swarm of the lab file`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let summary = try await fixture.up(three)
        #expect(summary.created == ["m1", "w1", "w2"])
        let nodes = try await fixture.nodes(from: "m1")
        #expect(nodes.map(\.hostname) == ["m1", "w1", "w2"])
        #expect(nodes.map(\.role) == [.manager, .worker, .worker])
        #expect(nodes.map(\.spec.availability) == ["active", "drain", "active"])
        #expect(nodes[0].spec.labels == ["disk": "ssd"])
        #expect(
            fixture.fleet.swarms.calls.first
                == "init m1 192.168.99.\(try await fixture.fleet.machines()[0].address?.split(separator: ".").last ?? ""):2377")
        #expect(fixture.fleet.state.withLock { $0.requests }.allSatisfy { $0.memoryMiB == 512 })
        #expect(try fixture.store.load("three")?.phase == .up)
    }

    @Test func `a second up changes nothing`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        let before = fixture.fleet.swarms.calls
        let summary = try await fixture.up(three)
        #expect(summary.isNothing)
        #expect(fixture.fleet.swarms.calls == before)
        #expect(fixture.fleet.calls.count { $0.hasPrefix("create") } == 3)
    }

    @Test func `up recreates a removed machine`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        try await fixture.fleet.remove("w2")
        let summary = try await fixture.up(three)
        #expect(summary.created == ["w2"])
        let nodes = try await fixture.nodes(from: "m1")
        #expect(nodes.map(\.hostname) == ["m1", "w1", "w2"], "the old node of w2 must be gone")
        #expect(nodes.allSatisfy { $0.isReady })
    }

    /// The first release put all users' machines on one network, and new machines are on the user's own by default.
    @Test func `a recreated machine joins the network of the others`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        try await fixture.fleet.remove("w2")
        fixture.fleet.state.withLock { for name in $0.machines.keys { $0.machines[name]?.network = "swarmlab" } }
        _ = try await fixture.up(three)
        #expect(fixture.fleet.state.withLock { $0.requests.last?.network } == "swarmlab")
    }

    @Test func `up updates swarmd on all machines together`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        fixture.fleet.state.withLock { $0.outdated = ["m1", "w1"] }
        let summary = try await fixture.up(three)
        #expect(summary.updated == ["m1", "w1"] && !summary.isNothing)
        #expect(fixture.fleet.calls.last == "updateSwarmd m1 w1")
        #expect(try await fixture.up(three).isNothing)
    }

    @Test func `machines whose swarmd cannot be updated stay in the lab`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        fixture.fleet.state.withLock { ($0.outdated, $0.failing) = (["w1"], ["updateSwarmd"]) }
        let error = await #expect(throws: LabError.self) { try await fixture.up(three) }
        #expect(error?.description.contains("The containers keep running") == true)
        #expect(fixture.fleet.names == ["m1", "w1", "w2"])
    }

    @Test func `up keeps the node of another computer that has the name of a machine`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        try await fixture.fleet.remove("w1")
        fixture.fleet.swarms.state.withLock { state in
            let stranger = SwarmNode(id: "stranger", hostname: "w1", role: .worker, address: "198.51.100.7", isLeader: false)
            for id in state.clusters.keys { state.clusters[id]?.nodes.append(stranger) }
        }
        _ = try await fixture.up(three)
        #expect(try await fixture.nodes(from: "m1").contains { $0.id == "stranger" })
    }

    @Test func `up removes the former node of a machine before the swarm has missed it`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        let before = fixture.fleet.swarms.state.withLock(\.clusters)
        try await fixture.fleet.remove("w1")
        fixture.fleet.swarms.state.withLock { $0.clusters = before }
        _ = try await fixture.up(three)
        #expect(try await fixture.nodes(from: "m1").map(\.hostname).sorted() == ["m1", "w1", "w2"])
    }

    @Test func `up starts a stopped machine`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        try await fixture.fleet.kill("w1")
        let summary = try await fixture.up(three)
        #expect(summary.started == ["w1"])
        #expect(summary.created.isEmpty)
        #expect(try await fixture.nodes(from: "m1").allSatisfy { $0.isReady })
    }

    @Test func `up rejoins a node that left`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        try await fixture.fleet.swarm(of: "w1").leave(force: false)
        let summary = try await fixture.up(three)
        #expect(summary.swarm.contains("w1 joined as worker"))
        let nodes = try await fixture.nodes(from: "m1")
        #expect(nodes.map(\.hostname) == ["m1", "w1", "w2"])
        #expect(nodes[1].spec.availability == "drain")
    }

    @Test func `up replaces a missing first manager`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let text = "name: ha\nmanagers: {count: 3, names: \"m{n}\"}\nworkers: 1\n"
        _ = try await fixture.up(text)
        try await fixture.fleet.remove("m1")
        _ = try await fixture.up(text)
        let nodes = try await fixture.nodes(from: "m2")
        #expect(nodes.map(\.hostname) == ["m1", "m2", "m3", "worker-1"])
        #expect(nodes.map(\.role) == [.manager, .manager, .manager, .worker])
        #expect(fixture.fleet.swarms.calls.count { $0.hasPrefix("init") } == 1, "the swarm lives on; no second one is started")
    }

    @Test func `up restores roles changed by hand`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        let w2 = try #require(try await fixture.nodes(from: "m1").last)
        try await fixture.fleet.swarm(of: "m1").updateNode(w2.id) { $0.role = "manager" }
        _ = try await fixture.up(three)
        #expect(try await fixture.nodes(from: "m1").map(\.role) == [.manager, .worker, .worker])
    }

    @Test func `a machine leaves another swarm`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        let w2 = try await fixture.fleet.swarm(of: "w2")
        try await w2.leave(force: true)
        try await w2.initialize(advertise: "x", listen: "y", spec: nil)
        let summary = try await fixture.up(three)
        #expect(summary.swarm.contains("w2 left another swarm"))
        #expect(try await fixture.nodes(from: "m1").map(\.hostname) == ["m1", "w1", "w2"])
    }

    @Test func `up waits for a slow join`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.swarms.state.withLock { _ = $0.slow.insert("w1") }
        _ = try await fixture.up(three)
        #expect(try await fixture.nodes(from: "m1").map(\.hostname) == ["m1", "w1", "w2"])
    }

    @Test func `a join that fails in the background is repeated`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.swarms.state.withLock { $0.failingJoins["w1"] = 2 }
        _ = try await fixture.up(three)
        #expect(try await fixture.nodes(from: "m1").map(\.hostname) == ["m1", "w1", "w2"])
        #expect(fixture.fleet.swarms.calls.filter { $0 == "leave w1" }.count == 2)
    }

    @Test func `up waits for an election, and keeps the swarm`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        fixture.fleet.swarms.state.withLock { $0.leaderlessInfos["m1"] = 4 }
        _ = try await fixture.up(three)
        #expect(fixture.fleet.swarms.state.withLock { $0.leaderlessInfos["m1"] } == 0)
        #expect(!fixture.fleet.swarms.calls.contains("leave m1"))
    }

    @Test func `up asks a slow engine again`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.swarms.state.withLock { $0.unansweredInfos["w1"] = 2 }
        _ = try await fixture.up(three)
        #expect(try await fixture.nodes(from: "m1").map(\.hostname) == ["m1", "w1", "w2"])
    }

    @Test func `up names a machine whose engine does not respond`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.swarms.state.withLock { $0.unansweredInfos["w1"] = .max }
        let error = await #expect(throws: LabError.self) { _ = try await fixture.up(three) }
        #expect("\(try #require(error))".contains("w1 does not report its swarm state"))
    }

    @Test func `up names a machine that cannot join`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.swarms.state.withLock { $0.failingJoins["w1"] = 100 }
        let error = await #expect(throws: LabError.self) { _ = try await fixture.up(three) }
        #expect("\(try #require(error))".contains("w1 cannot join the swarm"))
    }

    @Test func `machines with role none stay out of the swarm`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up("name: bare\ndefaults: {role: none}\nmachines: {a: , b: {create: steps}}\n")
        #expect(fixture.fleet.names == ["a"])
        #expect(try await fixture.fleet.swarm(of: "a").info().localNodeState == "inactive")
    }

    @Test func `a failed up leaves nothing behind`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { _ = $0.failingCreates.insert("w2") }
        await #expect(throws: FakeError.self) { _ = try await fixture.up(three) }
        #expect(fixture.fleet.names == [])
        #expect(try fixture.store.load("three") == nil)
    }

    @Test func `a failed repair keeps existing machines`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        try await fixture.fleet.remove("w2")
        fixture.fleet.state.withLock { _ = $0.failingCreates.insert("w2") }
        await #expect(throws: FakeError.self) { _ = try await fixture.up(three) }
        #expect(fixture.fleet.names == ["m1", "w1"])
        #expect(try fixture.store.load("three")?.machines == ["m1", "w1", "w2"])
    }

    @Test func `keepsOnFailure keeps new machines`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { _ = $0.failingCreates.insert("w2") }
        await #expect(throws: FakeError.self) {
            _ = try await fixture.up(three, options: .init(parallel: 1, keepsOnFailure: true))
        }
        #expect(fixture.fleet.names == ["m1", "w1"])
        #expect(try await fixture.down("three") == ["m1", "w1"])
    }

    @Test func `an interrupted up is rolled back`() async throws {
        // The first machine is complete, the second one takes too long.
        let fixture = LabFixture(FakeFleet(creating: { if $0 == "w1" { try await Task.sleep(for: .seconds(600)) } }))
        defer { fixture.end() }
        let task = Task { try await fixture.up(three, options: .init(parallel: 1)) }
        while !fixture.fleet.calls.contains("create w1") { try await Task.sleep(for: .milliseconds(5)) }
        #expect(fixture.fleet.names == ["m1"])
        task.cancel()
        await #expect(throws: CancellationError.self) { _ = try await task.value }
        #expect(fixture.fleet.names == [])
        #expect(try fixture.store.load("three") == nil)
    }

    @Test(.timeLimit(.minutes(5))) func `machines are created in parallel up to the limit`() async throws {
        let begun = Collected()
        let fixture = LabFixture(
            FakeFleet(creating: { name in
                begun.add(name)
                while begun.names.count < 3 { try await Task.sleep(for: .milliseconds(5)) }
            }))
        defer { fixture.end() }
        _ = try await fixture.up("name: many\nmanagers: 1\nworkers: 7\n", options: .init(parallel: 3, timeout: .seconds(5)))
        #expect(fixture.fleet.state.withLock { $0.mostConcurrent } == 3)
    }

    @Test func `up refuses a machine outside of labs`() async throws {
        let fixture = LabFixture(FakeFleet(machines: ["w1"]))
        defer { fixture.end() }
        let error = await #expect(throws: LabError.self) { _ = try await fixture.up(three) }
        #expect(
            error?.description
                == "machine \"w1\" already exists and does not belong to this lab (docker-machine rm w1); nothing was changed")
        #expect(fixture.fleet.names == ["w1"])
        #expect(try await fixture.down("three") == [])
        #expect(fixture.fleet.names == ["w1"])
    }

    @Test func `up refuses the machine of another lab`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up("name: one\nmachines: {m1: manager}\n")
        let error = await #expect(throws: LabError.self) { _ = try await fixture.up(three) }
        #expect(error?.description == "machine \"m1\" belongs to lab \"one\" (lab down one); nothing was changed")
    }

    @Test func `down leaves nothing and may be repeated`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.add("mine")
        _ = try await fixture.up(three)
        #expect(try await fixture.down("three") == ["m1", "w1", "w2"])
        #expect(fixture.fleet.names == ["mine"])
        #expect(fixture.store.labs().isEmpty)
        #expect(try await fixture.down("three") == [])
    }

    @Test func `down repeats failed removals`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(three)
        fixture.fleet.state.withLock { $0.failingRemoves = ["w1": 3, "m1": 1] }
        let error = await #expect(throws: LabError.self) { _ = try await fixture.down("three") }
        #expect(error?.description.hasPrefix("cannot remove w1; fix the cause and repeat lab down three") == true)
        #expect(fixture.fleet.names == ["w1"])
        #expect(try fixture.store.load("three") != nil)
        #expect(try await fixture.down("three") == ["w1"])
    }

    @Test func `down removes machines created by steps`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up("name: t\ndefaults: {role: none, create: steps}\nmachines: {node-01: , node-02: }\n")
        #expect(fixture.fleet.names.isEmpty)
        fixture.fleet.add("node-01")
        #expect(try await fixture.down("t") == ["node-01"])
    }

    @Test func `up creates nothing without the orchestrator`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { $0.failing = ["check"] }
        await #expect(throws: FakeError.self) { _ = try await fixture.up("orchestrator: swarmd\n" + three) }
        #expect(fixture.fleet.names.isEmpty)
        #expect(try fixture.store.load("three") == nil)
    }

    @Test func `machines keep the orchestrator of the lab file`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up("orchestrator: engine\n" + three)
        #expect(fixture.fleet.state.withLock { $0.requests.map(\.orchestrator) } == [.engine, .engine, .engine])
        let calls = fixture.fleet.calls
        let error = await #expect(throws: LabError.self) { _ = try await fixture.up(three) }
        #expect(
            error?.description == "lab \"three\" is up with orchestrator engine, which existing machines cannot change; "
                + "take it down first (lab down three), or use --orchestrator engine")
        #expect(try fixture.store.load("three")?.settings.orchestrator == .engine)
        #expect(fixture.fleet.calls == calls)
        // Existing machines need no check.
        fixture.fleet.state.withLock { $0.failing = ["check"] }
        #expect(try await fixture.up("orchestrator: engine\n" + three).isNothing)
        _ = try await fixture.down("three")
        fixture.fleet.state.withLock { $0.failing = [] }
        _ = try await fixture.up(three)
        #expect(fixture.fleet.state.withLock { $0.requests.suffix(3).map(\.orchestrator) } == [.swarmd, .swarmd, .swarmd])
    }

    @Test func `a lab can only be locked once`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let lock = try fixture.store.lock("three")
        let error = #expect(throws: LabError.self) { _ = try fixture.store.lock("three") }
        #expect(error?.description == "another lab command is using lab \"three\" (process \(getpid())); wait until it ends")
        _ = try fixture.store.lock("other")
        lock.release()
        try fixture.store.lock("three").release()
        #expect(
            try FileManager.default.contentsOfDirectory(atPath: fixture.store.folder.path).filter { $0.contains("three") } == [])
    }

    // MARK: run

    let withSteps = """
        name: s
        machines: {a: {role: none}}
        steps:
          - {run: "true", on: a}
        """

    @Test func `run takes down a lab that it brought up`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let report = try await LabRun(fixture.workspace(withSteps)).run()
        #expect(report.exitStatus == 0)
        #expect(fixture.fleet.names.isEmpty)
        #expect(fixture.store.labs().isEmpty)
    }

    @Test func `run keeps a lab that was up before`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await LabRun(fixture.workspace(withSteps), options: .init(keepsLab: true)).run()
        #expect(fixture.fleet.names == ["a"])
        _ = try await LabRun(fixture.workspace(withSteps)).run()
        #expect(fixture.fleet.names == ["a"])
    }

    @Test(arguments: [false, true])
    func `the lab of a killed run is removed, unless lab up has adopted it`(isAdopted: Bool) async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let lab = try fixture.workspace(withSteps)
        // The state during a run is what a killed one leaves.
        let during = Mutex<LabState?>(nil)
        _ = try await LabRun(lab) { _ in try during.withLock { $0 = try lab.store.load(lab.name) } }.run()
        _ = try await MachineReconciler(lab).run()
        try lab.store.write(#require(during.withLock { $0 }))
        if isAdopted { _ = try await MachineReconciler(lab).run() }
        try await LabDown(lab.name, fleet: lab.fleet, store: lab.store).runIfAbandoned()
        #expect(fixture.fleet.names == (isAdopted ? ["a"] : []))
    }

    @Test func `down removes machines whose creation was interrupted`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        try fixture.store.write(LabState(name: "killed", file: "", source: "", machines: ["a"]))
        fixture.fleet.state.withLock { $0.incomplete = ["a"] }
        _ = try await LabDown("killed", fleet: fixture.fleet, store: fixture.store).run()
        #expect(fixture.fleet.state.withLock { $0.incomplete.isEmpty })
    }

    @Test func `run takes the lab down after failure or interruption`() async throws {
        let fixture = LabFixture(
            FakeFleet { _, _ in
                try await Task.sleep(for: .seconds(30))
                return CommandResult(status: 1)
            })
        defer { fixture.end() }
        let workspace = try fixture.workspace(withSteps)
        let task = Task { try await LabRun(workspace).run() }
        while !fixture.fleet.calls.contains("a$ true") { try await Task.sleep(for: .milliseconds(5)) }
        task.cancel()
        #expect(try await task.value.interrupted)
        #expect(fixture.fleet.names.isEmpty)

        let failing = LabFixture(FakeFleet { _, _ in CommandResult(status: 1) })
        defer { failing.end() }
        #expect(try await LabRun(failing.workspace(withSteps)).run().exitStatus == 1)
        #expect(failing.fleet.names.isEmpty)
    }
}
