import Checkout
import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

/// Recorded states of labs from released states of main.
@Suite struct FormerStateTests {
    @Test(arguments: ["d5fae4e", "03b500b"]) func `a lab of a former release is still up`(_ release: String) throws {
        let root = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: root) }
        let store = LabStore(root: root)
        try FileManager.default.createDirectory(at: store.folder, withIntermediateDirectories: true)
        let recorded = Checkout.file("Tests/Unit/Lab/Core/Recorded/\(release).lab.json")
        try FileManager.default.copyItem(at: recorded, to: store.folder.appending(path: "former.json"))
        let state = try #require(try store.load("former"))
        #expect(state.machines == ["manager-1", "worker-1"] && state.settings.orchestrator == .swarmd && state.phase == .up)
        #expect(state.history.drift == .tests, "its machines may not become the state to which a reset returns")
        #expect(try state.topology().machines.map(\.name) == state.machines)
        #expect(state.snapshots.map(\.name) == (release == "d5fae4e" ? ["before"] : []))
    }

    private func load(_ recording: String, in fixture: LabFixture) throws -> LabState {
        try FileManager.default.createDirectory(at: fixture.store.folder, withIntermediateDirectories: true)
        try FileManager.default.copyItem(
            at: Checkout.file("Tests/Unit/Lab/Core/Recorded/\(recording)"), to: fixture.store.file("shop"))
        return try fixture.store.loadUp("shop")
    }

    @Test func `a lab of 9c9f9315 keeps its settings, its set-up and its saved secrets`() async throws {
        let project = try CachedProject()
        let state = try load("9c9f9315.lab.json", in: project.fixture)
        let settings = state.settings
        #expect(settings.origin == .labFile && settings.orchestrator == .engine && settings.isLight && !settings.isFaithful)
        #expect(settings.allowed?.map(\.description) == ["host:6379"])
        try project.fixture.store.write(state)
        #expect(try project.fixture.store.load("shop") == state)
        #expect(state.chain.count == 3 && state.snapshot("before")?.history.lastRecord == state.history.lastRecord)
        let secrets = Secrets(among: ["RECORDED_TOKEN": "made-up-token"])
        #expect(secrets.restoring(state.chain[1].session, isShell: true).contains("Bearer made-up-token"))

        try await project.shell(
            """
            rm -r roles/web; echo one >roles/main.yml; echo 'echo $COLOUR' >play.sh; echo site >site.yml
            chmod 644 roles/main.yml play.sh site.yml; chmod 755 roles
            """)
        try project.write("x.yaml", state.source)
        let lab = try project.workspace()
        let inputs = StepInputs(
            lab: lab, setup: lab.topology.setup[0], before: state.chain[0], environment: ["RECORDED_TOKEN": "made-up-token"],
            project: ProjectTree(of: lab))
        func changes() async throws -> [String] {
            let stored = state.chain[1].key
            return try await inputs.key(builds: false).comparable(toUnobserved: stored, in: lab).changes(since: stored)
        }
        // The state was recorded in another directory.
        #expect(try await changes() == ["the lab's folder"])
        try await project.shell("echo edited | tee play.sh site.yml")
        #expect(try await changes() == ["play.sh", "site.yml", "the lab's folder"])
    }

    @Test func `a swarm that lab try has kept with 9c9f9315 is known as such`() throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        #expect(try load("9c9f9315.try.json", in: fixture).settings.origin == .composeFile)
    }

    @Test func `a saved shell of 06bdfc3c keeps its variables, but not the engine of its user`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        try FileManager.default.createDirectory(at: fixture.store.folder, withIntermediateDirectories: true)
        let recorded = Checkout.file("Tests/Unit/Lab/Core/Recorded/06bdfc3c.lab.json")
        try FileManager.default.copyItem(at: recorded, to: fixture.store.file("former"))
        let state = try #require(try fixture.store.load("former"))
        let saved = try #require(state.snapshot("step-3")?.progress?.session)
        #expect(saved.contains("tcp://203.0.113.1:2376"))
        let lab = try fixture.workspace(state.source)
        let result = try await HostSession(of: lab, content: saved)
            .run("echo $colour $DOCKER_HOST", with: fixture.fleet, input: nil, timeout: .seconds(20)) { _, _ in }
        #expect(result.text == "blue unix:///nonexistent/eval-lab-env-first.sock\n")
    }
}
