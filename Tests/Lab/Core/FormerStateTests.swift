import Checkout
import Foundation
import LabFakes
import Testing

@testable import LabCore

/// Recorded states of labs from released states of main.
@Suite struct FormerStateTests {
    @Test(arguments: ["d5fae4e", "03b500b"]) func `a lab of a former release is still up`(_ release: String) throws {
        let root = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: root) }
        let store = LabStore(root: root)
        try FileManager.default.createDirectory(at: store.folder, withIntermediateDirectories: true)
        let recorded = Checkout.file("Tests/Lab/Core/Recorded/\(release).lab.json")
        try FileManager.default.copyItem(at: recorded, to: store.folder.appending(path: "former.json"))
        let state = try #require(try store.load("former"))
        #expect(state.machines == ["manager-1", "worker-1"] && state.orchestrator == .swarmd && state.isComplete)
        #expect(state.hasRunTests, "its machines may not become the state to which a reset returns")
        #expect(try state.topology().machines.map(\.name) == state.machines)
        #expect(state.checkpoints.map(\.name) == (release == "d5fae4e" ? ["before"] : []))
    }

    @Test func `a saved shell of 06bdfc3c keeps its variables, but not the engine of its user`() async throws {
        let fixture = LabFixture()
        defer { fixture.end() }
        try FileManager.default.createDirectory(at: fixture.store.folder, withIntermediateDirectories: true)
        let recorded = Checkout.file("Tests/Lab/Core/Recorded/06bdfc3c.lab.json")
        try FileManager.default.copyItem(at: recorded, to: fixture.store.file("former"))
        let state = try #require(try fixture.store.load("former"))
        let saved = try #require(state.checkpoint("step-3")?.progress?.session)
        #expect(saved.contains("tcp://203.0.113.1:2376"))
        let lab = try fixture.workspace(state.source)
        let result = try await HostSession(of: lab, content: saved)
            .run("echo $colour $DOCKER_HOST", with: fixture.fleet, input: nil, timeout: .seconds(20)) { _, _ in }
        #expect(result.text == "blue unix:///nonexistent/eval-lab-env-first.sock\n")
    }
}
