import Foundation
import LabFakes
import MachineModel
import Testing

@testable import LabCore

/// The order of flags, stored settings, the lab file and the defaults.
@Suite struct LabSettingsTests {
    private let lab = "name: shop\nmanagers: 1\nvariables: {colour: [red, green, blue]}\n"

    @Test(arguments: [
        ["--orchestrator", "engine"], ["--no-faithful"], ["--engine-version", "28"], ["--system", "debian-12"], ["--seed", "2"],
        ["--light"], ["--allow", "db:5432"],
    ])
    func `a lab keeps a flag, also when it is recreated`(flag: [String]) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        #expect(await fixture.lab(["up", file] + flag).errors == "")
        let settings = try fixture.store.loadUp("shop").settings
        #expect(settings != LabSettings())
        #expect(await fixture.lab("up", "--recreate", file).status == 0)
        #expect(try fixture.store.loadUp("shop").settings == settings)
        let requests = fixture.fleet.state.withLock { $0.requests.map { "\($0)" } }
        #expect(requests.count == 2 && requests.first == requests.last)
    }

    @Test(arguments: [
        ("", ["--orchestrator", "engine"], "", ["--orchestrator", "swarmd"], Orchestrator.swarmd),
        ("orchestrator: swarmd", ["--orchestrator", "engine"], "orchestrator: swarmd", [], .engine),
        ("orchestrator: engine", [], "", [], .swarmd), ("", [], "orchestrator: engine", [], .engine),
        ("", ["--orchestrator", "engine"], "orchestrator: swarmd", [], .swarmd),
    ])
    func `a flag or an edit of the file replaces a stored setting`(
        before: String, first: [String], after: String, second: [String], expected: Orchestrator
    ) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab(["up", try fixture.file(lab + before)] + first).status == 0)
        #expect(await fixture.lab(["up", "--recreate", try fixture.file(lab + after)] + second).status == 0)
        #expect(fixture.fleet.state.withLock { $0.requests.last?.orchestrator } == expected)
    }

    @Test func `lab up repairs a swarm that lab try has kept`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let compose = URL(filePath: try fixture.file("services: {web: {image: nginx}}", "compose.yaml"))
        var keeping = StackLabs(root: fixture.store.machines, instance: "kept", fleet: { _ in fixture.fleet }, events: { _ in })
        keeping.keepsSwarm = true
        let opened = try await keeping.open(
            SwarmOutline(name: "shop", machines: [.init(name: "a", role: .manager)]), for: compose)
        _ = try await LabBuilder(opened.lab).reach(.start).summary
        try await opened.close()
        try await fixture.fleet.kill("a")

        #expect(await fixture.lab("up", "--instance", "kept", "shop").errors == "")
        #expect(fixture.fleet.calls.last { $0.hasSuffix(" a") } == "start a")
        #expect(await fixture.lab("up", "--recreate", "--instance", "kept", "shop").errors == "")
        #expect(fixture.fleet.state.withLock { $0.requests.map(\.orchestrator) } == [.engine, .engine])
    }
}
