import Foundation
import LabFakes
import Testing

@testable import LabCommands
@testable import LabCore

/// Commands act on the lab that the user means, and keep what the user has made.
@Suite struct TargetTests {
    private let lab = "name: shop\nmachines: {m1: {role: manager, memory: 512}}\n"

    @Test(arguments: [["down"], ["rewind", "saved"], ["fault", "kill", "m1"], ["run"], ["suspend"], ["exec", "--", "rm", "x"]])
    func `a command that changes a lab never takes the only one that is up`(words: [String]) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("up", try fixture.file(lab)).status == 0)
        #expect(await fixture.lab("checkpoint", "shop", "saved").status == 0)
        let calls = fixture.fleet.calls
        let outcome = await fixture.lab(words)
        #expect(outcome.status == 2 && outcome.errors.contains("a lab that is up (shop)"))
        #expect(fixture.fleet.calls == calls)
        #expect(await fixture.lab("status").status == 0)
    }

    @Test func `the file of a namesake does not remove a lab`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("up", try fixture.file(lab)).status == 0)
        let outcome = await fixture.lab("down", try fixture.file(lab, "other.yaml"))
        #expect(outcome.status == 2 && outcome.errors.contains("is up from another file"))
        #expect(fixture.fleet.names == ["m1"])
    }

    @Test(arguments: [["up"], ["run"]])
    func `an edited machine is named, and only --recreate replaces it`(verb: [String]) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        #expect(await fixture.lab("up", file).status == 0)
        _ = try fixture.file(lab.replacing("512", with: "768, cpus: 2"))
        for name in [file, "shop"] {
            let outcome = await fixture.lab(verb + [name])
            #expect(outcome.status == 2 && outcome.errors.contains("m1: cpus, memory") && outcome.errors.contains("--recreate"))
        }
        #expect(fixture.fleet.state.withLock { $0.removed }.isEmpty)
        #expect(await fixture.lab("up", "--recreate", "shop").status == 0)
        #expect(fixture.fleet.state.withLock { $0.requests.map(\.memoryMiB) } == [512, 768])
    }

    @Test func `an edited provisioning script is a change of the machine`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        _ = try fixture.file("echo one", "setup.sh")
        let file = try fixture.file(lab + "defaults: {provision: {run: ./setup.sh}}\n")
        #expect(await fixture.lab("up", file).status == 0)
        #expect(await fixture.lab("up", file).status == 0)
        _ = try fixture.file("echo two", "setup.sh")
        #expect(await fixture.lab("up", file).errors.contains("m1: provision"))
    }

    @Test func `--from refuses a checkpoint whose steps or scripts were edited`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let steps =
            "steps: [{name: a, on: host, run: sh seed.sh}, {name: b, on: m1, run: echo old}, {name: c, on: m1, run: echo c}]"
        _ = try fixture.file("echo one", "seed.sh")
        let file = try fixture.file(lab + steps)
        #expect(await fixture.lab("run", "--checkpoint-steps", file).status == 0)
        _ = try fixture.file(lab + steps.replacing("old", with: "new"))
        #expect(await fixture.lab("run", "--from", "step-3", file).errors.contains("step 2, \"b\""))
        #expect(await fixture.lab("run", "--from", "step-2", file).status == 0)
        _ = try fixture.file("echo two", "seed.sh")
        #expect(await fixture.lab("run", "--from", "step-2", file).errors.contains("seed.sh"))
    }

    @Test func `a checkpoint stays if its replacement fails`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("up", try fixture.file(lab)).status == 0)
        #expect(await fixture.lab("checkpoint", "shop", "good").status == 0)
        fixture.fleet.state.withLock { $0.failing = ["checkpoint"] }
        #expect(await fixture.lab("checkpoint", "--replace", "shop", "good").status == 2)
        fixture.fleet.state.withLock { $0.failing = [] }
        #expect(await fixture.lab("rewind", "shop", "good").status == 0)
        #expect(await fixture.lab("checkpoint", "--replace", "shop", "good").status == 0)
        #expect(await fixture.lab("rewind", "shop", "good").status == 0)
        #expect(fixture.fleet.state.withLock { $0.checkpoints.count } == 1)
    }

    @Test(arguments: [
        ([:], "unix:///var/run/docker.sock"), (["DOCKER_HOST": "tcp://203.0.113.1:2376"], "unix:///var/run/docker.sock"),
        (["DOCKER_HOST": "ssh://production"], "unix:///var/run/docker.sock"),
        (["DOCKER_HOST": "unix:///run/user/1000/docker.sock"], "unix:///run/user/1000/docker.sock"),
        (["DOCKER_HOST": "tcp://203.0.113.1:2376", "LAB_IMAGE_ENGINE": "builder"], "builder"),
    ])
    func `images come from a remote engine only if it is named`(variables: [String: String], expected: String) {
        #expect(ImageEngine(user: variables.merging(["DOCKER_CONFIG": "/nonexistent"]) { $1 }).name == expected)
    }
}
