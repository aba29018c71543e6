import Foundation
import LabFakes
import Synchronization
import Testing

@testable import LabCore

@Suite struct DockerContextTests {
    private let lab = "name: k\nmanagers: {count: 2, names: \"m{n}\"}\n"
    private let folder = TestFolder.path()
    private var settings: URL { folder.appending(path: "docker") }
    /// The SHA-256 digest of "lab-k", by which the client finds a context.
    private let id = "db7ab597a379d9aa2013dd77844084bc2c1427862054f2d46bff2bcabc1b1572"
    private var metadata: URL { settings.appending(path: "contexts/meta/\(id)/meta.json") }
    private var certificates: URL { settings.appending(path: "contexts/tls/\(id)") }

    private func fixture() throws -> LabFixture {
        for name in ["m1", "m2"] {
            let certificates = folder.appending(path: "certs/\(name)")
            try FileManager.default.createDirectory(at: certificates, withIntermediateDirectories: true)
            for file in ["ca.pem", "cert.pem", "key.pem"] { try Data(name.utf8).write(to: certificates.appending(path: file)) }
        }
        return LabFixture(FakeFleet(dockerConfiguration: settings))
    }

    /// Brings the lab up, and returns the notes for the user.
    private func notes(_ fixture: LabFixture) async throws -> [String] {
        let notes = Mutex<[String]>([])
        var workspace = try fixture.workspace(lab)
        workspace.events = { event in if case .note(let text) = event { notes.withLock { $0.append(text) } } }
        _ = try await MachineReconciler(workspace, options: .init(timeout: .seconds(2))).run()
        return notes.withLock { $0 }
    }

    private func host() throws -> String? {
        let content = try JSONSerialization.jsonObject(with: Data(contentsOf: metadata)) as? [String: Any]
        #expect(content?["Name"] as? String == "lab-k")
        return (content?["Endpoints"] as? [String: [String: Any]])?["docker"]?["Host"] as? String
    }

    @Test func `the context follows the lab and disappears with it`() async throws {
        let fixture = try fixture()
        defer { fixture.end(); try? FileManager.default.removeItem(at: folder) }
        _ = try await fixture.up(lab)
        let addresses = fixture.fleet.state.withLock { $0.machines.mapValues(\.url) }
        #expect(try host() == addresses["m1"])
        _ = try await RoleChange(fixture.workspace(lab), to: .worker).run(["m1"])
        #expect(try host() == addresses["m2"])
        #expect(try Data(contentsOf: certificates.appending(path: "docker/key.pem")) == Data("m2".utf8))
        // A client that uses the context returns to its default.
        let configuration = settings.appending(path: "config.json")
        try Data("{\n\t\"currentContext\": \"lab-k\",\n\t\"auths\": {\"a/b\": {}}\n}".utf8).write(to: configuration)
        _ = try await fixture.down("k")
        for file in [metadata.deletingLastPathComponent(), certificates] {
            #expect(!FileManager.default.fileExists(atPath: file.path))
        }
        #expect(
            try String(contentsOf: configuration, encoding: .utf8)
                == "{\n\t\"currentContext\": \"\",\n\t\"auths\": {\"a/b\": {}}\n}")
    }

    @Test func `a context of the user stays, and the lab comes up`() async throws {
        let fixture = try fixture()
        defer { fixture.end(); try? FileManager.default.removeItem(at: folder) }
        _ = try await fixture.up(lab)
        let own = Data(#"{"Name":"lab-k","Metadata":{},"Endpoints":{"docker":{"Host":"ssh://me"}}}"#.utf8)
        try own.write(to: metadata)
        #expect(
            try await notes(fixture) == [
                "No Docker context \"lab-k\": Docker has another context with this name, which stays as it is"
            ])
        _ = try await fixture.down("k")
        #expect(try Data(contentsOf: metadata) == own)
    }

    @Test func `settings that cannot be written only cause a note`() async throws {
        let fixture = try fixture()
        defer { fixture.end(); try? FileManager.default.removeItem(at: folder) }
        try Data().write(to: settings)
        #expect(try await notes(fixture).map { $0.hasPrefix("No Docker context \"lab-k\": ") } == [true])
        #expect(try await fixture.down("k") == ["m1", "m2"])
    }
}
