import DockerAPI
import NIOCore
import SwarmModel
import Synchronization
import Testing

@testable import SwarmAgent

@Suite("Logs of containers", .timeLimit(.minutes(5)))
struct LogTests {
    private final class Lines: Sendable {
        private let value = Mutex<[String]>([])
        var lines: [String] { value.withLock { $0 } }

        func add(_ lines: [String]) { value.withLock { $0 += lines } }
    }

    private static func frame(_ stream: UInt8, _ text: String) -> [UInt8] {
        let length = UInt32(text.utf8.count)
        return [stream, 0, 0, 0] + (0..<4).map { UInt8(truncatingIfNeeded: length >> (24 - 8 * $0)) } + Array(text.utf8)
    }

    @Test(arguments: 1...40)
    func `frames are reassembled from any pieces`(size: Int) {
        let bytes =
            Self.frame(1, "2026-11-21T09:15:02.250000001Z hello\n") + Self.frame(2, "2026-11-21T09:15:03.000000000Z \n")
            + Self.frame(1, "2026-11-21T09:15:04.000000000Z no end")
        var frames = LogFrames(isFramed: true)
        var lines: [LogFrames.Line] = []
        for start in stride(from: 0, to: bytes.count, by: size) {
            frames.append(ByteBuffer(bytes: bytes[start..<min(start + size, bytes.count)]))
            while let line = frames.next() { lines.append(line) }
        }
        #expect(lines.map { String(decoding: $0.text, as: UTF8.self) } == ["hello\n", "\n", "no end"])
        #expect(lines.map(\.isError) == [false, true, false])
        #expect(lines.first?.time == Timestamp("2026-11-21T09:15:02.250000001Z"))
    }

    @Test
    func `terminal output is split into lines`() {
        var frames = LogFrames(isFramed: false)
        frames.append(ByteBuffer(string: "2026-11-21T09:15:02Z a b\r\n2026-11-21T09:15:03Z c"))
        #expect(frames.next()?.text == Array("a b\r\n".utf8))
        #expect(frames.next() == nil)
        #expect(frames.remainder()?.text == Array("c".utf8))
    }

    @Test
    func `terminal output without line feeds arrives in pieces`() {
        let bar = String(repeating: "=", count: 16 << 10)
        var frames = LogFrames(isFramed: false)
        frames.append(ByteBuffer(string: "2026-11-21T09:15:02.000000000Z \(bar)2026-11-21T09:15:03.000000000Z \(bar)2026"))
        for time in ["2026-11-21T09:15:02Z", "2026-11-21T09:15:03Z"] {
            let line = frames.next()
            #expect(line?.text == Array(bar.utf8))
            #expect(line?.time == Timestamp(time))
        }
        #expect(frames.next() == nil)
    }

    @Test(arguments: ["2026-11-21T10:15:02.000000000+01:00", "2026-11-21T03:45:02.000000000-05:30", "2026-11-21T09:15:02Z"])
    func `timestamps of other time zones are converted`(text: String) {
        #expect(LogTime.parse(text) == Timestamp("2026-11-21T09:15:02Z"))
    }

    @Test
    func `following a service includes its later tasks`() async throws {
        try await WorkerFixture.with { fixture in
            let (first, second) = (TaskRecord.sample("a"), TaskRecord.sample("b"))
            for (task, text) in [(first, "one\n"), (second, "two\n")] {
                await fixture.engine.set(logs: Self.frame(1, "2026-11-21T09:15:02.000000000Z " + text), of: task.id)
            }
            await fixture.assign(first, complete: true)
            _ = try await fixture.wait(for: first.id, .running)
            let received = Lines()
            try await withThrowingTaskGroup(of: Void.self) { group in
                let selection = LogSelection(.service(first.serviceID), follows: true, output: true, errors: true)
                group.addTask {
                    try await fixture.worker.readLogs(selection) { lines in
                        received.add(lines.map { $0.taskID.prefix(1) + " " + String(decoding: $0.text, as: UTF8.self) })
                    }
                }
                _ = try await fixture.wait("the first line") { received.lines.isEmpty ? nil : true }
                await fixture.assign(second)
                _ = try await fixture.wait("the second line") { received.lines.count == 2 ? true : nil }
                group.cancelAll()
                while let result = await group.nextResult() { _ = result }
            }
            #expect(received.lines == ["a one\n", "b two\n"])
        }
    }
}
