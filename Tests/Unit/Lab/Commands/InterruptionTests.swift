import Foundation
import Processes
import Testing

@testable import LabCommands

/// Runs the program `lab` itself.
@Suite struct InterruptionTests {
    /// The program is built into the same folder as the tests.
    private static let program = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent()
        .appending(path: "lab")

    @Test(.timeLimit(.minutes(5)))
    func `SIGTERM ends lab validate while it reads`() async throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "lab-\(UUID().uuidString).yaml")
        try #require(mkfifo(file.path, 0o600) == 0)
        defer { try? FileManager.default.removeItem(at: file) }
        let command = Command(Self.program.path, ["validate", file.path])
        let (started, id) = AsyncStream<Int32>.makeStream()
        async let result = {
            defer { id.finish() }
            return try await command.run(started: { id.yield($0) })
        }()
        guard let process = await started.first(where: { _ in true }) else {
            Issue.record("lab did not start: \(try await result)")
            return
        }
        // Succeeds once `lab` waits for the file's content.
        var writer: Int32 = -1
        while writer < 0 {
            try await Task.sleep(for: .milliseconds(5))
            writer = open(file.path, O_WRONLY | O_NONBLOCK)
        }
        defer { close(writer) }
        kill(process, SIGTERM)
        #expect(try await result.status == 128 + SIGTERM)
    }
}
