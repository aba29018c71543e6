import Foundation
import LabFakes
import Testing

@testable import LabCommands
@testable import LabCore

/// `lab run -- COMMAND`. The command is a real process, and the test makes the calls of `lab` in its name.
@Suite struct TestCommandTests {
    private static let lab = """
        name: r
        managers: 1
        workers: 1
        variables: {colour: red}
        steps:
          - {name: one, run: one, on: worker-1}
        """

    /// Calls `body` with the environment of a command that is running.
    private func withinRun(
        _ fixture: CommandLineFixture, _ options: String..., staysUp: Bool = false,
        body: (CommandLineFixture) async throws -> Void
    ) async throws {
        let (dump, end) = (fixture.root.appending(path: "environment"), fixture.root.appending(path: "end"))
        let script = #"env -0 >"$0.new"; mv "$0.new" "$0"; until [ -e "$1" ]; do sleep 0.05; done"#
        let words = ["run", try fixture.file(Self.lab)] + options + ["--", "sh", "-c", script, dump.path, end.path]
        let run = Task {
            defer { try? Data().write(to: end) }
            return await fixture.lab(words)
        }
        while !dump.isFile, !end.isFile { try await Task.sleep(for: .milliseconds(20)) }
        do {
            defer { try? Data().write(to: end) }
            var inner = fixture
            for pair in try String(contentsOf: dump, encoding: .utf8).split(separator: "\0") {
                inner.environment[String(pair.prefix { $0 != "=" })] = String(pair.drop { $0 != "=" }.dropFirst())
            }
            try await body(inner)
        }
        #expect(await run.value.status == 0)
        #expect(fixture.fleet.names.isEmpty != staysUp)
        #expect(!FileManager.default.fileExists(atPath: fixture.store.runFolder("r").path))
    }

    @Test func `the environment describes the lab`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        try await withinRun(fixture) { inner in
            let variables = inner.environment
            let address = try #require(variables["LAB_ADDRESS_MANAGER_1"])
            #expect(variables["DOCKER_HOST"] == "tcp://\(address):2376")
            #expect([variables["LAB"], variables["LAB_MACHINES"], variables["colour"]] == ["r", "manager-1 worker-1", "red"])
            #expect(try String(contentsOfFile: variables["LAB_SSH_CONFIG"] ?? "", encoding: .utf8).contains("Host worker-1"))
            #expect(try String(contentsOfFile: variables["ANSIBLE_INVENTORY"] ?? "", encoding: .utf8).contains("'worker-1':"))
        }
    }

    @Test func `only the command can use the lab, and cannot end it`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        try await withinRun(fixture) { inner in
            #expect(await inner.lab("checkpoint", "mine").status == 0)
            #expect(try fixture.store.load("r")?.lifetime == .temporary, "the next run removes the lab if this one is killed")
            #expect(await fixture.lab("checkpoint", "r", "other").errors.contains("another lab command"))
            for verb in ["down", "run"] { #expect(await inner.lab(verb).errors.contains("within its lab run")) }
            let lock = try fixture.store.lockWithinRun("r")
            defer { lock.release() }
            #expect(await inner.lab("reset").errors.contains("another lab command"))
        }
    }

    @Test func `a reset rewinds, and creates the machines again if one is gone`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        try await withinRun(fixture) { inner in
            #expect(await inner.lab("reset", "--format", "json").output.contains(#""method":"rewind""#))
            try await fixture.fleet.remove("worker-1")
            #expect(await inner.lab("reset", "--format", "json").output.contains(#""method":"recreate""#))
            let request = fixture.fleet.state.withLock { $0.requests.last { $0.name == "worker-1" } }
            #expect(request?.address == inner.environment["LAB_ADDRESS_WORKER_1"])
            #expect(fixture.fleet.calls.count { $0 == "worker-1$ one" } == 2)
            #expect(await inner.lab("reset", "--format", "json").output.contains(#""method":"rewind""#))
        }
    }

    @Test func `a reset outside of a run changes nothing`() async throws {
        var fixture = try CommandLineFixture()
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(Self.lab))
        fixture.environment = ["LAB": "r", "LAB_RUN": "of a run that has ended"]
        let outcome = await fixture.lab("reset")
        #expect(outcome.status == 2 && outcome.errors.contains("only within lab run"))
        #expect(fixture.fleet.state.withLock(\.removed).isEmpty)
    }

    @Test(arguments: [("true", 0), ("exit 2", 2), ("exit 42", 42), ("kill -9 $$", 137)] as [(String, Int32)])
    func `the run has the exit status of the command`(script: String, status: Int32) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("run", try fixture.file(Self.lab), "--", "sh", "-c", script).status == status)
        #expect(fixture.fleet.names.isEmpty)
    }

    @Test(arguments: [("no-such-program", 127), ("go test", 127), ("/etc/passwd", 126), ("/etc", 126)] as [(String, Int32)])
    func `a program that cannot run is refused before the first machine`(program: String, status: Int32) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let outcome = await fixture.lab("run", try fixture.file(Self.lab), "--", program)
        #expect(outcome.status == status && outcome.errors.contains(program))
        #expect(fixture.fleet.calls.isEmpty)
    }

    @Test func `a lab file can still follow the dashes`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("run", "--", try fixture.file(Self.lab)).output.contains("1 steps, 1 passed"))
    }

    @Test func `the name of a lab can still follow the dashes`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        _ = await fixture.lab("up", try fixture.file(Self.lab))
        #expect(await fixture.lab("run", "--", "r").output.contains("1 steps, 1 passed"))
        #expect(await fixture.lab("run", "r", "--", "no-such-program").status == 127)
    }

    @Test func `the run after a killed one does not inherit its settings`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(Self.lab)
        _ = await fixture.lab("up", file, "--orchestrator", "engine")
        let state = try fixture.store.loadUp("r")
        let abandoned = LabTransition.Definition(
            file: state.file, source: state.source, settings: state.settings, lifetime: .temporary, machines: [],
            machineSettings: [:])
        try fixture.store.record(.upStarted(abandoned), for: "r")
        #expect(await fixture.lab("run", file, "--format", "json").output.contains(#""orchestrator":"swarmd""#))
        #expect(fixture.fleet.names.isEmpty)
    }

    @Test func `the command does not run after a failed step`() async throws {
        let fixture = try CommandLineFixture(FakeFleet { _, _ in CommandResult(status: 4) })
        defer { fixture.end() }
        let mark = fixture.root.appending(path: "ran")
        #expect(await fixture.lab("run", try fixture.file(Self.lab), "--continue", "--", "touch", mark.path).status == 1)
        #expect(!mark.isFile)
    }

    @Test(arguments: [["sleep", "600"], ["env", "-i", "sleep", "600"], ["sh", "-c", "trap '' TERM; sleep 600"]])
    func `a command that never ends is stopped at the timeout`(command: [String]) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file("{name: r, managers: 1}")
        let outcome = await fixture.lab(["run", file, "--timeout", "5s", "--"] + command)
        #expect(outcome.status == 124 && outcome.output.contains("it was stopped"))
        #expect(fixture.fleet.names.isEmpty)
    }

    @Test(arguments: [
        ("", [], "engine"), ("orchestrator: swarmd, ", [], "swarmd"), ("", ["--orchestrator", "swarmd"], "swarmd"),
    ])
    func `one setting chooses the orchestrator of tests that name none`(key: String, options: [String], expected: String)
        async throws
    {
        var fixture = try CommandLineFixture()
        defer { fixture.end() }
        fixture.environment["LAB_TEST_ORCHESTRATOR"] = "Engine"
        let file = try fixture.file("{name: r, \(key)managers: 1}")
        #expect(
            await fixture.lab(["run", file, "--format", "json"] + options).output.contains(#""orchestrator":"\#(expected)""#))
        _ = await fixture.lab("up", file)
        #expect(try fixture.store.load("r")?.settings.orchestrator == .swarmd)
    }

    @Test func `a reset keeps the work that the user has done since an earlier run`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("run", try fixture.file(Self.lab), "--keep", "--", "true").status == 0)
        #expect(await fixture.lab("exec", "r", "--on", "worker-1", "--", "precious").status == 0)
        try await withinRun(fixture, staysUp: true) { inner in
            let reset = await inner.lab("reset")
            #expect(reset.status == 2 && reset.errors.contains("lab run --in-place"))
        }
        #expect(fixture.fleet.state.withLock { $0.journals["worker-1", default: []] }.contains { $0.contains("precious") })
    }

    @Test func `a reset repeats the steps of its run, although a test has edited them`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        try await withinRun(fixture, "--light") { inner in
            _ = try fixture.file(Self.lab.replacing("run: one", with: "run: edited"))
            #expect(await inner.lab("reset").status == 0)
            #expect(fixture.fleet.calls.filter { $0.hasPrefix("worker-1$") } == ["worker-1$ one", "worker-1$ one"])
        }
    }

    @Test func `a reset does not return to what an earlier run has left`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("run", try fixture.file(Self.lab), "--keep", "--", "true").status == 0)
        try await withinRun(fixture, "--in-place", staysUp: true) { inner in
            #expect(await inner.lab("reset", "--format", "json").output.contains(#""method":"rewind""#))
            #expect(fixture.fleet.calls.count { $0 == "worker-1$ one" } == 3, "the steps ran again, after a rewind")
        }
    }
}
