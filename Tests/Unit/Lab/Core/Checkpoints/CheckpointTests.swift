import Foundation
import LabFakes
import Processes
import Testing

@testable import LabCore

@Suite struct CheckpointTests {
    let three = "name: three\nmanagers: {count: 3, names: \"m{n}\"}\n"

    private func fixture(timeout: Duration = .seconds(60)) async throws -> (LabFixture, SnapshotManager) {
        let fixture = LabFixture()
        _ = try await fixture.up(three)
        return (fixture, SnapshotManager(try fixture.workspace(three), timeout: timeout))
    }

    private func message(_ body: () async throws -> some Any) async -> String {
        do {
            _ = try await body()
            return "no error"
        } catch { return "\(error)" }
    }

    @Test func `rewind restores nodes, roles and power`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await checkpoints.create("well")
        let nodes = try await fixture.nodes(from: "m1")
        try await fixture.fleet.kill("m2")
        try await fixture.fleet.swarm(of: "m1").updateNode(nodes[2].id) { $0.role = "worker" }
        let back = try await checkpoints.rewind(to: "well")
        #expect(try await fixture.nodes(from: "m1") == nodes)
        #expect(try await fixture.fleet.machines().allSatisfy { $0.state == .running })
        #expect(back.recovery != nil)
        #expect(try checkpoints.checkpoints().map(\.name) == ["well"], "it serves a second time")
        _ = try await checkpoints.rewind(to: "well")
    }

    @Test func `rewind warns of another kernel or processor`() async throws {
        let (fixture, _) = try await fixture()
        defer { fixture.end() }
        let notes = Collected()
        var lab = try fixture.workspace(three)
        lab.events = { if case .note(let text) = $0, text.contains("has changed since") { notes.add(text) } }
        fixture.fleet.state.withLock { $0.processor = "kernel 6.1" }
        try await SnapshotManager(lab).create("well")
        _ = try await SnapshotManager(lab).rewind(to: "well")
        #expect(notes.names.isEmpty)
        fixture.fleet.state.withLock { $0.processor = "kernel 6.12" }
        _ = try await SnapshotManager(lab).rewind(to: "well")
        #expect(notes.names.first?.contains("was saved with kernel 6.1,") == true)
    }

    @Test func `rewind does not wait for an engine that did not answer before`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { $0.unresponsive = ["m3"] }
        try await checkpoints.create("failure")
        #expect(try await checkpoints.rewind(to: "failure").checkpoint.unresponsive == ["m3"])
    }

    @Test func `a checkpoint can wait for idle machines`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await fixture.fleet.kill("m3")
        try await checkpoints.create("well", whenIdle: true)
        let waits = ["m1", "m2"].map { "\($0)$ \(IdleWait.script)" }
        #expect(fixture.fleet.calls.suffix(3).dropLast().sorted() == waits)
        #expect(fixture.fleet.calls.last == "checkpoint well m1 m2 m3")

        var light = try fixture.workspace(three)
        light.setLight()
        let calls = fixture.fleet.calls.count
        try await SnapshotManager(light).create("light", whenIdle: true)
        #expect(fixture.fleet.calls.count == calls + 1, "containers cannot be saved, so there is nothing to wait for")
    }

    @Test(arguments: [(busy: 0, seconds: 1), (busy: 3, seconds: 4), (busy: 99, seconds: 15)])
    func `a machine is idle after a quiet second`(_ machine: (busy: Int, seconds: Int)) async throws {
        let stat = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: stat) }
        // Each second has 100 ticks. A busy one works for 50 of them.
        let clock = """
            second=0 work=100 rest=900
            tick() { printf 'cpu  %s 0 0 %s 0 0 0\\n' $work $rest >'\(stat.path)'; }
            sleep() {
                second=$((second + 1))
                if [ $second -le \(machine.busy) ]; then work=$((work + 50)) rest=$((rest + 50)); else rest=$((rest + 100)); fi
                tick
            }
            tick
            trap 'echo $second' EXIT

            """
        let script = clock + IdleWait.script.replacing("/proc/stat", with: "'\(stat.path)'")
        let result = try await Command("/bin/sh", ["-c", script]).run()
        #expect(result.text == "\(machine.seconds)\n", "\(result.errorText)")
    }

    @Test func `a checkpoint records machines, health and progress`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        let control = try await fixture.fleet.swarm(of: "m1")
        let nodes = try await fixture.nodes(from: "m1")
        try await control.updateNode(nodes[2].id) { $0.role = "worker" }
        let progress = ScenarioProgress(step: 2, name: "second", captured: ["x": "1"], session: "x=1")
        try await checkpoints.take(.init(kind: .declared, name: "a", progress: progress))
        let saved = try #require(try fixture.store.load("three")?.snapshot("a"))
        #expect(saved.machines.map(\.name) == ["m1", "m2", "m3"])
        #expect(saved.machines.map(\.id) == (try await fixture.fleet.machines().map(\.id)))
        #expect(saved.swarm?.members.map(\.isManager) == [true, true, false])
        #expect(saved.progress == progress)
    }

    @Test func `rewind waits until the swarm has recovered`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await checkpoints.create("well")
        fixture.fleet.swarms.state.withLock {
            $0.late = ["m2": 5]
            $0.infoRequests = [:]
        }
        _ = try await checkpoints.rewind(to: "well")
        #expect(fixture.fleet.swarms.state.withLock { $0.late["m2"] } == 0)
        #expect(
            fixture.fleet.swarms.state.withLock { $0.infoRequests } == [:], "a ping shows that the machines are back")
        #expect(try fixture.store.load("three")?.phase == .up)
    }

    @Test func `rewind names the node that does not recover`() async throws {
        let (fixture, checkpoints) = try await fixture(timeout: .milliseconds(200))
        defer { fixture.end() }
        try await checkpoints.create("well")
        fixture.fleet.swarms.state.withLock { $0.late = ["m2": .max] }
        #expect(
            await message { try await checkpoints.rewind(to: "well") } == """
                the swarm of lab "three" has not recovered after 200 ms: m2 is down
                Inspect it with docker-machine ssh m1 docker node ls and lab logs three; \
                lab up three repairs what it can
                """)
        #expect(try fixture.store.load("three")?.phase == .incomplete)
    }

    @Test func `rewind ignores nodes that were down before`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        // Stops the engine of m3, not the machine.
        fixture.fleet.swarms.power("m3", on: false)
        try await checkpoints.create("two")
        #expect(try checkpoints.find("two").swarm?.members.map(\.machine) == ["m1", "m2"])
        _ = try await checkpoints.rewind(to: "two")
    }

    @Test func `a lab without a swarm can be rewound`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let text = "name: bare\ndefaults: {role: none}\nmachines: {a: , b: }\n"
        _ = try await fixture.up(text)
        let checkpoints = SnapshotManager(try fixture.workspace(text))
        try await checkpoints.create("x")
        try await fixture.fleet.stop("a")
        #expect(try await checkpoints.rewind(to: "x").recovery == nil)
        #expect(try await fixture.fleet.machines().allSatisfy { $0.state == .running })
    }

    // MARK: Bad input

    @Test func `invalid names are refused`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        for name in ["", "a b", "../x", "a/b", ".x", "-x", "x.", "é", String(repeating: "a", count: 64)] {
            let text = await message { try await checkpoints.create(name) }
            #expect(text.contains("is not a valid checkpoint name"), "\(name)")
        }
        #expect(fixture.fleet.calls.allSatisfy { !$0.hasPrefix("checkpoint") })
    }

    @Test func `an unknown checkpoint lists the existing ones`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        #expect(
            await message { try await checkpoints.rewind(to: "good") }
                == "lab \"three\" has no checkpoints; create one with lab checkpoint three NAME")
        try await checkpoints.create("goods")
        try await checkpoints.create("other")
        #expect(
            await message { try await checkpoints.rewind(to: "good") }
                == "lab \"three\" has no checkpoint \"good\"; did you mean \"goods\"?\nIts checkpoints: goods, other")
        #expect(await message { try await checkpoints.remove("x") }.contains("Its checkpoints: goods, other"))
    }

    @Test func `an existing checkpoint is only replaced on request`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        let first = try await checkpoints.create("a")
        #expect(await message { try await checkpoints.create("a") }.contains("replace it with --replace"))
        #expect(fixture.fleet.calls.count { $0.hasPrefix("checkpoint") } == 1)
        let second = try await checkpoints.create("a", replaces: true)
        #expect(try checkpoints.checkpoints().count == 1)
        #expect(second.created >= first.created)
        #expect(fixture.fleet.calls.contains("removeCheckpoint a m1 m2 m3"))
    }

    @Test func `checkpoints need a lab that is up`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let checkpoints = SnapshotManager(try fixture.workspace(three))
        for text in [
            await message { try await checkpoints.create("a") }, await message { try await checkpoints.rewind(to: "a") },
            await message { try checkpoints.checkpoints() }, await message { try await checkpoints.remove("a") },
        ] { #expect(text == "lab \"three\" is not up (lab up three)") }
    }

    @Test func `rewind refuses a lab whose machines have changed`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await checkpoints.create("a")
        try await fixture.fleet.remove("m2")
        #expect(
            await message { try await checkpoints.rewind(to: "a") } == """
                cannot rewind lab "three" to checkpoint "a": since then machine "m2" was removed; nothing was changed
                Remove the checkpoint with lab checkpoints three --remove a
                """)
        fixture.fleet.add("m2")
        #expect(await message { try await checkpoints.rewind(to: "a") }.contains("machine \"m2\" was recreated; nothing"))
        try fixture.store.record(.machineAdded("m4"), for: "three")
        let state = try fixture.store.load("three")
        fixture.fleet.add("m4")
        #expect(
            await message { try await checkpoints.rewind(to: "a") }
                .contains("machine \"m2\" was recreated, machine \"m4\" was added; nothing"))
        #expect(fixture.fleet.calls.allSatisfy { !$0.hasPrefix("rewind") })
        #expect(try fixture.store.load("three") == state)
    }

    @Test func `a suspended lab cannot be saved`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        _ = try await LabSuspension(fixture.workspace(three)).suspend()
        #expect(
            await message { try await checkpoints.create("a") }
                == "lab \"three\" is suspended; resume it first (lab resume three)")
    }

    @Test func `a machine that was off is off again after a rewind`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await fixture.fleet.kill("m2")
        try await checkpoints.create("one-off")
        try await fixture.fleet.start("m2")
        _ = try await checkpoints.rewind(to: "one-off")
        #expect(try await fixture.fleet.machines().filter { $0.state == .stopped }.map(\.name) == ["m2"])
    }

    // MARK: Faults

    @Test func `a failed checkpoint leaves nothing`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { $0.failing = ["checkpoint"] }
        #expect(await message { try await checkpoints.create("a") } == "no space left on device")
        #expect(fixture.fleet.state.withLock { $0.checkpoints.isEmpty }, "the part of m1 is removed again")
        #expect(try fixture.store.load("three")?.snapshots == [])
    }

    @Test func `the next command removes a leftover checkpoint`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { $0.failing = ["checkpoint", "removeCheckpoint"] }
        #expect(await message { try await checkpoints.create("a") } == "no space left on device")
        #expect(try fixture.store.load("three")?.snapshots.map(\.isComplete) == [false])
        #expect(try checkpoints.checkpoints().isEmpty)
        #expect(await message { try await checkpoints.rewind(to: "a") }.contains("has no checkpoints"))
        fixture.fleet.state.withLock { $0.failing = [] }
        _ = try await fixture.up(three)
        #expect(fixture.fleet.state.withLock { $0.checkpoints.isEmpty })
        #expect(try fixture.store.load("three")?.snapshots == [])
        try await checkpoints.create("a")
    }

    @Test func `an interrupted checkpoint can be created again`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        // The state left by a killed process.
        let started = Snapshot(name: "a", kind: .manual, storedName: "a", machines: [.init("m1"), .init("gone")])
        try fixture.store.record(.snapshotStarted(started), for: "three")
        try await fixture.fleet.checkpoint("a", of: ["m1"])
        try await checkpoints.create("a")
        #expect(fixture.fleet.calls.contains("removeCheckpoint a m1"))
        #expect(try checkpoints.checkpoints().map(\.machines.count) == [3])
        #expect(fixture.fleet.state.withLock { $0.checkpoints["a"]?.count } == 3)
    }

    @Test func `a failed rewind can be repeated`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await checkpoints.create("a")
        fixture.fleet.state.withLock { $0.failing = ["rewind"] }
        #expect(
            await message { try await checkpoints.rewind(to: "a") } == """
                cannot rewind lab "three" to checkpoint "a": no space left on device
                The checkpoint still exists; try again with lab rewind three a
                """)
        #expect(try fixture.store.load("three")?.phase == .incomplete)
        fixture.fleet.state.withLock { $0.failing = [] }
        _ = try await checkpoints.rewind(to: "a")
        #expect(try fixture.store.load("three")?.phase == .up)
    }

    @Test func `down removes checkpoints too`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await checkpoints.create("a")
        try await checkpoints.create("b")
        _ = try await fixture.down("three")
        #expect(fixture.fleet.state.withLock { $0.checkpoints.isEmpty })
        #expect(fixture.store.labs().isEmpty)
    }

    @Test func `removing a checkpoint keeps the others`() async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await checkpoints.create("a")
        try await checkpoints.create("b")
        try await checkpoints.remove("a")
        #expect(try checkpoints.checkpoints().map(\.name) == ["b"])
        #expect(fixture.fleet.state.withLock { $0.checkpoints.keys.sorted() } == ["b"])
    }

    @Test(arguments: ["cache-0123456789ab", "restart-0123456789ab", "step-1"])
    func `a user's checkpoint is one whatever its name`(name: String) async throws {
        let (fixture, checkpoints) = try await fixture()
        defer { fixture.end() }
        try await checkpoints.create(name)
        for occasion in [Retention.newRun, .newSeries, .provisioning, .newCacheVersion(keeping: 0)] {
            try await checkpoints.prune(for: occasion)
        }
        #expect(try checkpoints.checkpoints().map(\.name) == [name])
    }

    @Test func `a state file without checkpoints is readable`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        try FileManager.default.createDirectory(at: fixture.store.folder, withIntermediateDirectories: true)
        let old = """
            {"name": "old", "file": "/x/old.yaml", "source": "", "orchestrator": "engine", "machines": ["m"],
             "created": "2026-01-01T00:00:00Z", "isComplete": true}
            """
        try Data(old.utf8).write(to: fixture.store.folder.appending(path: "old.json"))
        #expect(try fixture.store.load("old")?.snapshots == [])
    }
}
