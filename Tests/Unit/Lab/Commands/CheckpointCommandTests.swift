import Foundation
import LabFakes
import Testing

@testable import LabCommands
@testable import LabCore

/// `suspend`, `resume`, `checkpoint`, `rewind` and `checkpoints`.
@Suite struct CheckpointCommandTests {
    private func fixture() async throws -> CommandLineFixture {
        let fixture = try CommandLineFixture()
        _ = await fixture.lab("up", try fixture.file("name: two\nmachines: {m1: manager, w1: worker}\n"))
        return fixture
    }

    @Test func `a checkpoint is created, listed, rewound to and removed`() async throws {
        let fixture = try await fixture()
        defer { fixture.end() }
        let taken = await fixture.lab("checkpoint", "two", "well")
        #expect(taken.status == 0)
        #expect(taken.errors == "")
        #expect(
            taken.output.lines.map(\.withoutTimes) == [
                "m1 | saving checkpoint \"well\"", "w1 | saving checkpoint \"well\"", "m1 | saved in checkpoint \"well\"",
                "w1 | saved in checkpoint \"well\"", "Created checkpoint \"well\" of lab \"two\": 2 machines (TIME)",
            ])
        let back = await fixture.lab("rewind", "two", "well")
        #expect(back.status == 0)
        #expect(
            back.output.lines.last?.withoutTimes
                == "Lab \"two\" rewound to checkpoint \"well\" in TIME (TIME of it for the swarm to recover)")
        #expect(
            await fixture.lab("checkpoints", "two").output.squeezed == """
                NAME AGE MACHINES STEP
                well AGE m1, w1 -

                """)
        let json = await fixture.lab("checkpoints", "two", "--format", "json").output
        let rows = try #require(try JSONSerialization.jsonObject(with: Data(json.utf8)) as? [[String: Any]])
        #expect(rows.count == 1)
        #expect(rows[0]["name"] as? String == "well")
        #expect(rows[0]["machines"] as? [String] == ["m1", "w1"])
        #expect(rows[0]["created"] is String)
        let removed = await fixture.lab("checkpoints", "two", "--remove", "well")
        #expect(removed == .init(status: 0, output: "Removed checkpoint \"well\" of lab \"two\"\n", errors: ""))
        #expect(await fixture.lab("checkpoints", "two").output == "NAME   AGE   MACHINES   STEP\n")
    }

    @Test func `errors suggest what to do`() async throws {
        let fixture = try await fixture()
        defer { fixture.end() }
        #expect(
            await fixture.lab("rewind", "two", "x").errors
                == "lab: lab \"two\" has no checkpoints; create one with lab checkpoint two NAME\n")
        #expect(await fixture.lab("checkpoint", "two", "a/b").errors.hasPrefix("lab: \"a/b\" is not a valid checkpoint name: "))
        let forgotten = await fixture.lab("checkpoint", "two")
        #expect(forgotten.status == 64)
        #expect(forgotten.errors.contains("\"two\" is a lab; name the checkpoint, too: lab checkpoint two <name>"))
        _ = await fixture.lab("checkpoint", "two", "a")
        let again = await fixture.lab("checkpoint", "two", "a")
        #expect(again.status == 2)
        #expect(again.errors.contains("replace it with --replace"))
        #expect(await fixture.lab("checkpoint", "two", "a", "--replace").status == 0)
        let none = await fixture.lab("checkpoints", "two", "--remove", "a", "--remove", "lost")
        #expect(none.status == 2)
        #expect(none.errors == "lab: lab \"two\" has no checkpoint \"lost\"\nIts checkpoints: a\n")
        #expect(try fixture.store.load("two")?.snapshot("a") != nil, "all or none")
        _ = await fixture.lab("down", "two")
        let file = fixture.root.appending(path: "x.yaml").path
        for words in [
            ["checkpoint", file, "a"], ["rewind", file, "a"], ["checkpoints", file], ["suspend", file], ["resume", file],
        ] {
            #expect(
                await fixture.lab(words) == .init(status: 2, output: "", errors: "lab: lab \"two\" is not up (lab up two)\n"),
                "\(words)")
        }
    }

    @Test func `rewind fails if a node does not recover`() async throws {
        let fixture = try await fixture()
        defer { fixture.end() }
        _ = await fixture.lab("checkpoint", "two", "a")
        fixture.fleet.swarms.state.withLock { $0.late = ["w1": .max] }
        let outcome = await fixture.lab("rewind", "two", "a", "--swarm-timeout", "2s")
        #expect(outcome.status == 2)
        #expect(outcome.errors.hasPrefix("lab: the swarm of lab \"two\" has not recovered after 2 s: w1 is down\n"))
        #expect(outcome.output.lines.contains("Waiting: w1 is down"))
        #expect(await fixture.lab("ls").output.contains("incomplete"))
    }

    @Test func `commands handle a suspended lab`() async throws {
        let fixture = try await fixture()
        defer { fixture.end() }
        let suspended = await fixture.lab("suspend", "two")
        #expect(suspended.status == 0)
        #expect(suspended.output.lines.last?.withoutTimes == "Lab \"two\" suspended: 2 machines in TIME")
        #expect(await fixture.lab("suspend", "two").output == "Lab \"two\" is already suspended\n")
        #expect(await fixture.lab("ls").output.lines[1].hasPrefix("two    0/2       suspended"))
        let status = await fixture.lab("status", "two")
        #expect(status.output.lines[1].hasPrefix("m1        Saved"))
        #expect(
            status.output.lines.last?.withoutTimes
                == "Lab \"two\" has been suspended for AGE; resume it with: lab resume two")
        #expect(
            try JSONSerialization.jsonObject(with: Data(await fixture.lab("status", "two", "--format", "json").output.utf8))
                is [Any])
        for words in [
            ["exec", "two", "--", "x"], ["ssh", "two", "m1", "--", "x"], ["promote", "two", "w1"], ["logs", "two"],
            ["env", "two"],
        ] {
            let outcome = await fixture.lab(words)
            #expect(outcome.status == 2, "\(words)")
            #expect(outcome.errors == "lab: lab \"two\" is suspended; resume it first (lab resume two)\n", "\(words)")
        }
        #expect(
            await fixture.lab("checkpoint", "two", "a").errors
                == "lab: lab \"two\" is suspended; resume it first (lab resume two)\n")
        let resumed = await fixture.lab("resume", "two")
        #expect(resumed.status == 0)
        #expect(
            resumed.output.lines.last?.withoutTimes
                == "Lab \"two\" resumed: 2 machines in TIME (TIME of it for the swarm to recover)")
        #expect(await fixture.lab("resume", "two").output == "Lab \"two\" is not suspended\n")
        _ = await fixture.lab("suspend", "two")
        let up = await fixture.lab("up", "two")
        #expect(up.output.lines.contains("m1 | resumed"))
        #expect(await fixture.lab("ls").output.lines[1].hasPrefix("two    2/2       up"))
    }

    @Test func `a failed suspension suggests what to do`() async throws {
        let fixture = try await fixture()
        defer { fixture.end() }
        fixture.fleet.state.withLock { $0.failing = ["suspend"] }
        let outcome = await fixture.lab("suspend", "two")
        #expect(outcome.status == 2)
        #expect(
            outcome.errors == """
                lab: cannot suspend lab "two": no space left on device
                Try again with lab suspend two, or resume the suspended machines with lab resume two

                """)
        #expect(await fixture.lab("ls").output.contains("partly suspended"))
    }
}
