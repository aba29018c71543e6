import Foundation
import LabFakes
import Testing

@testable import LabCore

@Suite struct JSONOutputTests {
    private let lab = "{name: j, managers: 1, workers: 1}"

    @Test(arguments: [
        ["checkpoint", "j", "new"], ["rewind", "j", "base"], ["suspend"], ["resume"], ["fault", "kill", "worker-1"],
        ["heal"],
        ["promote", "worker-1"], ["down"],
    ])
    func `a command that changes a lab prints only its name`(words: [String]) async throws {
        var fixture = try CommandLineFixture()
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(lab))
        _ = await fixture.lab("checkpoint", "j", "base")
        fixture.environment["LAB"] = "j"
        let outcome = await fixture.lab(words + ["--format", "json"])
        #expect(outcome.status == 0, "\(outcome.errors)")
        #expect(outcome.output == #"{"lab":"j"}"# + "\n")
    }

    @Test(arguments: [("libvirt", true), ("lxc", false)])
    func `validate says whether a checkpoint can save the memory of all machines`(driver: String, saves: Bool) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file("{name: j, machines: {a: manager, b: {driver: \(driver)}}}")
        #expect(
            await fixture.lab("validate", file, "--file-only", "--format", "json").output.contains(#""savesMemory": \#(saves)"#))
    }

    @Test func `exec reports each machine, also one that is gone`() async throws {
        let fleet = FakeFleet { machine, _ in
            guard machine == "manager-1" else { throw FakeError("no such machine") }
            return CommandResult(status: 3, stdout: "a\u{1B}##[b\n", stderr: "c")
        }
        let fixture = try CommandLineFixture(fleet)
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(lab))
        try await fleet.remove("worker-1")
        let outcome = await fixture.lab("exec", "j", "--on", "manager-1,worker-1", "--format", "json", "--", "x")
        #expect(outcome.status == 255)
        #expect(
            outcome.output.replacing(/"seconds":[0-9.]+,/, with: "")
                == ##"[{"exit":3,"machine":"manager-1","stderr":"c","stdout":"a\u001b#\u0023[b\n"},"##
                + #"{"error":"no such machine","exit":255,"machine":"worker-1","stderr":"","stdout":""}]"# + "\n")
        #expect(await fixture.lab("exec", "j", "--on", "w*", "--", "x").status == 2, "no machine is no success")
    }

    @Test func `ls and env print their values`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        _ = await fixture.lab("up", file)
        #expect(
            await fixture.lab("ls", "--format", "json").output
                == #"[{"file":"\#(file)","machines":2,"name":"j","orchestrator":"swarmd","running":2,"state":"up"}]"# + "\n")
        let variables = await fixture.lab("env", "j", "--on", "worker-1", "--format=json").output
        #expect(try JSONDecoder().decode([String: String].self, from: Data(variables.utf8))["DOCKER_MACHINE_NAME"] == "worker-1")
    }

    @Test(
        arguments: [
            (["wait", "none", "web"], 2), (["exec", "--unknown"], 64), (["reset"], 2), (["run", "INVALID"], 2),
            (["validate", "INVALID"], 1), (["status", "none"], 2),
        ] as [([String], Int32)])
    func `an error is JSON, too`(words: [String], status: Int32) async throws {
        struct Failure: Decodable {
            let error: String
            let exitStatus: Int32
        }
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file("{name: j, managers: many}")
        let outcome = await fixture.lab(words.map { $0 == "INVALID" ? file : $0 } + ["--format", "json"])
        let failure = try JSONDecoder().decode(Failure.self, from: Data(outcome.output.utf8))
        #expect(outcome.status == status && failure.exitStatus == status)
        #expect(outcome.errors.contains(failure.error.prefix(20)))
    }
}
