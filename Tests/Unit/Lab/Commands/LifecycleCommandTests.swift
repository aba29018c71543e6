import Foundation
import LabFakes
import Testing

@testable import LabCommands
@testable import LabCore

/// `validate`, `up`, `status`, `ls` and `down`, and the handling of invalid input.
@Suite struct LifecycleCommandTests {
    let lab = """
        name: two
        machines:
          m1: manager
          w1: worker
        """

    @Test func `up, status, ls and down report the lab`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let up = await fixture.lab("up", file)
        #expect(up.status == 0)
        #expect(up.errors == "")
        #expect(up.output.lines.contains("m1 | created"))
        #expect(up.output.lines.last?.withoutTimes == "Lab \"two\" is up (TIME)")
        #expect(
            await fixture.lab("up", file).output.lines.last?.withoutTimes == "Lab \"two\" is up; nothing to do (TIME)")
        #expect(
            await fixture.lab("ls").output.squeezed == """
                NAME RUNNING STATE ORCHESTRATOR SINCE FILE
                two 2/2 up swarmd AGE \(file)

                """)
        #expect(await fixture.lab("ls", "-q").output == "two\n")
        let status = await fixture.lab("status", "two")
        #expect(status.output.lines[0] == "MACHINE   STATE     ADDRESS          ROLE      SWARM    NODE    AVAILABILITY")
        #expect(status.output.lines[1].hasPrefix("m1        Running   192.168.99."))
        #expect(status.output.lines[1].hasSuffix("manager   Leader   Ready   Active"))
        let down = await fixture.lab("down", "two")
        #expect(down.status == 0)
        #expect(down.output.lines.last == "Lab \"two\" is down: removed m1, w1")
        #expect(await fixture.lab("down", file) == .init(status: 0, output: "Lab \"two\" is not up\n", errors: ""))
    }

    @Test func `a lab can be up in several instances`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        #expect(await fixture.lab("up", "--instance", "job7", file).status == 0)
        #expect(await fixture.lab("ls", "-q").output == "")
        #expect(
            await fixture.lab("ls").output.squeezed == """
                NAME RUNNING STATE ORCHESTRATOR SINCE FILE INSTANCE
                two 2/2 up swarmd AGE \(file) job7

                """)
        #expect(await fixture.lab("down", "two").errors.contains("no lab \"two\""))
        #expect(await fixture.lab("down", "--instance", "job7", "two").status == 0)
        #expect(!FileManager.default.fileExists(atPath: fixture.root.appending(path: "instances/job7").path))
        #expect(await fixture.lab("up", "--instance", "../x", file).status == 64)
    }

    @Test func `a store in a folder called instances outlives its labs`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let store = fixture.root.appending(path: "instances/ci")
        let certificates = store.appending(path: "certs")
        try FileManager.default.createDirectory(at: certificates, withIntermediateDirectories: true)
        // The first machine in such a store creates this file.
        try Data().write(to: store.appending(path: ".instance"))
        for verb in ["up", "down"] { #expect(await fixture.lab(verb, "--storage-path", store.path, file).status == 0) }
        #expect(FileManager.default.fileExists(atPath: certificates.path))
    }

    @Test func `an invalid file exits with 1 in validate and 2 elsewhere`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file("name: two\nmachines: {a: manger}\n")
        let reason =
            "\(file):2:15: error: the role of machine \"a\" must be manager or worker or none, not \"manger\"; did you mean \"manager\"?\n"
        #expect(await fixture.lab("validate", file) == .init(status: 1, output: reason, errors: ""))
        #expect(await fixture.lab("up", file) == .init(status: 2, output: "", errors: reason))
        let valid = try fixture.file(lab, "y.yaml")
        #expect(
            await fixture.lab("validate", valid).output
                == "\(valid): valid: lab \"two\", 2 machines (1 manager, 1 worker), 0 steps\n"
        )
    }

    @Test func `validate warns about a check that tells a learner nothing`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let outcome = await fixture.lab("validate", try fixture.file(lab + "\nsteps: [{text: a, check: {on: m1, run: ls}}]"))
        #expect(outcome.status == 0 && outcome.output.contains("has no \"missing\""))
    }

    @Test func `an unknown lab is an error`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let up = await fixture.lab("status", "nowhere")
        #expect(up.status == 2)
        #expect(up.errors == "lab: no lab \"nowhere\": it is not up and there is no file nowhere.yaml here\n")
        let file = await fixture.lab("up", "/nowhere/x.yaml")
        #expect(file == .init(status: 2, output: "", errors: "lab: there is no file /nowhere/x.yaml\n"))
    }

    @Test(arguments: [
        ["frobnicate"], ["up", "--parallel", "0"], ["up", "--parallel", "x"], ["run", "--step", "("], ["run", "--timeout", "0s"],
        ["ssh"], ["exec"], ["checkpoint"], ["rewind"], ["checkpoint", "a", "b", "c"], ["checkpoints", "--format", "xml"],
        ["resume", "--swarm-timeout", "soon"], ["suspend", "a", "b"],
    ])
    func `invalid arguments exit with 64`(words: [String]) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let outcome = await fixture.lab(words)
        #expect(outcome.status == 64)
        #expect(outcome.errors.hasPrefix("Error: "))
        #expect(outcome.output == "")
        #expect(fixture.fleet.calls.isEmpty)
    }

    @Test func `help exits with 0`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let help = await fixture.lab("up", "--help")
        #expect(help.status == 0)
        #expect(help.output.contains("Bring a lab up"))
        #expect(help.errors == "")
    }

    @Test func `a failed up reports the reason and leaves nothing`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        fixture.fleet.state.withLock { _ = $0.failingCreates.insert("w1") }
        let up = await fixture.lab("up", file)
        #expect(up.status == 2)
        #expect(up.errors == "lab: no room for w1\n")
        #expect(up.output.lines.contains("w1 | no room for w1"))
        #expect(fixture.fleet.names == [])
    }

    @Test func `an interrupted up exits with 130 and leaves nothing`() async throws {
        let fixture = try CommandLineFixture(FakeFleet(creating: { _ in try await Task.sleep(for: .seconds(30)) }))
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let task = Task { await fixture.lab("up", file) }
        while fixture.fleet.calls.isEmpty { try await Task.sleep(for: .milliseconds(5)) }
        task.cancel()
        let outcome = await task.value
        #expect(outcome.status == 130)
        #expect(outcome.errors == "lab: interrupted\n")
        #expect(fixture.fleet.names == [])
    }

    @Test func `concurrent commands on a lab are refused`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let lock = try fixture.store.lock("two")
        defer { lock.release() }
        for verb in ["up", "down", "run", "suspend", "resume"] {
            let outcome = await fixture.lab(verb, file)
            #expect(outcome.status == 2, "\(verb)")
            #expect(outcome.errors.contains("another lab command is using lab \"two\""), "\(verb)")
        }
    }

    // MARK: Commands on machines

    @Test func `exec prefixes lines and returns the highest status`() async throws {
        let fixture = try CommandLineFixture(
            FakeFleet { machine, command in
                CommandResult(status: machine == "w1" ? 3 : 0, stdout: "\(command)\n", stderr: "e\n")
            })
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(lab))
        let outcome = await fixture.lab("exec", "two", "--", "uname", "-a")
        #expect(outcome.status == 3)
        #expect(outcome.output.lines.sorted() == ["m1 | uname -a", "w1 | uname -a"])
        #expect(outcome.errors.lines.sorted() == ["m1 | e", "w1 | e"])
        let other = await fixture.lab("exec", "two", "--on", "w3", "--", "x")
        #expect(
            other
                == .init(
                    status: 2, output: "",
                    errors: "lab: lab \"two\" has no machine \"w3\"; did you mean \"w1\"?\nIts machines: m1, w1\n"))
    }

    @Test func `ssh forwards output and exit status`() async throws {
        let fixture = try CommandLineFixture(FakeFleet { _, _ in CommandResult(status: 7, stdout: "out", stderr: "err") })
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(lab))
        #expect(await fixture.lab("ssh", "two", "m1", "--", "x") == .init(status: 7, output: "out", errors: "err"))
    }

    @Test func `env exempts the machines from the user's proxy`() {
        func exceptions(_ environment: [String: String]) -> [String] {
            Env.proxyExceptions(for: ["192.168.99.0/24", "192.168.99.101"], in: environment).map { "\($0.name)=\($0.value)" }
        }
        #expect(exceptions(["NO_PROXY": "a.example"]) == [])
        #expect(
            exceptions(["https_proxy": "http://proxy:3128", "NO_PROXY": "a.example,192.168.99.0/24"]) == [
                "NO_PROXY=a.example,192.168.99.0/24,192.168.99.101", "no_proxy=a.example,192.168.99.0/24,192.168.99.101",
            ])
        #expect(exceptions(["HTTP_PROXY": "http://proxy:3128", "no_proxy": "*"]) == [])
    }

    @Test func `promote, env and graph`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(lab))
        #expect(await fixture.lab("promote", "two", "w1").output == "Node w1 promoted to a manager in the swarm.\n")
        #expect(await fixture.lab("demote", "two", "w1").output == "Manager w1 demoted in the swarm.\n")
        let env = await fixture.lab("env", "two").output
        #expect(env.lines.contains("export DOCKER_MACHINE_NAME=\"m1\""))
        #expect(env.hasSuffix("# Run this command to configure your shell: \n# eval $(lab env two)\n"))
        #expect(await fixture.lab("graph", "two", "--format", "mermaid").output.contains("<b>m1</b>"))
    }
}
