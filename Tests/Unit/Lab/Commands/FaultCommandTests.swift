import Foundation
import Testing

@testable import LabCommands

struct FaultCommandTests {
    @Test func `faults are listed until they are healed`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file("name: t\nmachines: {a: manager, b: worker, c: worker}\n")
        #expect(await fixture.lab("up", file).status == 0)
        let cut = await fixture.lab("fault", "t", "cut", "workers", "--to", "a", "--for", "1m", "--name", "one")
        #expect(cut.output == "The connections return after 1 min, or with: lab heal t\n", "\(cut.errors)")
        #expect(await fixture.lab("fault", "t", "slow", "b", "--delay", "20ms").status == 0)
        let table = await fixture.lab("status", "t").output.lines.suffix(2)
        #expect(
            table.map(\.withoutTimes) == [
                "Fault for another TIME: cut b c --to a", "Fault for another TIME: slow b --delay 20ms",
            ])

        struct Row: Decodable {
            struct Fault: Decodable { var fault: String }
            var machine: String
            var faults: [Fault]
        }
        let json = await fixture.lab("status", "t", "--format", "json").output
        let rows = try JSONDecoder().decode([Row].self, from: Data(json.utf8))
        #expect(rows.map(\.faults.count) == [0, 2, 1])
        #expect(await fixture.lab("fault", "t", "heal", "--name", "one").status == 0)
        #expect(await fixture.lab("status", "t").output.contains("slow b"))
        #expect(await fixture.lab("fault", "t", "heal", "b").status == 0)
        #expect(!(await fixture.lab("status", "t").output.contains("Fault")))
    }

    @Test func `heal ends the faults of some machines, or all`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        #expect(await fixture.lab("up", try fixture.file("name: t\nmachines: {a: manager, b: worker}")).status == 0)
        #expect(await fixture.lab("fault", "t", "fill", "a").status == 0)
        #expect(await fixture.lab("fault", "t", "fill", "b").status == 0)
        #expect(await fixture.lab("heal", "t", "--on", "a").status == 0)
        let status = await fixture.lab("status", "t").output
        #expect(!status.contains("fill a") && status.contains("fill b"))
        #expect(await fixture.lab("heal", "t").status == 0)
        #expect(!(await fixture.lab("status", "t").output.contains("Fault")))
    }

    @Test func `wrong options are named as they are typed`() async throws {
        let fixture = try CommandLineFixture()
        defer { fixture.end() }
        let file = try fixture.file("name: t\nmachines: {a: manager}\n")
        #expect(await fixture.lab("up", file).status == 0)
        for (words, message) in [
            (["slow", "a", "--loss", "5"], "--loss must be a percentage"),
            (["kill", "a", "--delay", "1s"], "--delay belongs to"),
            (["restore", "a"], "restore needs"), (["brake", "a"], "Name a fault"),
        ] {
            let outcome = await fixture.lab(["fault"] + words)
            #expect(outcome.status == 64)
            #expect(outcome.errors.contains(message), "\(outcome.errors)")
        }
    }
}
