import Foundation
import LabFakes
import SeededRandom
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct LiveTests {
    private let lab = "name: l\nmanagers: {count: 1, names: \"m{n}\"}\nworkers: {count: 2, names: \"w{n}\"}\n"

    @Test func `a snapshot matches machines with nodes`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(lab)
        try await fixture.fleet.kill("w2")
        let snapshot = try await SwarmState.capture(fixture.workspace(lab))
        #expect(snapshot.isLive)
        #expect(snapshot.machines.map(\.name) == ["m1", "w1", "w2"])
        #expect(snapshot.machines.map { $0.node?.status.state } == ["ready", "ready", "down"])
        #expect(snapshot.machines.map(\.swarm) == ["active", "active", nil])
        #expect(snapshot.machines[0].node?.isLeader == true)
    }

    @Test func `promote and demote wait for the swarm`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        _ = try await fixture.up(lab)
        #expect(
            try await RoleChange(fixture.workspace(lab), to: .manager).run(["w1"]) == [
                "Node w1 promoted to a manager in the swarm."
            ])
        #expect(try await RoleChange(fixture.workspace(lab), to: .manager).run(["w1"]) == ["Node w1 is already a manager."])
        #expect(try await RoleChange(fixture.workspace(lab), to: .worker).run(["w1"]) == ["Manager w1 demoted in the swarm."])
    }

    @Test func `the highest exit status counts`() async throws {
        let fleet = FakeFleet(machines: ["a", "b", "c"]) { machine, _ in
            if machine == "c" { throw FakeError("no route") }
            return CommandResult(status: machine == "b" ? 3 : 0, stdout: "one\ntwo \(machine)")
        }
        let lines = Mutex<[String]>([])
        let worst = try await FanOut(fleet, timeout: .seconds(1)) { machine, _, line in
            lines.withLock { $0.append("\(machine) \(line)") }
        }
        .run("x", on: ["a", "b", "c"])
        #expect(worst == 255)
        #expect(lines.withLock { $0.sorted() } == ["a one", "a two a", "b one", "b two b", "c no route"])
    }

    @Test func `machines are selected by name, pattern and role`() throws {
        let topology = try #require(TopologyReader.read(lab).topology)
        #expect(try MachineSelection("w*").machines(of: topology) == ["w1", "w2"])
        #expect(try MachineSelection("managers,w2").machines(of: topology) == ["m1", "w2"])
        #expect(try MachineSelection("?1").machines(of: topology) == ["m1", "w1"])
        #expect(try MachineSelection("all").machines(of: topology).count == 3)
        #expect(try MachineSelection("managers").machines(of: topology, roles: ["m1": .worker, "w1": .manager]) == ["w1"])
        let error = #expect(throws: LabError.self) { _ = try MachineSelection("w3").machines(of: topology) }
        #expect(error?.description == "lab \"l\" has no machine \"w3\"; did you mean \"w1\"?\nIts machines: m1, w1, w2")
    }

    @Test func `labs are found by file, folder and name`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let folder = fixture.root.appending(path: "work")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        let locator = LabLocator(directory: folder, store: fixture.store)
        #expect(throws: LabError.self) { _ = try locator.find(nil) }
        try Data(lab.utf8).write(to: folder.appending(path: "one.lab.yaml"))
        #expect(try locator.find(nil).topology.name == "l")
        #expect(try locator.find("one").topology.name == "l")
        #expect(try locator.find("one.lab.yaml").topology.name == "l")
        try Data("name: x\nmachines: {a: manager}\n".utf8).write(to: folder.appending(path: "lab.yaml"))
        #expect(try locator.find(nil).topology.name == "x")
        #expect(throws: LabError.self) { _ = try locator.find("l") }
        _ = try await fixture.up(lab)
        #expect(try locator.find("l").topology.machines.count == 3, "the saved text replaces the missing file")
        #expect(throws: LabError.self) { _ = try locator.find("../etc/passwd") }
    }

    @Test func `the lab state is persistent and private`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let state = LabState(
            name: "a", file: "/x/a.yaml", source: "name: a\n", machines: ["m"], created: Date(timeIntervalSince1970: 1000))
        try fixture.store.write(state)
        #expect(try fixture.store.load("a") == state)
        #expect(fixture.store.owner(of: "m") == "a")
        let folder = try FileManager.default.attributesOfItem(atPath: fixture.store.folder.path)[.posixPermissions] as? Int
        #expect(folder == 0o700)
        try Data("{".utf8).write(to: fixture.store.folder.appending(path: "b.json"))
        let error = #expect(throws: LabError.self) { _ = try fixture.store.load("b") }
        #expect(error?.description.contains("cannot read the state of lab \"b\"") == true)
        #expect(fixture.store.labs().map(\.name) == ["a"])
    }

    @Test func `a damaged lab state never crashes the reader`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let checkpoint = Snapshot(
            name: "c", kind: .step, storedName: "c", machines: [.init("m", id: "1")], history: History(lastRecord: 1))
        try fixture.store.write(LabState(name: "a", file: "/x", source: "name: a\n", machines: ["m"], snapshots: [checkpoint]))
        let file = fixture.store.folder.appending(path: "a.json")
        let valid = Array(try Data(contentsOf: file))
        for seed: UInt64 in 1...300 {
            var random = SeededRandom(seed: seed)
            var bytes = valid
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                bytes[Int.random(in: 0..<bytes.count, using: &random)] = .random(in: 0...255, using: &random)
            }
            try Data(bytes).write(to: file)
            do { #expect(try fixture.store.load("a") != nil, "seed \(seed)") } catch {
                #expect(error is LabError, "seed \(seed): \(error)")
            }
        }
    }
}
