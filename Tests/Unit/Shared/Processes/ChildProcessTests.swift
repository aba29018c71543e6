import Foundation
import Processes
import Synchronization
import Testing

@Suite(.timeLimit(.minutes(5))) struct ChildProcessTests {
    private final class Lines: Sendable {
        private let lines = Mutex<[String]>([])
        func add(_ line: String) { lines.withLock { $0.append(line) } }
        var all: [String] { lines.withLock { $0 } }
    }

    @Test func `a child's output arrives line by line`() async throws {
        let lines = Lines()
        let child = try await ChildProcess.start(Command("sh", ["-c", "echo a; echo b >&2; printf c; exit 3"])) { lines.add($0) }
        #expect(await child.waitForExit() == 3)
        #expect(lines.all == ["a", "b", "c"])
    }

    @Test func `a child gets signals until it has exited`() async throws {
        let child = try await ChildProcess.start(Command("sleep", ["60"])) { _ in }
        child.send(signal: SIGTERM)
        #expect(await child.waitForExit() == 128 + SIGTERM)
        child.send(signal: SIGTERM)
    }

    @Test func `a child that closes its output can still be stopped`() async throws {
        let child = try await ChildProcess.start(Command("sh", ["-c", "exec sleep 60 >&- 2>&-"])) { _ in }
        try await Task.sleep(for: .milliseconds(200))
        child.send(signal: SIGKILL)
        #expect(await child.waitForExit() == 128 + SIGKILL)
    }

    @Test func `a child gets only its own environment and folder`() async throws {
        let lines = Lines()
        var command = Command("/bin/sh", ["-c", "pwd; env | grep -v -e PWD -e SHLVL -e ^_="])
        command.inheritsEnvironment = false
        command.environment = ["PATH": "/usr/bin:/bin", "GREETING": "hello"]
        command.directory = URL(filePath: "/usr")
        let child = try await ChildProcess.start(command) { lines.add($0) }
        #expect(await child.waitForExit() == 0)
        #expect(lines.all.sorted() == ["/usr", "GREETING=hello", "PATH=/usr/bin:/bin"])
    }

    @Test func `a cancelled start leaves no child without an owner`() async throws {
        let task = Task {
            withUnsafeCurrentTask { $0?.cancel() }
            return try await ChildProcess.start(Command("sleep", ["60"])) { _ in }
        }
        let child = try await task.value
        child.send(signal: SIGKILL)
        #expect(await child.waitForExit() == 128 + SIGKILL)
    }

    @Test func `a command can be cancelled at any moment`() async throws {
        for delay in 0..<50 {
            let task = Task { try await Command("sleep", ["60"]).run() }
            try await Task.sleep(for: .microseconds(delay * 100))
            task.cancel()
            await #expect(throws: CancellationError.self) { try await task.value }
        }
    }
}
