import Dispatch
import Testing

@testable import LabFile

struct PatternTests {
    @Test func `a repeated group matches a long text`() throws {
        let text = "start\n" + String(repeating: "a line of a log\n", count: 60_000) + "done"
        #expect(try Pattern(#"start(.|\n)*done"#).matches(text))
        #expect(try Pattern(#"^(\w| )*ERROR"#).matches(String(repeating: "x", count: 1_000_000) + " ERROR"))
    }

    @Test func `a repeated set matches all that a step may print`() throws {
        let text = "start" + String(repeating: "x", count: 32 << 20) + "done"
        #expect(try Pattern.limited(to: .seconds(600)) { try Pattern(#"start[\s\S]*done"#).matches(text) })
    }

    @Test(arguments: [
        (#"^\w+$"#, "été\r\nb\u{2028}c", ["été", "b", "c"]), (#"\d+"#, "a1b22", ["1", "22"]), ("a*", "bä", ["", "", ""]),
        ("$", "a\r\nb", ["", ""]), (#"(?i)ÉTÉ"#, "été", ["été"]), (#"\x{e9}\p{L}"#, "ét", ["ét"]),
        (#"(?<=id=)[[:xdigit:]]+"#, "id=3f", ["3f"]), (#"\Q1+1\E"#, "1+1", ["1+1"]), ("a.b", "a\nb", []),
        (#"(x)?(b)"#, "b", ["b"]), (#"a\K"#, "aa", [""]), ("b", "a\0b", ["b"]),
    ])
    func `patterns know Unicode and all line ends`(pattern: String, text: String, values: [String]) throws {
        #expect(try Pattern(pattern).values(in: text) == values)
    }

    @Test(arguments: [("a(b", "parenthesis"), ("[a", "]"), ("*a", "quantifier"), (#"\C"#, #"\C"#), (#"\u00e9"#, #"\u"#)])
    func `an invalid pattern is rejected with the reason`(pattern: String, word: String) {
        let error = #expect(throws: PatternError.self) { try Pattern(pattern) }
        #expect(error?.reason.contains(word) == true)
    }

    @Test func `a search that needs too much memory is an error`() throws {
        let text = "start" + String(repeating: "x", count: 31_000_000) + "done"
        let error = #expect(throws: UndecidedPattern.self) {
            try Pattern.limited(to: .seconds(600)) { try Pattern(#"start(((.))|\r\n)*done"#).matches(text) }
        }
        #expect(error?.description.contains("too much memory") == true)
    }

    @Test func `a search that does not end is an error`() throws {
        let pattern = try Pattern(#"(\w+ ?)+ready"#)
        let error = #expect(throws: UndecidedPattern.self) {
            try Pattern.limited(to: .milliseconds(50)) {
                try pattern.matches("the service web has converged on all three nodes of the swarm after a while! ready")
            }
        }
        #expect(error?.description.contains("did not end in time") == true)
    }

    @Test func `cancellation ends a search`() async throws {
        let pattern = try Pattern(#"(\w+ ?)+ready"#)
        let search = Task {
            try Pattern.limited(to: .seconds(3600)) {
                try pattern.matches("the service web has converged on all three nodes of the swarm after a while! ready")
            }
        }
        // Other tests may occupy all threads of tasks.
        DispatchQueue.global().asyncAfter(deadline: .now() + .milliseconds(20)) { search.cancel() }
        await #expect(throws: CancellationError.self) { try await search.value }
    }

    @Test func `values are the first group, or else the match`() throws {
        #expect(try Pattern("ä(b)?|^$").values(in: "äb 😀ä") == ["b", "ä"])
        #expect(try Pattern("^$").matches(""))
    }
}
