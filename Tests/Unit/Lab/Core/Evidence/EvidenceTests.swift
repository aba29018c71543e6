import Foundation
import LabFakes
import Processes
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct EvidenceTests {
    private let lab = "name: k\nmanagers: {count: 2, names: \"m{n}\"}\nworkers: {count: 1, names: \"w{n}\"}\n"

    private func text(_ folder: URL?, _ name: String) throws -> String {
        try String(contentsOf: #require(folder).appending(path: name), encoding: .utf8)
    }

    @Test func `a failure leaves journals, the swarm, a picture and a report`() async throws {
        let fixture = LabFixture(
            FakeFleet { name, command in
                if name != "m2", command == "docker node ls" {
                    return CommandResult(status: 1, stdout: "", stderr: "no leader\n")
                }
                return CommandResult(status: 0, stdout: "\(name): \(command)\n")
            })
        defer { fixture.end() }
        _ = try await fixture.up(lab)
        let recorder = FailureRecorder(
            try fixture.workspace(lab), options: .init(artifacts: fixture.root.appending(path: "a/b"), savesMachines: true))
        let record = try await recorder.record(
            "2-it/works?", text: "it does not", since: Date(timeIntervalSince1970: 1_700_000_000))
        #expect(record.rewind == "lab rewind k 2-it-works")
        #expect(record.notes.isEmpty)
        #expect(fixture.store.labs().first?.snapshot("2-it-works") != nil)
        #expect(record.folder?.lastPathComponent == "2-it-works-")
        #expect(
            try text(record.folder, "failure.txt")
                == "it does not\n\nReturn to the instant of the failure: lab rewind k 2-it-works\n")
        #expect(try text(record.folder, "w1.log").hasPrefix("w1: sudo journalctl"))
        #expect(try text(record.folder, "w1.log").contains("--since=@1700000000 "))
        // The first manager does not know the swarm, but the second does.
        #expect(try text(record.folder, "swarm.txt").hasPrefix("m2: "))
        #expect(try text(record.folder, "cluster.svg").contains("<svg"))
        // Another run at the same time writes elsewhere.
        #expect(try await recorder.record("2-it/works?", text: "", since: Date()).folder?.lastPathComponent == "2-it-works--2")
    }

    @Test func `machines that do not answer are named, and cost a limited time`() async throws {
        let fixture = LabFixture(
            FakeFleet { name, _ in
                try await Task.sleep(for: .seconds(name == "w1" ? 60 : 0))
                return CommandResult(status: 1, stdout: "", stderr: "no quorum\n")
            })
        defer { fixture.end() }
        _ = try await fixture.up(lab)
        try await fixture.fleet.kill("m2")
        let evidence = ClusterEvidence(lab: try fixture.workspace(lab), timeout: .milliseconds(200))
        let silent = try await evidence.write(to: fixture.root, since: Date())
        #expect(silent == ["m2: the machine is Stopped", "w1: the machine did not answer within 200 ms"])
        let swarm = try text(fixture.root, "swarm.txt")
        #expect(swarm.hasPrefix("No manager answers:\n    m1: no quorum\n    m2: the machine is Stopped\n"))
        #expect(try text(fixture.root, "w1.log") == "the machine did not answer within 200 ms\n")
    }

    @Test func `light machines stay as the failure left them`() async throws {
        let fixture = LabFixture(FakeFleet { _, command in CommandResult(status: command == "bad" ? 1 : 0) })
        defer { fixture.end() }
        let file = "name: k\nmachines: {a: {role: none}}\nsteps: [{run: bad, on: a}]\n"
        for isLight in [true, false] {
            var topology = try fixture.workspace(file).topology
            topology.isLight = isLight
            let workspace = Workspace(
                topology: topology, file: fixture.root, source: file, fleet: fixture.fleet, store: fixture.store)
            let options = LabRun.Options(runner: .init(failures: .init(savesMachines: true)))
            let record = try #require(try await LabRun(workspace, options: options).run().results.first?.record)
            #expect(record.rewind == (isLight ? nil : "lab rewind k 1-bad"))
            #expect(record.notes.count == (isLight ? 1 : 0))
            #expect(fixture.fleet.names == ["a"])
            _ = try await fixture.down("k")
        }
    }

    @Test func `names become files and checkpoints`() {
        let names = [
            "../../etc": ("etc", "etc"), "a b//c": ("a-b-c", "a-b-c"),
            "été_1.py::test[x]": ("été_1.py-test-x-", "t-1-py-test-x"),
            "?": ("failure", "failure"), "": ("failure", "failure"), "a..b.": ("a..b.", "a-b"), "7_?": ("7_-", "failure7"),
        ]
        for (text, expected) in names {
            #expect(ArtifactFolder.fileName(text) == expected.0)
            #expect(Snapshot.name(for: text) == expected.1)
        }
        let long = String(repeating: "é/", count: 300) + "end"
        #expect(ArtifactFolder.fileName(long).utf8.count <= 200)
        #expect(Names.isCheckpoint(Snapshot.name(for: long)))
        #expect(Snapshot.name(for: long).hasSuffix("end"))
    }
}
