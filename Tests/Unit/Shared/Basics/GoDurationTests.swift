import Basics
import Testing

@Suite("Durations in Go's notation") struct GoDurationTests {
    @Test func `durations are formatted as in Go`() {
        #expect(
            [0, 1, 999, 1000, 1500, 1012, 60_000, 100_000, 3_600_000].map { GoDuration.text(.milliseconds($0)) }
                == ["0s", "1ms", "999ms", "1s", "1.5s", "1.012s", "1m0s", "1m40s", "1h0m0s"])
    }

    @Test(arguments: [
        ("0", Duration.zero), ("1m30s", .seconds(90)), ("500ms", .milliseconds(500)), ("-1.5h", .seconds(-5400)),
        ("+2us", .microseconds(2)),
    ])
    func `durations are parsed as in Go`(text: String, duration: Duration) {
        #expect(GoDuration.parse(text) == duration)
    }

    @Test(arguments: ["", "1", "s", "1x", "1s ", "--1s", "1e3s", "1000000h"])
    func `other texts are refused`(text: String) {
        #expect(GoDuration.parse(text) == nil)
    }
}
