import Foundation
import LabFakes
import Processes
import Testing

@testable import LabCore
@testable import LabFile

/// `lab run --each`.
@Suite struct ScriptTests {
    private let lab = """
        name: k
        machines: {a: {role: none}}
        steps:
          - {run: export X=1, on: host}
          - {run: prepare, on: a}
        """

    private func run(_ fixture: LabFixture, isLight: Bool, savesMachines: Bool = false, _ lab: String) async throws -> RunReport {
        try FileManager.default.createDirectory(at: fixture.root, withIntermediateDirectories: true)
        for (name, text) in ["a b.sh": "echo $X", "b.sh": "exit 3", "c.sh": "exit 0"] {
            try Data(text.utf8).write(to: fixture.root.appending(path: name))
        }
        let scripts = try ScriptSelection.files(["b.sh", "*.sh"], in: fixture.root)
        #expect(scripts.map(\.relativePath) == ["a b.sh", "b.sh", "c.sh"])
        let parsed = try fixture.workspace(lab)
        var topology = parsed.topology
        topology.isLight = isLight
        let workspace = Workspace(
            topology: topology, file: parsed.file, source: lab, fleet: fixture.fleet, store: fixture.store)
        let runner = ScenarioRun.Options(failures: .init(savesMachines: savesMachines), scripts: scripts)
        return try await LabRun(workspace, options: .init(runner: runner)).run()
    }

    @Test(arguments: [false, true])
    func `each script starts from the state after the steps`(isLight: Bool) async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        let report = try await run(fixture, isLight: isLight, lab)
        #expect(report.results.map(\.verdict.name) == ["passed", "passed", "passed", "failed", "passed"])
        #expect(report.results[2].output == "1\n")
        #expect(report.results[2].name == "a b.sh")
        let calls = fixture.fleet.calls.filter { !$0.hasPrefix("$ ") }
        let again = ["remove a", "create a", "a$ prepare"]
        #expect(
            calls
                == (isLight
                    ? ["create a", "a$ prepare"] + again + again + ["remove a"]
                    : [
                        "create a", "a$ prepare", "a$ \(IdleWait.script)", "checkpoint step-3 a", "rewind step-3 a",
                        "rewind step-3 a", "remove a",
                    ]))
    }

    @Test func `scripts need all steps, and new machines do not replace failed ones`() async throws {
        let failing = LabFixture(FakeFleet { _, _ in CommandResult(status: 1) })
        defer { failing.end() }
        let report = try await run(failing, isLight: false, lab)
        #expect(report.results.map(\.verdict.name) == ["passed", "failed", "skipped", "skipped", "skipped"])
        let light = LabFixture()
        defer { light.end() }
        let kept = try await run(light, isLight: true, savesMachines: true, lab)
        #expect(kept.results.map(\.verdict.name) == ["passed", "passed", "passed", "failed", "skipped"])
        #expect(light.fleet.names == ["a"])
    }

    @Test func `a pattern without a file is an error`() throws {
        let folder = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: folder) }
        try FileManager.default.createDirectory(at: folder.appending(path: "x.sh"), withIntermediateDirectories: true)
        try Data().write(to: folder.appending(path: "t[1].sh"))
        let error = #expect(throws: LabError.self) { try ScriptSelection.files(["*x.sh"], in: folder) }
        #expect(error?.description == "--each: no file matches \"*x.sh\" in \(folder.path)")
        #expect(try ScriptSelection.files(["t[1].sh"], in: folder).map(\.path) == [folder.path + "/t[1].sh"])
        #expect(
            try ScriptSelection.files([folder.path + "/t*"], in: URL(filePath: "/")).map(\.path) == [folder.path + "/t[1].sh"])
    }
}
