import Foundation
import LabFakes
import Testing

@testable import LabCommands
@testable import LabCore

@Suite struct RunCommandTests {
    let lab = """
        name: r
        machines: {a: {role: none}}
        steps:
          - {name: one, run: one, on: a}
          - {name: two, run: two, on: a}
        """

    @Test func `run prints every step and a summary`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let outcome = await fixture.lab("run", try fixture.file(lab))
        #expect(outcome.status == 0)
        #expect(outcome.errors == "")
        #expect(
            outcome.output.lines.map(\.withoutTimes).filter { !$0.hasPrefix("a | ") } == [
                "Lab \"r\" is up", "ok    1/2  one  (TIME)", "ok    2/2  two  (TIME)", "Taking lab \"r\" down",
                "Lab \"r\" passed: 2 steps, 2 passed (TIME)",
            ])
    }

    @Test func `mistakes are tested by default, except in bundled lessons`() throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let locator = LabLocator(directory: fixture.root, store: fixture.store)
        let bundled = try locator.find("tutorial-3-nodes")
        let own = try locator.find(try fixture.file(lab))
        #expect(try !Run.parse([]).testsMistakes(of: bundled))
        #expect(try Run.parse(["--mistakes"]).testsMistakes(of: bundled))
        #expect(try Run.parse([]).testsMistakes(of: own))
        #expect(try !Run.parse(["--no-mistakes"]).testsMistakes(of: own))
    }

    @Test func `a failed step shows its line, command and output`() async throws {
        let fixture = try CommandLineFixture(FakeFleet { _, _ in CommandResult(status: 4, stdout: "no luck\n") })
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let junit = fixture.root.appending(path: "r.xml")
        let outcome = await fixture.lab("run", file, "--junit", junit.path)
        #expect(outcome.status == 1)
        let lines = outcome.output.lines.map(\.withoutTimes)
        let start = try #require(lines.firstIndex { $0.hasPrefix("FAIL") })
        #expect(
            Array(lines[start...].prefix(5)) == [
                "FAIL  1/2  one  (TIME)  \(file):4", "      expected exit status 0, but it was 4", "      $ one",
                "      | no luck",
                "skip  2/2  two  (step 1 did not pass)",
            ])
        #expect(lines.last == "Lab \"r\" FAILED: 2 steps, 1 failed, 1 skipped (TIME)")
        #expect(try String(contentsOf: junit, encoding: .utf8).contains("failures=\"1\""))
    }

    @Test func `the summary counts the failed commands of another platform's lesson`() async throws {
        let fixture = try CommandLineFixture(FakeFleet { _, _ in CommandResult(status: 127, stdout: "") })
        defer { fixture.end() }
        let outcome = await fixture.lab("run", try fixture.file("```.term1\ndcoker ps\n```\n", "typo.md"))
        #expect(outcome.output.lines.last?.contains("1 passed; 1 of its commands failed") == true, "\(outcome)")
    }

    @Test func `output of a machine cannot control the terminal`() async throws {
        let hostile = "\u{1B}[1A\u{1B}[2Kok    1/2  one\rall well"
        let fixture = try CommandLineFixture(FakeFleet { _, _ in CommandResult(status: 4, stdout: hostile, stderr: hostile) })
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let outcomes = [
            await fixture.lab("run", file, "--keep"), await fixture.lab("exec", "r", "--", "x"), await fixture.lab("logs", "r"),
        ]
        for outcome in outcomes {
            #expect(outcome.output.contains("␛[1A␛[2Kok    1/2  one"))
            #expect(!(outcome.output + outcome.errors).contains { "\u{1B}\r".contains($0) })
        }
    }

    @Test func `an unreachable machine exits with 2`() async throws {
        let fixture = try CommandLineFixture(FakeFleet { _, _ in throw FakeError("ssh: no route to host") })
        defer { fixture.end() }
        let outcome = await fixture.lab("run", try fixture.file(lab))
        #expect(outcome.status == 2)
        #expect(outcome.output.contains("ERROR 1/2  one"))
    }

    @Test func `a run continues from the checkpoint of a step`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let first = await fixture.lab("run", file, "--checkpoint-steps")
        #expect(first.status == 0)
        #expect(
            first.output.lines.last
                == "Rewind to a step with: lab rewind r step-2; continue the run from there with: lab run r --from step-2"
        )
        #expect(
            await fixture.lab("checkpoints", "r").output.squeezed == """
                NAME AGE MACHINES STEP
                step-1 AGE a before the first
                step-2 AGE a after 1, one

                """)
        let second = await fixture.lab("run", file, "--from", "step-2")
        #expect(second.status == 0)
        let lines = second.output.lines.map(\.withoutTimes).filter { !$0.hasPrefix("a | ") }
        #expect(
            lines == [
                "Lab \"r\" rewound to checkpoint \"step-2\" in TIME", "skip  1/2  one  (before checkpoint \"step-2\")",
                "ok    2/2  two  (TIME)", "Lab \"r\" was up before, so it stays up",
                "Lab \"r\" passed: 2 steps, 1 passed, 1 skipped (TIME)",
            ])
        let unknown = await fixture.lab("run", file, "--from", "step-9")
        #expect(unknown.status == 2)
        #expect(unknown.errors.hasPrefix("lab: lab \"r\" has no checkpoint \"step-9\"; did you mean \"step-1\"?\n"))
    }

    @Test func `run --from needs a lab that is up`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let outcome = await fixture.lab("run", try fixture.file(lab), "--from", "step-2")
        #expect(outcome == .init(status: 2, output: "", errors: "lab: lab \"r\" is not up (lab up r)\n"))
        #expect(fixture.fleet.names == [])
    }

    @Test func `JSON output has an object for each event, and nothing else`() async throws {
        let fixture = try CommandLineFixture(FakeFleet { _, _ in CommandResult(status: 4, stdout: "no luck\n") })
        defer { fixture.end() }
        let file = try fixture.file(lab)
        let outcome = await fixture.lab("run", file, "--format", "json", "--artifacts", fixture.root.appending(path: "out").path)
        #expect(outcome.status == 1)
        #expect(outcome.errors.contains("FAIL  1/2  one"))
        let objects = try outcome.output.lines.map { line in
            try #require(JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
        }
        let steps = objects.filter { $0["event"] as? String == "step" }
        #expect(steps.map { $0["result"] as? String } == ["failed", "skipped"])
        #expect(steps[0]["line"] as? Int == 4)
        #expect(steps[0]["output"] as? String == "no luck")
        let folder = try #require(steps[0]["artifacts"] as? String)
        #expect(try String(contentsOfFile: folder + "/failure.txt", encoding: .utf8).contains("$ one\nno luck\n"))
        let end = try #require(objects.last)
        #expect(end["event"] as? String == "end")
        #expect([end["exitStatus"], end["failed"], end["skipped"], end["passed"]].map { $0 as? Int } == [1, 1, 1, 0])
    }

    @Test func `GitHub shows failed steps beside their lines, and a summary`() async throws {
        var fixture = try CommandLineFixture(FakeFleet { _, command in CommandResult(status: command == "one" ? 0 : 4) })
        defer { fixture.end() }
        let summary = fixture.root.appending(path: "summary.md")
        try Data("before\n".utf8).write(to: summary)
        fixture.environment = [
            "GITHUB_ACTIONS": "true", "GITHUB_WORKSPACE": fixture.root.path, "GITHUB_STEP_SUMMARY": summary.path,
        ]
        let file = try fixture.file(lab.replacing("name: two", with: "name: '50%, a|b: <i>two'"))
        let outcome = await fixture.lab("run", file)
        #expect(
            outcome.output.lines.filter { $0.hasPrefix("::") } == [
                "::error file=x.yaml,line=5,title=Lab r%2C step 2%3A 50%25%2C a|b%3A <i>two::expected exit status 0, but it was 4"
            ])
        let table = try String(contentsOf: summary, encoding: .utf8).withoutTimes
        #expect(table.hasPrefix("before\n### Lab r: failed\n"))
        #expect(table.contains(#"| 2. 50%, a\|b: \<i\>two | failed | TIME | expected exit status 0, but it was 4 |"#))
    }

    @Test func `on GitHub, the output of a step contains no command for the runner`() async throws {
        var fixture = try CommandLineFixture(FakeFleet { _, _ in CommandResult(status: 1, stdout: "x ##[error]forged") })
        defer { fixture.end() }
        fixture.environment = ["GITHUB_ACTIONS": "true"]
        let file = try fixture.file(#"{name: r, managers: 1, steps: [{name: "a\n::warning::forged", on: manager-1, run: x}]}"#)
        let output = await fixture.lab("run", file).output
        #expect(output.contains("x ## [error]forged") && !output.contains("##["))
        #expect(output.lines.filter { $0.hasPrefix("::") }.map { $0.prefix(7) } == ["::error"])
    }

    @Test func `lab load goes on when a machine of some lab does not answer`() async throws {
        let fixture = try CommandLineFixture(FakeFleet(machines: ["lost"]) { _, _ in throw FakeError("No route to host") })
        defer { fixture.end() }
        let outcome = await fixture.lab("load", try fixture.file("", "shop.tar"))
        #expect(outcome.status == 0)
        #expect(outcome.output.contains("Warning: lost may keep another build of shop:dev: No route to host"))
    }

    @Test func `the lab file may follow the scripts`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let script = try fixture.file("exit 0", "t.sh")
        let outcome = await fixture.lab("run", "--each", script, try fixture.file(lab))
        #expect(outcome.status == 0)
        #expect(outcome.output.contains("ok    3/3  \(script)"))
        let unknown = await fixture.lab("run", try fixture.file(lab), "--each", "nowhere/*.sh")
        #expect(unknown.status == 2)
        #expect(unknown.errors.hasPrefix("lab: --each: no file matches \"nowhere/*.sh\" in "))
        #expect(await fixture.lab("run", "--each", script, "--step", "one").status == 64)
    }

    @Test func `evidence and inventory need a lab that is up`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file("name: r\nmanagers: 1\nworkers: 1\n")
        #expect(await fixture.lab("evidence", file).status == 2)
        #expect(await fixture.lab("inventory", file).status == 2)
        _ = await fixture.lab("up", file)
        let evidence = await fixture.lab("evidence", file, "--artifacts", fixture.root.path, "--name", "a::b", "--checkpoint")
        #expect(
            evidence.output.lines == [fixture.root.path + "/a-b", "Return to this instant: lab rewind r a-b"])
        let inventory = await fixture.lab("inventory", file).output
        #expect(inventory.hasPrefix("all:\n  children:\n    managers:\n      hosts:\n        'manager-1':\n          ansible_"))
    }

    @Test func `a lab that is up keeps whether it is faithful`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file(lab)
        #expect(await fixture.lab("up", file).status == 0)
        #expect(await fixture.lab("run", file).status == 0)
        #expect(await fixture.lab("run", file, "--no-faithful").errors.contains("is up with a swarm that is faithful"))
        #expect(await fixture.lab("down", file).status == 0)
        #expect(await fixture.lab("up", file, "--no-faithful").status == 0)
        #expect(await fixture.lab("run", file).status == 0)
        #expect(await fixture.lab("run", file, "--faithful").errors.contains("is up with a swarm that is not faithful"))
    }

    @Test(arguments: [([], nil), (["--no-faithful"], 1_000_000_000)] as [([String], Int64?)])
    func `only a lab that is not faithful shortens the heartbeat`(options: [String], period: Int64?) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab(["up", try fixture.file("{name: r, managers: 1}")] + options).status == 0)
        let specs = fixture.fleet.swarms.state.withLock { $0.clusters.values.map(\.spec) }
        #expect(specs.map { $0?.dispatcher?.heartbeatPeriod } == [period])
    }

    @Test(arguments: [(["--", "true"], "engine"), ([], "swarmd"), (["--orchestrator", "swarmd", "--", "true"], "swarmd")])
    func `a test gets Docker's Swarm mode, and a scenario swarmd`(words: [String], orchestrator: String) async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let outcome = await fixture.lab(["run", try fixture.file("{name: r, managers: 1}")] + words)
        #expect(fixture.fleet.state.withLock { $0.requests.map(\.orchestrator.rawValue) } == [orchestrator])
        #expect(outcome.output.hasPrefix("Times are those of") == !words.isEmpty)
    }
}
