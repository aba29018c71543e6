import Foundation
import NIOCore
import Processes
import Testing

@testable import LabPage

struct PageTerminalTests {
    /// Collects the output of a terminal until it contains a text.
    private func output(
        of terminal: PageTerminal, until end: String, acknowledges: Bool = true
    ) async -> (text: String, bytes: Int) {
        let id = UUID()
        var (text, bytes) = ("", 0)
        for await part in await terminal.view(id) {
            bytes += part.readableBytes
            text = text.suffix(1000) + String(buffer: part)
            if text.contains(end) { break }
            if acknowledges { await terminal.acknowledge(part.readableBytes, by: id) }
        }
        return (text, bytes)
    }

    @Test func `programs have a terminal of the browser's size, and get its input`() async {
        let terminal = PageTerminal("one", Command("sh", ["-c", "tty; stty size; read -r word; echo got-$word; sleep 60"]))
        await terminal.resize(columns: 132, rows: 43)
        await terminal.restart()
        let start = await output(of: terminal, until: "132")
        #expect(start.text.contains("/dev/pts/"))
        #expect(start.text.contains("43 132"))
        await terminal.type("apple\n")
        // A browser that comes later also sees what was there.
        let all = await output(of: terminal, until: "got-apple")
        #expect(all.text.contains("43 132"))
        await terminal.end()
    }

    @Test func `a program has time to clean up`() async {
        let script = "trap 'trap - HUP; sleep 1 && rm $0; exit' HUP; touch $0; echo locked; while :; do sleep 0.1; done"
        let lock = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
        let terminal = PageTerminal("one", Command("sh", ["-c", script, lock]))
        await terminal.restart()
        _ = await output(of: terminal, until: "locked")
        await terminal.end()
        #expect(!FileManager.default.fileExists(atPath: lock))
    }

    @Test func `a browser that shows nothing holds nobody up, and catches up later`() async {
        let script = "yes 0123456789 | head -c 5000000; echo the-end; sleep 60"
        let terminal = PageTerminal("one", Command("sh", ["-c", script]))
        let sleeper = UUID()
        var received = 0
        var views = await terminal.view(sleeper).makeAsyncIterator()
        await terminal.restart()
        let watcher = await output(of: terminal, until: "the-end")
        #expect(watcher.text.contains("the-end"))
        // The last output replaces the gap.
        var text = ""
        while !text.contains("the-end"), let part = await views.next() {
            received += part.readableBytes
            text = text.suffix(1000) + String(buffer: part)
            await terminal.acknowledge(part.readableBytes, by: sleeper)
        }
        #expect(received < 2_000_000)
        await terminal.end()
    }

    @Test func `the program ends with its terminal`() async throws {
        let terminal = PageTerminal("one", Command("sh", ["-c", "echo pid-$$-; while :; do sleep 1; done"]))
        await terminal.restart()
        let start = await output(of: terminal, until: "-\r\n")
        let process = try #require(start.text.firstMatch(of: /pid-([0-9]+)-/).flatMap { Int32($0.1) })
        #expect(kill(process, 0) == 0)
        await terminal.end()
        #expect(kill(process, 0) != 0)
    }
}
