import Dispatch
import Testing

@testable import LabFile

struct PatternTests {
    @Test func `a repeated group matches a long text`() throws {
        let text = "start\n" + String(repeating: "a line of a log\n", count: 60_000) + "done"
        #expect(try Pattern(#"start(.|\n)*done"#).matches(text))
        #expect(try Pattern(#"^(\w| )*ERROR"#).matches(String(repeating: "x", count: 1_000_000) + " ERROR"))
    }

    @Test func `a repeated choice of characters matches all that a step may print`() throws {
        let text = "start" + String(repeating: "x", count: 32 << 20) + "done"
        #expect(try Pattern.limited(to: .seconds(600)) { try Pattern(#"start(.|\n)*done"#).matches(text) })
    }

    @Test func `a group that becomes a set keeps its matches and values`() throws {
        let groups = [
            #"(.|\n)"#, #"(?:a|b)"#, #"(\w|-| )"#, #"([^a]|&)"#, #"(ab|c)"#, #"\(a|b\)"#, #"([a|b])"#, "[(a)*]",
        ]
        let texts = ["", "ab", "a-b c&", "b\r\nab\nb", "(a|b))b", "é\u{2028}b"]
        for group in groups {
            for rest in ["*", "+", "*?b", "+?b", "*b", "*+b", "+(b)"] {
                let original = try #require(Expression(group + rest))
                for text in texts {
                    let expected = try original.values(in: text, limit: .max, until: .now + .seconds(600))
                    #expect(try Pattern(group + rest).values(in: text) == expected, "\(group + rest) in \(text)")
                }
            }
        }
    }

    @Test func `a search that needs too much memory is an error`() throws {
        let text = "start" + String(repeating: "x", count: 31_000_000) + "done"
        let error = #expect(throws: UndecidedPattern.self) {
            try Pattern.limited(to: .seconds(600)) { try Pattern(#"start(.|\r\n)*done"#).matches(text) }
        }
        #expect(error?.description.contains("too much memory") == true)
    }

    @Test func `a search that ICU gives up is an error, and a long one that ends is not`() throws {
        let text = "a\r\nstart" + String(repeating: "x", count: 24 << 20)
        try Pattern.limited(to: .seconds(600)) {
            let error = #expect(throws: UndecidedPattern.self) { try Pattern(#"^start(((.)))*?$"#).matches(text) }
            #expect(error?.description.contains("too many steps") == true)
            let hasEnd = try Pattern("^start.*done").matches(text)
            #expect(!hasEnd)
        }
    }

    @Test func `a search that does not end is an error`() throws {
        let pattern = try Pattern(#"(\w+ ?)+ready"#)
        let error = #expect(throws: UndecidedPattern.self) {
            try Pattern.limited(to: .milliseconds(50)) {
                try pattern.matches("the service web has converged on all three nodes of the swarm after a while!")
            }
        }
        #expect(error?.description.contains("did not end in time") == true)
    }

    @Test func `cancellation ends a search`() async throws {
        let pattern = try Pattern(#"(\w+ ?)+ready"#)
        let search = Task {
            try Pattern.limited(to: .seconds(3600)) {
                try pattern.matches("the service web has converged on all three nodes of the swarm after a while!")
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
