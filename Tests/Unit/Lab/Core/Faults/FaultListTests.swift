import Basics
import Foundation
import LabFakes
import MachineHost
import Testing

@testable import LabCore
@testable import LabFile

struct FaultListTests {
    static func fault(_ verb: Fault.Verb, _ machines: [String], _ settings: [Fault.Setting: String] = [:]) throws -> Fault {
        var fault = try Fault(verb, machines, settings)
        fault.others = (settings[.from] ?? settings[.to])?.split(separator: ",").map(String.init) ?? []
        return fault
    }

    static let file = "name: t\nmachines: {a: manager, b: worker, c: worker}\n"

    @Test func `a damaged list is an error until all faults are healed`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        let workspace = try lab.workspace(Self.file)
        let list = FaultList(workspace)
        try await list.begin(Self.fault(.cut, ["a"]))
        try Data("[{".utf8).write(to: workspace.store.faultFile("t"))
        let error = #expect(throws: LabError.self) { try list.all() }
        #expect(error?.description.contains("lab heal t") == true)
        await #expect(throws: LabError.self) { try await list.begin(Self.fault(.cut, ["b"])) }
        await #expect(throws: LabError.self) { try await list.heal(["a"]) }
        try await list.heal()
        #expect(try list.all() == [])
    }

    @Test func `healing visits only the machines with faults`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        let list = FaultList(try lab.workspace(Self.file))
        try await list.begin(Self.fault(.cut, ["a"], [.from: "b"]))
        for expected in [["a", "b"], []] {
            let before = lab.fleet.calls.count
            try await list.heal()
            #expect(lab.fleet.calls.dropFirst(before).map { String($0.prefix(1)) }.sorted() == expected)
        }
    }

    @Test func `healing one machine leaves the faults of others`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        let workspace = try lab.workspace(Self.file)
        let list = FaultList(workspace)
        try await Self.fault(.cut, ["a", "b"], [.from: "c"]).apply(to: workspace)
        try await list.heal(["a"])
        #expect(try list.all().map(\.fault.description) == ["cut b --from c"])
        try await list.heal(["c"])
        #expect(try list.all() == [])
        // Everyone else.
        try await Self.fault(.cut, ["a"]).apply(to: workspace)
        try await list.heal(["b"])
        #expect(try list.all().map(\.fault.description) == ["cut a --from c"])
    }

    @Test func `simultaneous faults are all recorded`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        let workspace = try lab.workspace(Self.file)
        try await forEachConcurrently(Array(1...20), limit: 20) { number in
            var fault = try Self.fault(.fill, ["a"])
            fault.name = "\(number)"
            try await fault.apply(to: workspace)
        }
        #expect(try FaultList(workspace).all().count == 20)
        try await FaultList(workspace).heal(named: "7")
        #expect(try Set(FaultList(workspace).all().compactMap(\.fault.name)) == Set((1...20).map { "\($0)" }).subtracting(["7"]))
    }

    @Test func `a fault that one machine cannot have changes none`() async throws {
        let lab = LabFixture(
            FakeFleet(onMachine: { name, command in
                let isRefused = name == "b" && command.contains("check netem")
                return CommandResult(status: isRefused ? 1 : 0, stdout: "", stderr: isRefused ? "no netem" : "")
            }))
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        let workspace = try lab.workspace(Self.file)
        let error = await #expect(throws: LabError.self) {
            try await Self.fault(.slow, ["a"], [.delay: "1s"]).apply(to: workspace)
        }
        #expect(error?.description.contains("b: no netem") ?? false)
        #expect(try FaultList(workspace).all() == [])
        #expect(!lab.fleet.calls.contains { $0.contains("begin") })
    }

    @Test func `containers keep this computer's clock and disk`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        var topology = try lab.workspace(Self.file).topology
        topology.isLight = true
        let workspace = Workspace(
            topology: topology, file: lab.root.appending(path: "x.yaml"), source: Self.file, fleet: lab.fleet, store: lab.store)
        for fault in [
            try Self.fault(.clock, ["a"], [.ahead: "1h"]), try Self.fault(.fill, ["a"]),
            try Self.fault(.slow, ["a"], [.disk: "1M"]),
        ] {
            let error = await #expect(throws: LabError.self) { try await fault.apply(to: workspace) }
            #expect(error?.description.contains("share this computer's") ?? false)
        }
        #expect(!lab.fleet.calls.contains { $0.contains("lab-faults") })
    }

    @Test(.timeLimit(.minutes(5)), arguments: [Fault.Verb.cut, .heal, .kill])
    func `a fault waits for a checkpoint`(verb: Fault.Verb) async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        let workspace = try lab.workspace(Self.file)
        lab.fleet.state.withLock { $0.checkpointPause = .seconds(1) }
        async let checkpoint = SnapshotManager(workspace).create("exercise")
        while !lab.fleet.calls.contains(where: { $0.hasPrefix("checkpoint") }) { try await Task.sleep(for: .milliseconds(10)) }
        try await Self.fault(verb, ["a"]).apply(to: workspace)
        #expect(try SnapshotManager(workspace).checkpoints().map(\.name) == ["exercise"])
        #expect(try await checkpoint.faults == [])
    }

    @Test func `faults keep a checkpoint out until the last one is done`() throws {
        let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        let (first, second) = (try LabLock(file, lab: "t", isShared: true), try LabLock(file, lab: "t", isShared: true))
        first.release()
        #expect(throws: LabError.self) { try LabLock(file, lab: "t") }
        second.release()
        #expect(!FileManager.default.fileExists(atPath: file.path))
    }

    @Test func `a rewind brings back the faults of the checkpoint, for the rest of their time`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        let workspace = try lab.workspace(Self.file)
        let (list, checkpoints) = (FaultList(workspace), SnapshotManager(workspace, timeout: .seconds(2)))
        _ = try await checkpoints.create("healthy")
        try await Self.fault(.pause, ["b"], [.process: "docker", .time: "60s"]).apply(to: workspace)
        _ = try await checkpoints.create("broken")
        try await list.heal()
        _ = try await checkpoints.rewind(to: "broken")
        #expect(try list.all().map(\.fault.description) == ["pause b --process docker"])
        let entry = try #require(try list.all().first)
        #expect(entry.end.timeIntervalSinceNow <= 60)
        _ = try await checkpoints.rewind(to: "healthy")
        #expect(try list.all() == [])
    }
}
